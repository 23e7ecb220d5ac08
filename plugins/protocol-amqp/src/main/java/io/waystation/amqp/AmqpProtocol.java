package io.waystation.amqp;

import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolProvider;

import org.osgi.service.component.annotations.Component;

import java.util.List;

/** Serves AMQP 1.0 clients; see docs/design/jms.md#amqp. Stateless. */
@Component(service = ProtocolProvider.class)
public final class AmqpProtocol implements ProtocolProvider {
    @Override
    public String name() {
        return "amqp";
    }

    @Override
    public int defaultPort() {
        return 5672;
    }

    @Override
    public List<String> applicationProtocols() {
        return List.of();
    }

    @Override
    public ConnectionListener accept(ClientConnection connection) {
        return new AmqpConnection(connection);
    }
}
