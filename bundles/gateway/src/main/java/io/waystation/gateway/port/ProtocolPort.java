package io.waystation.gateway.port;

import io.netty.channel.Channel;
import io.waystation.internal.access.ClientPort;
import io.waystation.internal.access.ClientPort.State;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.protocol.ProtocolProvider;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The listening sockets of one protocol, which follow the installed plugins and the operator's
 * choice. Thread-safe; only {@link #remove} blocks.
 */
@SuppressWarnings("ReferenceEquality")
final class ProtocolPort {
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

    /** One socket for each address of a plugin, in their order. */
    private final List<ListeningSocket> sockets = new ArrayList<>();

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
        while (sockets.size() < plugin.addresses().size()) {
            sockets.add(new ListeningSocket(this, name));
        }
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

    /** Opens, pauses or closes the sockets as the current plugins and settings require. */
    synchronized void reconcile() {
        boolean isWanted = isWanted();
        Plugin plugin = isWanted && !plugins.isEmpty() ? plugins.getFirst() : null;
        for (int i = 0; i < sockets.size(); i++) {
            ListeningSocket socket = sockets.get(i);
            if (plugin != null) {
                socket.listen(plugin.addresses().get(i), setup.acceptor(), this::accept);
            } else {
                socket.pause();
                if (!isWanted || System.nanoTime() - removedNs > REPLACEMENT_NS) {
                    socket.close(obstacle());
                }
            }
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

    /** Returns the state of each socket, or nothing without a plugin. */
    synchronized List<ClientPort> statuses() {
        return plugins.isEmpty()
                ? List.of()
                : IntStream.range(0, sockets.size()).mapToObj(this::status).toList();
    }

    private ClientPort status(int index) {
        ListeningSocket socket = sockets.get(index);
        InetSocketAddress address = socket.addressOr(plugins.getFirst().addresses().get(index));
        return new ClientPort(
                name,
                socket.state(obstacle()),
                ListeningSocket.describe(address),
                (int) open().stream().filter(each -> each.port() == address.getPort()).count());
    }

    Stream<ReplicaAlarm> alarms() {
        return Stream.concat(socketAlarm().stream(), counts.alarm().stream());
    }

    private synchronized Optional<ReplicaAlarm> socketAlarm() {
        return sockets.stream()
                .map(ListeningSocket::failure)
                .filter(failure -> !failure.isEmpty())
                .findFirst()
                .map(failure -> new ReplicaAlarm("PROTOCOL_PORT", name, 0, failure))
                .or(() ->
                        SharedLimit.ofConnections("protocol " + name, PluginServer.CONNECTIONS_MAX)
                                .alarm(connections()));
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
