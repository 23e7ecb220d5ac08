package io.waystation.broker.node;

import io.waystation.broker.floating.MasterCheck;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.jms.JmsService;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.ReaderPool;
import io.waystation.broker.remoting.jms.JmsHome;
import io.waystation.broker.remoting.jms.JmsProcessor;
import io.waystation.broker.remoting.session.ClientProfile;
import io.waystation.broker.replica.RecoveredStore;
import io.waystation.broker.replica.RestoredStore;
import io.waystation.broker.replica.StoreCopies;
import io.waystation.broker.replica.scrub.DamageAlarm;
import io.waystation.broker.site.OpenReplica;
import io.waystation.broker.stats.Traffic;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.health.HealthCheck;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.AcceptedConnection;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Serves one broker group on its port by wiring together the store, engine, client sessions and
 * server. The constructor starts it and {@link #close} stops it. Thread-safe, but must not be
 * called from an I/O thread.
 */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final int EXECUTOR_TASKS_MAX = 1 << 16;
    private static final long STOP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SLOW_TICK_NS = TimeUnit.SECONDS.toNanos(Traffic.TICK_S);

    private final BrokerOptions options;
    private final NodeClock clock;
    private final ClientAccess access;
    private final BrokerPort port;
    private final GroupStore store;
    private final SerialExecutor executor;
    private final SerialExecutor timers;
    private final SerialExecutor readerLists;
    private final ReaderPool readers;
    private final GroupEngine engine;
    private final ReaderExchange topicReaders;
    private final ClientServices services;
    private final RoutePublisher routes;
    private final JmsService jms;
    private final BrokerEvents events;
    private final GroupStrategies strategies;

    /** The resources for replication, or null if the group has only one replica. */
    private final @Nullable ReplicaResources home;

    private final MastershipHandOver handOver;
    private final StaleRoutes staleRoutes;
    private final DamageAlarm damageAlarm;
    private volatile @Nullable RequestHandler requests;
    private volatile @Nullable MasterCheck masterCheck;
    private volatile boolean isStopping;

    /**
     * Opens the port and the store. The broker responds with {@code SERVICE_NOT_AVAILABLE} until a
     * strategy is {@linkplain #attach attached}.
     *
     * @throws WaystationException if the port is in use or the store cannot be opened; nothing is
     *     left open
     */
    public Broker(BrokerOptions options, NodeServices node) {
        this.options = options;
        String name = "group-" + options.group();
        Path directory = options.directory();
        NodeEnvironment environment = node.environment();
        clock = environment.clock();
        access = node.access();
        HealthCheck check =
                new HealthCheck(HealthCheck.masterPath(options.group().value()), this::isServing);
        port =
                BrokerPort.open(
                        options,
                        node.threads().io(),
                        this::handle,
                        node.portOptions().healthCheck(check));
        GroupStore opened = null;
        List<SerialExecutor> started = List.of();
        try {
            StoreCopies.installPending(node.stores(), options.group(), directory);
            boolean isRestored = RestoredStore.complete(node.stores(), options.group(), directory);
            RecoveredStore.complete(node.stores(), options.group(), directory);
            opened = node.stores().open(options.group(), directory);
            HostAddress storeHost = port.storeHost();
            store = opened;
            executor = environment.executor(name, EXECUTOR_TASKS_MAX);
            timers = environment.executor(name + "-timers", EXECUTOR_TASKS_MAX);
            readerLists =
                    environment.backgroundExecutor(name + "-reader-lists", EXECUTOR_TASKS_MAX);
            started = List.of(executor, timers, readerLists);
            readers = new ReaderPool(node.threads().readers());

            GroupSetup setup = options.groupSetup(storeHost, node.disks().apply(directory));
            events = new BrokerEvents(options.group(), timers);
            engine = new GroupEngine(setup, store, environment, executor, events.listeners());
            engine.site().fence().configure(node.siteSetup(options.group()));
            routes = new RoutePublisher(node, options, port, check, engine);
            services = new ClientServices(options, node, engine, storeHost, readers, timers);
            if (isRestored) {
                services.sessions().redelivery().restoredAt(store.log().bounds().endPosition());
            }
            AutomaticTopics automaticTopics =
                    new AutomaticTopics(services.context(), engine.topics(), routes, executor);
            jms =
                    new JmsService(
                            engine.jms(),
                            environment,
                            executor,
                            node.access(),
                            JmsHome.isInOtherGroup(options.group(), node.routes()));
            JmsHome jmsHome =
                    new JmsHome(
                            options.group(),
                            options.topology(),
                            node.routes(),
                            jms::hasState,
                            executor);
            requests =
                    services.handler(
                            new JmsProcessor(
                                    jms,
                                    jmsHome,
                                    node.access(),
                                    services.context().rateLimits(),
                                    options.zone()));
            home =
                    options.replicas().isStandalone()
                            ? null
                            : new ReplicaResources(options, node, engine, store);
            handOver = new MastershipHandOver(engine.replica(), engine.setup(), clock, home);
            staleRoutes = new StaleRoutes(options.group(), node, port, engine.replica());
            damageAlarm = new DamageAlarm(options.node(), store, engine.alarms(), home == null);
            damageAlarm.update();
            strategies =
                    new GroupStrategies(
                            options.group(),
                            options.strategy(),
                            engine.replica(),
                            engine.replication(),
                            executor,
                            home == null ? strategy -> NoController.PORTS : home::ports,
                            () ->
                                    options.members().size() == 1
                                            && node.environment().features().isRejoining());
            events.deliverTo(
                    new BrokerEvents.Parts(
                            engine,
                            services,
                            routes,
                            jms,
                            jmsHome,
                            automaticTopics,
                            strategies,
                            home,
                            handOver));
            if (node.dataSettings() != null) {
                engine.settings().follow(node.dataSettings(), this::rulesChanged);
            }
            masterCheck = new MasterCheck(engine.replica(), clock, executor);
            port.vip().open();
            topicReaders = node.topicReaders();
            topicReaders.add(
                    options.group(),
                    engine.readers(),
                    options.topology()::clusterGroups,
                    readerLists);
            executor.execute(automaticTopics::poll);
            routes.start(executor);
            timers.schedule(TICK_NS, this::tick);
            timers.schedule(SLOW_TICK_NS, this::tickSlowly);
        } catch (RuntimeException e) {
            port.close();
            started.forEach(SerialExecutor::close);
            if (opened != null) {
                opened.close();
            }
            throw e;
        }
    }

    /**
     * Registers a replication strategy, replacing any with the same name. If the group uses this
     * strategy, the replica starts replicating with it.
     */
    public void attach(ReplicationStrategy strategy) {
        strategies.add(strategy);
    }

    /**
     * Sets a callback that runs once, on the timer thread, when this replica is ready: a standalone
     * replica accepts writes, and a member of a replicated group has become master or slave. Must
     * be called before a strategy is attached.
     */
    public void whenReady(Runnable callback) {
        events.whenReady(callback);
    }

    /**
     * Sets a callback that runs once, on one of the group's threads, when a copy of another
     * replica's store is ready. The copy replaces this replica's store after this broker is closed
     * and a new one is opened. Must be called before a strategy is attached. Without a callback,
     * the store is never replaced.
     */
    public void whenRebuilt(Runnable callback) {
        if (home != null) {
            home.rebuilds().whenRebuilt(callback);
        }
    }

    /**
     * Records that seeding closed the previous broker in a term. Call it before {@link #attach}.
     */
    void seededAfter(Term term) {
        if (home != null) {
            home.seededAfter(term);
        }
    }

    /**
     * Unregisters a replication strategy. If the group uses it, mastership is handed over to
     * another in-sync replica if possible. This replica then serves reads but rejects writes until
     * the strategy is attached again. Blocks for a few seconds at most.
     */
    public void detach(ReplicationStrategy strategy) {
        boolean isUsed = strategies.isUsed(strategy);
        strategies.remove(strategy);
        if (isUsed) {
            handOver.finish();
            engine.replication().detach();
        }
    }

    /** Returns whether the group currently uses the given strategy. */
    boolean uses(ReplicationStrategy strategy) {
        return strategies.isUsed(strategy);
    }

    /**
     * Starts handing mastership over to another in-sync replica, if this one is the master. {@link
     * #detach} and {@link #close} wait for the handover. This replica keeps serving until then, so
     * sends are accepted by either the old or the new master.
     */
    public void beginHandOver() {
        staleRoutes.observe();
        handOver.begin();
    }

    /** Waits a few seconds at most for the handover that {@link #beginHandOver} started. */
    void finishHandOver() {
        handOver.finish();
    }

    /** Leaves the other replicas ahead of {@link #close}. */
    void disconnect() {
        if (home != null) {
            home.disconnect();
        }
    }

    StaleRoutes staleRoutes() {
        return staleRoutes;
    }

    GroupEngine engine() {
        return engine;
    }

    SerialExecutor timers() {
        return timers;
    }

    Stream<AcceptedConnection> connections() {
        return port.connections();
    }

    /** Returns the addresses under which the routes can list this replica. */
    List<String> addresses() {
        return Stream.of(endpoint(), routes.masterAddress()).distinct().toList();
    }

    boolean isListening() {
        return !isStopping;
    }

    CompletableFuture<BrokerStatus> readStatus() {
        return services.runtime().readStatus();
    }

    boolean hasRoute() {
        return routes.isPublished();
    }

    OpenReplica replica() {
        return new OpenReplica(
                engine.site(),
                engine.replica(),
                engine.view(),
                engine.trimHolds(),
                engine.alarms(),
                store,
                endpoint(),
                port.externalEndpoint());
    }

    /** Returns whether the store may be reopened; see {@link GroupStore#isSafeToReopen}. */
    boolean isSafeToReopen() {
        return store.isSafeToReopen();
    }

    /**
     * Returns a future that completes with the failure reason if the group stops after an error. It
     * completes on the group's executor.
     */
    CompletableFuture<String> failure() {
        return events.failure();
    }

    public GroupStatus status() {
        return engine.replica().status();
    }

    /** Returns the backup and scrub operations of this replica. */
    public ReplicaMaintenance maintenance() {
        return new ReplicaMaintenance(options, engine.site(), engine.replica(), store, clock, home);
    }

    /**
     * Returns the {@code host:port} advertised to clients, based on the port that was actually
     * bound.
     */
    public String endpoint() {
        return port.endpoint();
    }

    /**
     * Hands over mastership if possible, stops accepting requests, completes those in flight, and
     * closes the store. All acknowledged writes are durable afterwards. Blocks for a few seconds at
     * most.
     */
    @Override
    public void close() {
        handOver.finish();
        isStopping = true;
        port.stopAccepting();
        CountDownLatch stopped = new CountDownLatch(1);
        engine.stop(() -> {
            routes.withdraw();
            stopped.countDown();
        });
        if (!await(stopped, STOP_TIMEOUT_NS)) {
            LOG.error("Group {} did not stop in time", options.group());
        }
        if (home != null) {
            home.close();
        }
        readerLists.close();
        topicReaders.remove(options.group(), engine.readers());
        services.close();
        timers.close();
        port.close();
        routes.close();
        readers.close();
        jms.close();
        executor.close();
        store.close();
        if (home != null && !failure().isDone()) {
            home.stoppedCleanly();
        }
        LOG.info("Broker of group {} is closed", options.group());
    }

    static boolean await(CountDownLatch done, long timeoutNs) {
        try {
            return done.await(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void handle(RemotingChannel channel, RemotingCommand request) throws Exception {
        ClientProfile.observe(channel, request, access);
        RequestHandler ready = requests;
        if (ready == null || isStopping) {
            ClientCompatibility.fail(
                    channel,
                    request,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ready == null ? "the broker is starting" : "the broker is stopping");
        } else if (request.code() == JmsOperation.OPEN_ACKNOWLEDGEMENTS.code()
                && port.isNearLimit()) {
            // A second socket only adds speed, so it must not take the place of another client.
            throw JmsError.LIMIT_EXCEEDED.exception("The node is near its limit of connections");
        } else {
            ready.handle(channel, request);
        }
    }

    private CompletableFuture<Boolean> isServing() {
        MasterCheck ready = masterCheck;
        return ready == null || isStopping
                ? CompletableFuture.completedFuture(false)
                : ready.isServing();
    }

    private void rulesChanged() {
        routes.rulesChanged();
        if (home != null) {
            home.reportRetention();
        }
    }

    private void tick() {
        services.refreshZones();
        staleRoutes.observe();
        damageAlarm.update();
        if (home != null) {
            home.disks().exchange();
        }
        timers.schedule(TICK_NS, this::tick);
    }

    private void tickSlowly() {
        services.expireSessions();
        services.reportLimits(engine.alarms());
        port.reportLimits(engine.alarms());
        long nowNs = System.nanoTime();
        port.connections().forEach(connection -> connection.meter().sample(nowNs));
        port.vip().open();
        timers.schedule(SLOW_TICK_NS, this::tickSlowly);
    }
}
