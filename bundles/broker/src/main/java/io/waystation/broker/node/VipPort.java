package io.waystation.broker.node;

import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.wire.net.RemotingServer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A group's second listener, on its main port minus 2, which RocketMQ's dashboard and clients up to
 * 4.4 use by default (the "VIP channel"). The group runs without it if the port is unavailable.
 * Thread-safe.
 */
final class VipPort {
    private static final Logger LOG = LoggerFactory.getLogger(VipPort.class);
    private static final int DISTANCE = 2;

    private final BrokerOptions options;
    private final Listener listener;
    private @Nullable RemotingServer server;
    private boolean mayOpen = true;

    /** Starts a server with the same handler and options as the main port. */
    interface Listener {
        RemotingServer start(InetSocketAddress address) throws IOException;
    }

    VipPort(BrokerOptions options, Listener listener) {
        this.options = options;
        this.listener = listener;
    }

    /**
     * Opens the VIP port if it is enabled. Binding is attempted only once, because a retry could
     * take the port from another program while that program restarts.
     */
    synchronized void open() {
        int port = options.bind().getPort() - DISTANCE;
        if (!mayOpen || port < 1 || !options.topology().servesVipChannel()) {
            return;
        }
        mayOpen = false;
        if (options.topology().isReserved(port)) {
            LOG.info(
                    "Group {} has no VIP channel: port {} is configured for another service",
                    options.group(),
                    port);
            return;
        }
        try {
            server = listener.start(new InetSocketAddress(options.bind().getAddress(), port));
        } catch (IOException e) {
            LOG.warn(
                    "Group {} has no VIP channel: {}. Free the port and restart the node, or turn"
                            + " the VIP channel off in clients",
                    options.group(),
                    e.getMessage());
        }
    }

    synchronized Optional<RemotingServer> server() {
        return Optional.ofNullable(server);
    }

    synchronized void stopAccepting() {
        mayOpen = false;
        if (server != null) {
            server.stopAccepting();
        }
    }

    synchronized void close() {
        mayOpen = false;
        if (server != null) {
            server.close();
        }
    }
}
