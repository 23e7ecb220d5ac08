package io.waystation.nameserver;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.tls.NodeTls;
import io.waystation.spi.GroupName;
import io.waystation.wire.net.IoThreads;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.function.Supplier;

/** A name server on a loopback port, for tests in other packages. */
public final class LocalNameServer implements AutoCloseable {
    private final NameServer server;

    public LocalNameServer() {
        this(NodeTls.disabled());
    }

    /** Starts a name server that uses a node's TLS mode and certificate. */
    public LocalNameServer(NodeTls tls) {
        this(tls, new OpenAccess());
    }

    /** Starts a name server that also applies a node's access rules and client certificates. */
    public LocalNameServer(NodeTls tls, ClientAccess access) {
        server =
                NameServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        null,
                        new ClientZones("default", () -> ZoneNetworks.NONE),
                        new KvConfig(),
                        new PortSecurity(tls, access),
                        RouteOverlay.NONE);
    }

    /** Sets the source of the topology's broker groups. */
    public void expect(Supplier<Set<GroupName>> groups) {
        server.expect(groups);
    }

    public RouteRegistry registry() {
        return server.registry();
    }

    /** Returns the address of a group's master for external clients, or null. */
    public String externalMaster(String group) {
        GroupRoute route = ((RouteTable) registry()).groups().get(new GroupName(group));
        return route == null ? null : route.addresses(Listener.EXTERNAL).get(0L);
    }

    public IoThreads threads() {
        return server.threads();
    }

    public String endpoint() {
        return "127.0.0.1:" + server.port();
    }

    @Override
    public void close() {
        server.close();
    }
}
