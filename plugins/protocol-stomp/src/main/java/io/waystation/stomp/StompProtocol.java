package io.waystation.stomp;

import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolProvider;

import org.osgi.service.component.annotations.Component;

import java.util.List;

/** Serves STOMP clients; see docs/design/jms.md#stomp. Stateless. */
@Component(service = ProtocolProvider.class)
public final class StompProtocol implements ProtocolProvider {
    @Override
    public String name() {
        return "stomp";
    }

    @Override
    public int defaultPort() {
        return 61613;
    }

    @Override
    public List<String> applicationProtocols() {
        return List.of();
    }

    @Override
    public ConnectionListener accept(ClientConnection connection) {
        return new StompConnection(connection);
    }
}
