package io.waystation.gateway.port;

import io.netty.channel.Channel;
import io.waystation.internal.access.ClientPort;
import io.waystation.internal.access.ClientPort.State;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.protocol.ProtocolProvider;
import io.waystation.wire.net.Acceptor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The listening socket of one protocol, which follows the installed plugins and the operator's
 * choice. Thread-safe; only {@link #remove} blocks.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"})
final class ProtocolPort {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolPort.class);

    /**
     * How long the socket stays open without a plugin. Clients queue in it during a replacement.
     */
    private static final long REPLACEMENT_NS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final PortSetup setup;
    private final Runnable onConnection;
    private final PortCounts counts;

    // The following fields are guarded by this.

    /** The installed plugins of this name. The oldest one serves. */
    private final List<Plugin> plugins = new ArrayList<>();

    /** The servers that accept or are draining. */
    private final List<PluginServer> servers = new ArrayList<>();

    private @Nullable PluginServer accepting;
    private @Nullable Acceptor socket;
    private @Nullable InetSocketAddress requested;

    /** The last address that was bound. A port that the system chose is reopened under it. */
    private @Nullable InetSocketAddress lastBound;

    private boolean isBinding;
    private String bindFailure = "";
    private long removedNs;
    private boolean isClosed;

    ProtocolPort(String name, PortSetup setup, Runnable onConnection) {
        this.name = name;
        this.setup = setup;
        this.onConnection = onConnection;
        counts = new PortCounts(name);
    }

    synchronized void add(Plugin plugin) {
        plugins.add(plugin);
        reconcile();
    }

    void remove(ProtocolProvider provider) {
        List<PluginServer> stopping;
        synchronized (this) {
            if (plugins.removeIf(plugin -> plugin.provider() == provider)) {
                removedNs = System.nanoTime();
            }
            stopping =
                    servers.stream()
                            .filter(server -> server.plugin().provider() == provider)
                            .toList();
            reconcile();
        }
        stopping.forEach(PluginServer::awaitStopped);
    }

    /** Starts to drain the connections, and returns the servers that are stopping. */
    synchronized List<PluginServer> close() {
        isClosed = true;
        List<PluginServer> stopping = List.copyOf(servers);
        reconcile();
        return stopping;
    }

    private boolean isWanted() {
        return !isClosed && obstacle() == null;
    }

    /** Returns why the port must stay closed, or null. */
    private @Nullable State obstacle() {
        if (!setup.protocols().isEnabled(name)) {
            return State.DISABLED;
        }
        return setup.isolation().isIsolated() ? State.ISOLATED : null;
    }

    /** Opens, pauses or closes the socket as the current plugins and settings require. */
    synchronized void reconcile() {
        boolean isWanted = isWanted();
        Plugin plugin = isWanted && !plugins.isEmpty() ? plugins.getFirst() : null;
        if (plugin == null) {
            bindFailure = "";
            if (!isWanted || System.nanoTime() - removedNs > REPLACEMENT_NS) {
                closeSocket();
            }
        } else if (!plugin.address().equals(requested)) {
            closeSocket();
        }
        if (socket != null) {
            socket.setPaused(plugin == null);
        } else if (plugin != null && !isBinding) {
            bind(plugin.address());
        }
        PluginServer server = accepting;
        if (server != null && !server.plugin().equals(plugin)) {
            accepting = null;
            server.stop(() -> forget(server));
        }
    }

    private synchronized void forget(PluginServer server) {
        servers.remove(server);
    }

    private void bind(InetSocketAddress address) {
        InetSocketAddress actual =
                address.equals(requested) && lastBound != null ? lastBound : address;
        isBinding = true;
        requested = address;
        lastBound = null;
        Acceptor.open(actual, setup.acceptor(), this::accept)
                .whenComplete((opened, failure) -> bound(actual, opened, failure));
    }

    private synchronized void bound(
            InetSocketAddress address, Acceptor opened, @Nullable Throwable failure) {
        isBinding = false;
        if (failure == null) {
            socket = opened;
            lastBound = opened.address();
            bindFailure = "";
            LOG.info("Protocol {} listening on {}", name, describe(opened.address()));
            reconcile();
            return;
        }
        String text =
                "The port of protocol %s, %s, cannot be opened (%s): stop the process that uses it, or set protocol.ports=%s@PORT. The node retries every second"
                        .formatted(name, describe(address), failure.getMessage(), name);
        if (bindFailure.isEmpty()) {
            LOG.warn("{}", text);
        }
        bindFailure = text;
    }

    private static String describe(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    private void closeSocket() {
        if (socket != null) {
            socket.close();
            socket = null;
            State cause = obstacle();
            LOG.info("Protocol {} stopped listening{}", name, cause == null ? "" : ": " + cause);
        }
    }

    private synchronized void accept(Channel channel) {
        if (accepting == null) {
            if (plugins.isEmpty() || !isWanted()) {
                throw new IllegalStateException("protocol " + name + " is stopping");
            }
            accepting = new PluginServer(name, plugins.getFirst(), setup, counts);
            servers.add(accepting);
        }
        accepting.accept(channel);
        onConnection.run();
    }

    private int connections() {
        return servers.stream().mapToInt(PluginServer::connections).sum();
    }

    synchronized List<PluginConnection> open() {
        return servers.stream().flatMap(PluginServer::open).toList();
    }

    synchronized Optional<ClientPort> status() {
        if (plugins.isEmpty()) {
            return Optional.empty();
        }
        InetSocketAddress address =
                socket == null ? plugins.getFirst().address() : socket.address();
        return Optional.of(new ClientPort(name, state(), describe(address), connections()));
    }

    private State state() {
        if (socket != null) {
            return State.LISTENING;
        }
        return Objects.requireNonNullElse(
                obstacle(), bindFailure.isEmpty() ? State.STARTING : State.FAILED);
    }

    Stream<ReplicaAlarm> alarms() {
        return Stream.concat(socketAlarm().stream(), counts.alarm().stream());
    }

    private synchronized Optional<ReplicaAlarm> socketAlarm() {
        return bindFailure.isEmpty()
                ? SharedLimit.ofConnections("protocol " + name, PluginServer.CONNECTIONS_MAX)
                        .alarm(connections())
                : Optional.of(new ReplicaAlarm("PROTOCOL_PORT", name, 0, bindFailure));
    }

    synchronized List<PluginMetric> metrics() {
        List<PluginMetric> all = counts.metrics();
        all.add(
                new PluginMetric(
                        "protocol_connections",
                        "Open connections of a protocol plugin.",
                        Map.of("protocol", name),
                        connections()));
        return all;
    }
}
