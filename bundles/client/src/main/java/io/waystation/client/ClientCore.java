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
import java.util.function.Predicate;

/**
 * The resources that a client's producers and consumers share: threads, connections, routes and
 * group membership. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientCore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Waystation.class);
    private static final long CALLBACK_SHUTDOWN_TIMEOUT_S = 3;
    private static final long FIRST_BACKOFF_MS = 10;
    private static final int BACKOFF_DOUBLINGS_MAX = 20;

    /**
     * The maximum retry backoff during a broker failover. It is small compared with the failover
     * time.
     */
    static final long BACKOFF_MS_MAX = 100;

    private final ClientOptions options;
    private final IoThreads io;
    private final RemotingClient client;
    private final ScheduledThreadPoolExecutor timer;
    private final ThreadPoolExecutor callbacks;
    private final NameServers nameServers;
    private final Connections brokers;
    private final PublishedAddresses published;
    private final Routes routes;
    private final Membership membership;
    private final Tracer tracer;
    private final Interceptors interceptors;
    private final Set<AutoCloseable> resources = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    ClientCore(ClientOptions options) {
        this.options = options;
        interceptors = new Interceptors(options.interceptors());
        io = new IoThreads("waystation-io", options.ioThreads());
        timer = new ScheduledThreadPoolExecutor(1, threadFactory("waystation-timer"));
        timer.setRemoveOnCancelPolicy(true);
        callbacks =
                new ThreadPoolExecutor(
                        options.callbackThreads(),
                        options.callbackThreads(),
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        threadFactory("waystation-callback"));
        membership = new Membership(this);
        client =
                new RemotingClient(
                        io,
                        membership.requests().on(RouteRequestHeader.CHANGED, this::routeChanged),
                        new RemotingOptions()
                                .credentials(options.credentials())
                                .tls(options.tls())
                                .followDns(options.isOwnBrokersOnly()));
        Connections names =
                new Connections(client, options, this::nameServerConnected, address -> {});
        brokers = new Connections(client, options, this::brokerConnected, this::brokerUnreachable);
        published = new PublishedAddresses(!options.isOwnBrokersOnly(), brokers::disconnect);
        nameServers = new NameServers(options, names, published);
        routes = new Routes(nameServers, brokers);
        schedulePeriodic(options.routeRefreshMs(), routes::refreshAll);
        schedulePeriodic(options.heartbeatMs(), membership::heartbeat);
        tracer = new Tracer(options.isTracing() ? new TraceSender(this) : null);
    }

    /**
     * Registers a close listener on a newly opened name server connection. When the connection
     * closes, the listener refreshes all topic routes, which subscribes this client to route
     * changes on another name server.
     */
    private void nameServerConnected(String address, RemotingChannel channel) {
        channel.onClose(() -> {
            if (!closed) {
                schedule(() -> routes().refreshAll(), BACKOFF_MS_MAX);
            }
        });
    }

    private void routeChanged(RemotingChannel channel, RemotingCommand request) {
        String topic = request.requiredText("topic");
        if (routes.cached(topic) != null) {
            routes.changed(topic).thenAccept(route -> membership.triggerRebalance());
        }
    }

    private void brokerUnreachable(String address) {
        if (published.avoid(address)) {
            routes.readdress(published);
        }
    }

    private void brokerConnected(String address, RemotingChannel channel) {
        membership.sendInitialHeartbeat(channel);
        channel.onClose(() -> {
            if (!closed) {
                routes.refreshRoutesTo(address);
            }
        });
    }

    /** Returns a factory for daemon threads with the given name prefix. */
    static ThreadFactory threadFactory(String name) {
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

    Tracer tracer() {
        return tracer;
    }

    Interceptors interceptors() {
        return interceptors;
    }

    ScheduledThreadPoolExecutor timer() {
        return timer;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Schedules a task on the timer thread. The task must not block, and is dropped if the client
     * is closed.
     */
    void schedule(Runnable task, long delayMs) {
        try {
            timer.schedule(guarded(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("task skipped because the client is closed", e);
        }
    }

    /**
     * Returns the retry backoff, which starts at 10 ms and doubles with each failure, up to {@code
     * maxMs}.
     *
     * @param failures the number of failures so far, at least 1
     */
    static long backoffMs(int failures, long maxMs) {
        return Math.min(maxMs, FIRST_BACKOFF_MS << Math.min(failures - 1, BACKOFF_DOUBLINGS_MAX));
    }

    ScheduledFuture<?> schedulePeriodic(long periodMs, Runnable task) {
        return timer.scheduleWithFixedDelay(
                guarded(task), periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Runs user code on a callback thread, or on the calling thread if the callback executor has
     * shut down.
     */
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

    /** Registers a producer or consumer, so that closing the client closes it first. */
    void register(AutoCloseable resource) {
        if (closed) {
            throw new WaystationException(Failure.CLOSED, "the client is closed");
        }
        resources.add(resource);
    }

    void unregister(AutoCloseable resource) {
        resources.remove(resource);
    }

    @Override
    public void close() {
        // Listeners may still send, so they finish before the producers flush.
        closeAll(resource ->
                !(resource instanceof Producer || resource instanceof TransactionalProducer));
        closeAll(resource -> resource instanceof TransactionalProducer);
        closeAll(resource -> true);
        tracer.close();
        closed = true;
        timer.shutdownNow();
        client.close();
        callbacks.shutdown();
        try {
            if (!callbacks.awaitTermination(CALLBACK_SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.warn(
                        "send callbacks are still running after {} s", CALLBACK_SHUTDOWN_TIMEOUT_S);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        io.close();
    }

    private void closeAll(Predicate<AutoCloseable> selected) {
        for (AutoCloseable resource : resources) {
            try {
                if (selected.test(resource)) {
                    resource.close();
                }
            } catch (Exception e) {
                LOG.error("{} could not be closed", resource, e);
            }
        }
    }
}
