package io.waystation.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.waystation.gateway.session.CallCounts;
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
    private static final long STOP_MS = PluginConnection.DRAIN_MS + 1_000;

    private final String name;
    private final Plugin plugin;
    private final PortSetup setup;
    private final CallCounts counts;
    private final IoThreads threads;
    private final LogLimiter logLimiter = new LogLimiter();
    private final Set<PluginConnection> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    PluginServer(String name, Plugin plugin, PortSetup setup, CallCounts counts) {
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
        return connections.size();
    }

    Stream<PluginConnection> open() {
        return connections.stream();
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
                        counts,
                        new ConnectionMeter());
        PluginConnection connection =
                new PluginConnection(channel, plugin, setup, caller, logLimiter);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.pipeline()
                .addLast(
                        new ProxyHeader(setup.node().access()::isTrustedProxy),
                        new Handshake(setup.tls(), plugin.applicationProtocols(), connection),
                        connection);
        connections.add(connection);
        channel.closeFuture().addListener(_ -> connections.remove(connection));
        loop.register(channel);
    }

    /** Starts draining the connections, and runs a callback once the threads have ended. */
    void stop(Runnable whenStopped) {
        Thread.ofPlatform()
                .daemon()
                .name("protocol-" + name + "-stop")
                .start(() -> {
                    try {
                        List<ChannelFuture> closing =
                                connections.stream().map(PluginConnection::drain).toList();
                        long deadlineNs =
                                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MS);
                        if (!closing.stream()
                                .allMatch(each ->
                                        each.awaitUninterruptibly(
                                                deadlineNs - System.nanoTime(),
                                                TimeUnit.NANOSECONDS))) {
                            LOG.warn("The plugin of protocol {} blocks its threads", name);
                        }
                        threads.close();
                        whenStopped.run();
                    } finally {
                        stopped.complete(true);
                    }
                });
    }

    /** Waits for the end of {@link #stop}, whose steps all have timeouts. */
    void awaitStopped() {
        stopped.join();
    }
}
