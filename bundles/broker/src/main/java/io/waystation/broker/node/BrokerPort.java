package io.waystation.broker.node;

import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.GroupTopology;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.AcceptedConnection;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestHandler;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The listening sockets of one broker group.
 *
 * @param advertisedHost the host name or address that clients connect to
 */
record BrokerPort(
        RemotingServer server, VipPort vip, String advertisedHost, GroupTopology topology) {
    /**
     * The high-water mark of a connection's write buffer. It is higher than the flow control limit
     * for queued pull responses, so that those responses do not stop the broker from reading
     * heartbeats and sends.
     */
    private static final int WRITE_HIGH_BYTES = 16 << 20;

    /**
     * Binds the group's main port.
     *
     * @throws WaystationException ({@code ERROR}) if the port is in use
     */
    static BrokerPort open(
            BrokerOptions options,
            IoThreads threads,
            RequestHandler handler,
            RemotingOptions remoting) {
        remoting.writeHighBytes(WRITE_HIGH_BYTES);
        VipPort.Listener listener =
                address -> RemotingServer.start(address, threads, handler, remoting);
        try {
            BrokerPort port =
                    new BrokerPort(
                            listener.start(options.bind()),
                            new VipPort(options, listener),
                            options.advertisedHost(),
                            options.topology());
            if (options.replicas().isStandalone()) {
                port.server.advertiseAs(port.advertisedHost, port.advertisedPort());
            }
            return port;
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "broker.port "
                            + options.bind().getPort()
                            + " on "
                            + options.bind().getHostString()
                            + " cannot be opened: "
                            + (e.getCause() == null ? e : e.getCause()).getMessage(),
                    e);
        }
    }

    /**
     * Returns the {@code host:port} advertised to clients, based on the port that was actually
     * bound.
     */
    String endpoint() {
        return advertisedHost + ":" + advertisedPort();
    }

    /** Returns the {@code host:port} for external clients, or an empty string. */
    String externalEndpoint() {
        return external().map(each -> each.getHostString() + ":" + each.getPort()).orElse("");
    }

    private Optional<InetSocketAddress> external() {
        return topology.externalAddress(server.address().getPort());
    }

    private int advertisedPort() {
        return topology.advertisedPort(server.address().getPort());
    }

    /**
     * Returns the store host of messages, to which RocketMQ's tools connect for a message id. It is
     * the external address if that resolves here, and otherwise the advertised one.
     */
    HostAddress storeHost() {
        return external()
                .map(each -> new InetSocketAddress(each.getHostString(), each.getPort()))
                .filter(each -> !each.isUnresolved())
                .map(HostAddress::of)
                .orElseGet(this::advertisedStoreHost);
    }

    private HostAddress advertisedStoreHost() {
        try {
            return HostAddress.of(
                    new InetSocketAddress(InetAddress.getByName(advertisedHost), advertisedPort()));
        } catch (UnknownHostException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "advertised.address " + advertisedHost + " cannot be resolved",
                    e);
        }
    }

    /**
     * Resets the client connections to a local IP address, on both the main port and the VIP port.
     * Blocks.
     */
    void resetConnectionsTo(InetAddress local) {
        server.resetConnectionsTo(local);
        vip.server().ifPresent(second -> second.resetConnectionsTo(local));
    }

    /** Returns the open connections of the main port and the VIP port. */
    Stream<AcceptedConnection> connections() {
        return Stream.concat(Stream.of(server), vip.server().stream())
                .flatMap(each -> each.connections().stream());
    }

    /** Returns whether the main port or the process has used most of its connections. */
    boolean isNearLimit() {
        return SharedLimit.isNear(server.connectionCount(), server.connectionsMax())
                || SharedLimit.isNear(
                        RemotingServer.descriptorCount(), RemotingServer.descriptorsMax());
    }

    void reportLimits(ReplicaAlarms alarms) {
        int onVipPort = vip.server().map(RemotingServer::connectionCount).orElse(0);
        SharedLimit.ofConnections("the broker", server.connectionsMax())
                .report(Math.max(server.connectionCount(), onVipPort), alarms);
    }

    void stopAccepting() {
        vip.stopAccepting();
        server.stopAccepting();
    }

    void close() {
        vip.close();
        server.close();
    }
}
