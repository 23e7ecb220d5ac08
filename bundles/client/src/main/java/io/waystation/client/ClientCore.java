package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What all parts of a client share: threads, connections, routes, membership. Any thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientCore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Waystation.class);
    private static final long CALLBACKS_END_S = 3;
    private static final long FIRST_BACKOFF_MS = 10;
    private static final int BACKOFF_DOUBLINGS_MAX = 20;

    /** Before a try after another while a broker may be taking over: little beside that time. */
    static final long BACKOFF_MS_MAX = 100;

    private final ClientOptions options;
    private final IoThreads io;
    private final RemotingClient client;
    private final ScheduledThreadPoolExecutor timer;
    private final ThreadPoolExecutor callbacks;
    private final NameServers nameServers;
    private final Connections brokers;
    private final Routes routes;
    private final Membership membership;
    private final Set<AutoCloseable> parts = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    ClientCore(ClientOptions options) {
        this.options = options;
        io = new IoThreads("waystation-io", options.ioThreads());
        timer = new ScheduledThreadPoolExecutor(1, threads("waystation-timer"));
        timer.setRemoveOnCancelPolicy(true);
        callbacks =
                new ThreadPoolExecutor(
                        options.callbackThreads(),
                        options.callbackThreads(),
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        threads("waystation-callback"));
        membership = new Membership(this);
        client =
                new RemotingClient(
                        io,
                        membership.requests().on(RouteRequestHeader.CHANGED, this::routeChanged),
                        new RemotingOptions()
                                .credentials(options.credentials())
                                .tls(options.tls()));
        int connectMs = options.connectTimeoutMs();
        Connections names = new Connections(client, connectMs, this::nameServerConnected);
        nameServers = new NameServers(options, names);
        brokers = new Connections(client, connectMs, this::brokerConnected);
        routes = new Routes(nameServers, brokers::drop);
        every(options.routeRefreshMs(), routes::renewAll);
        every(options.heartbeatMs(), membership::heartbeat);
    }

    /** Who would have told of changes is gone: from now on another does. */
    private void nameServerConnected(String address, RemotingChannel channel) {
        channel.onClose(
                () -> {
                    if (!closed) {
                        later(() -> routes().renewAll(), BACKOFF_MS_MAX);
                    }
                });
    }

    private void routeChanged(RemotingChannel channel, RemotingCommand request) {
        String topic = request.requiredText("topic");
        if (routes.cached(topic) != null) {
            routes.changed(topic).thenAccept(route -> membership.sharesChanged());
        }
    }

    private void brokerConnected(String address, RemotingChannel channel) {
        membership.greet(channel);
        channel.onClose(
                () -> {
                    if (!closed) {
                        routes.renewThrough(address);
                    }
                });
    }

    /** Named daemon threads. */
    static ThreadFactory threads(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = Executors.defaultThreadFactory().newThread(task);
            thread.setName(name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    ClientOptions options() {
        return options;
    }

    NameServers nameServers() {
        return nameServers;
    }

    Connections brokers() {
        return brokers;
    }

    Routes routes() {
        return routes;
    }

    Membership membership() {
        return membership;
    }

    ScheduledThreadPoolExecutor timer() {
        return timer;
    }

    boolean isClosed() {
        return closed;
    }

    /** Runs something on the timer's thread; it must not block. Dropped when closed. */
    void later(Runnable task, long delayMs) {
        try {
            timer.schedule(guarded(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("task skipped because the client is closed", e);
        }
    }

    /**
     * How long to wait before a try after another: 10 ms, then twice as long each time.
     *
     * @param failures so far, at least 1
     */
    static long backoffMs(int failures, long maxMs) {
        return Math.min(maxMs, FIRST_BACKOFF_MS << Math.min(failures - 1, BACKOFF_DOUBLINGS_MAX));
    }

    ScheduledFuture<?> every(long periodMs, Runnable task) {
        return timer.scheduleWithFixedDelay(
                guarded(task), periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** Runs users' code on a thread of callbacks; where they have ended, here. */
    void callback(Runnable task) {
        try {
            callbacks.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            guarded(task).run();
        }
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("a task of the client failed", e);
            }
        };
    }

    /** A producer or consumer that has to be closed before this. */
    void opened(AutoCloseable part) {
        if (closed) {
            throw new WaystationException(Failure.CLOSED, "the client is closed");
        }
        parts.add(part);
    }

    void closed(AutoCloseable part) {
        parts.remove(part);
    }

    @Override
    public void close() {
        for (AutoCloseable part : parts) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.error("{} could not be closed", part, e);
            }
        }
        closed = true;
        timer.shutdownNow();
        client.close();
        callbacks.shutdown();
        try {
            if (!callbacks.awaitTermination(CALLBACKS_END_S, TimeUnit.SECONDS)) {
                LOG.warn("send callbacks are still running after {} s", CALLBACKS_END_S);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        io.close();
    }
}
