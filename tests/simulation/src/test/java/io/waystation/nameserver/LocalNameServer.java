package io.waystation.nameserver;

import io.waystation.spi.route.ClientZones;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.route.ZoneNetworks;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A name server on a loopback port, for tests in other packages. */
public final class LocalNameServer implements AutoCloseable {
    private final NameServer server =
            NameServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    new ClientZones("default", () -> ZoneNetworks.NONE));

    public RouteRegistry registry() {
        return server.registry();
    }

    public String endpoint() {
        return "127.0.0.1:" + server.port();
    }

    @Override
    public void close() {
        server.close();
    }
}
