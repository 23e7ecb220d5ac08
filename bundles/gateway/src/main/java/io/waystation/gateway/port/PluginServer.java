package io.waystation.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.waystation.gateway.session.Caller;
import io.waystation.wire.net.ConnectionMeter;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.LogLimiter;
import io.waystation.wire.net.MemoryShare;
import io.waystation.wire.net.ProxyHeader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The connections and threads of one plugin instance. It is created for the first connection. Only
 * its threads run the plugin's code, so their end also drops the thread locals that would keep the
 * plugin's class loader alive. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class PluginServer {
    private static final Logger LOG = LoggerFactory.getLogger(PluginServer.class);
    static final int CONNECTIONS_MAX = 20_000;
    private static final long STOP_MS = QueueClient.STOP_MS + 1_000;

    private final String name;
    private final Plugin plugin;
    private final PortSetup setup;
    private final PortCounts counts;
    private final IoThreads threads;
    private final LogLimiter logLimiter = new LogLimiter();

    /** The open connections, and closed ones whose sends still wait for room. */
    private final Set<PluginConnection> connections = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    PluginServer(String name, Plugin plugin, PortSetup setup, PortCounts counts) {
        this.name = name;
        this.plugin = plugin;
        this.setup = setup;
        this.counts = counts;
        threads = new IoThreads("protocol-" + name, 0);
    }

    Plugin plugin() {
        return plugin;
    }

    int connections() {
        return (int) open().count();
    }

    Stream<PluginConnection> open() {
        return connections.stream().filter(PluginConnection::isOpen);
    }

    /** Takes over an accepted channel. Must not be called after {@link #stop}. */
    void accept(Channel channel) {
        if (connections.size() >= CONNECTIONS_MAX) {
            throw new IllegalStateException(
                    "protocol " + name + " has " + CONNECTIONS_MAX + " connections");
        }
        EventLoop loop = threads.next();
        Caller caller =
                new Caller(
                        loop,
                        channel,
                        new MemoryShare(setup.budget()),
                        counts.calls,
                        new ConnectionMeter());
        PluginConnection connection =
                new PluginConnection(plugin, setup, counts, caller, logLimiter);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setRecvByteBufAllocator(new LimitedReads(connection::readBytesMax));
        channel.pipeline()
                .addLast(
                        new ProxyHeader(setup.node().access()::isTrustedProxy),
                        new Handshake(setup.tls(), plugin.applicationProtocols(), connection),
                        connection);
        connections.add(connection);
        connection.finished().thenRun(() -> connections.remove(connection));
        loop.register(channel);
    }

    /** Starts draining the connections, and runs a callback once the threads have ended. */
    void stop(Runnable whenStopped) {
        Thread.ofPlatform()
                .daemon()
                .name("protocol-" + name + "-stop")
                .start(() -> {
                    try {
                        drain();
                        threads.close();
                        whenStopped.run();
                    } finally {
                        stopped.complete(true);
                    }
                });
    }

    private void drain() {
        List<PluginConnection> draining = List.copyOf(connections);
        draining.forEach(PluginConnection::drain);
        CompletableFuture.allOf(
                        draining.stream()
                                .map(PluginConnection::finished)
                                .toArray(CompletableFuture<?>[]::new))
                .orTimeout(STOP_MS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> {
                    LOG.warn("The plugin of protocol {} blocks its threads", name);
                    return null;
                })
                .join();
    }

    /** Waits for the end of {@link #stop}, whose steps all have timeouts. */
    void awaitStopped() {
        stopped.join();
    }
}
