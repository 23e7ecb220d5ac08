package io.waystation.openwire;

import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolProvider;

import org.osgi.service.component.annotations.Component;

import java.util.List;

/** Serves the clients of ActiveMQ Classic; see docs/design/jms.md#openwire. Stateless. */
@Component(service = ProtocolProvider.class)
public final class OpenWireProtocol implements ProtocolProvider {
    @Override
    public String name() {
        return "openwire";
    }

    @Override
    public int defaultPort() {
        return 61616;
    }

    @Override
    public List<String> applicationProtocols() {
        return List.of();
    }

    @Override
    public ConnectionListener accept(ClientConnection connection) {
        return new OpenWireConnection(connection);
    }
}
