package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.GroupEvents;
import io.waystation.broker.group.GroupSetup;
import io.waystation.broker.group.GroupStatus;
import io.waystation.broker.group.PopExpired;
import io.waystation.broker.group.TopicSettings;
import io.waystation.broker.group.TransactionCheck;
import io.waystation.broker.group.Trimmed;
import io.waystation.broker.jms.JmsService;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.limits.SetAside;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.ReaderPool;
import io.waystation.broker.remoting.jms.JmsHome;
import io.waystation.broker.remoting.jms.JmsProcessor;
import io.waystation.broker.replica.RecoveredStore;
import io.waystation.broker.replica.ReplicaDisks;
import io.waystation.broker.replica.RestoredStore;
import io.waystation.broker.replica.StoreCopies;
import io.waystation.broker.replica.scrub.DamageAlarm;
import io.waystation.broker.site.OpenReplica;
import io.waystation.broker.stats.Traffic;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.store.GroupStore;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * One group on its port: store, engine, sessions and server put together. Made running; {@link
 * #close} ends it. Methods may be called from any thread but an I/O thread.
 */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final int EXECUTOR_TASKS_MAX = 1 << 16;
    private static final long STOP_LIMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long PULL_TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SLOW_TICK_NS = TimeUnit.SECONDS.toNanos(Traffic.TICK_S);

    private final BrokerOptions options;
    private final NodeClock clock;
    private final BrokerPort port;
    private final GroupStore store;
    private final SerialExecutor executor;
    private final SerialExecutor timers;
    private final ReaderPool readers;
    private final GroupEngine engine;
    private final ClientServices services;
    private final RoutePublisher routes;
    private final JmsService jms;
    private final JmsHome jmsHome;
    private final AutomaticTopics automaticTopics;
    private final GroupStrategies strategies;

    /** Null when the group has one replica. */
    private final @Nullable ReplicaHome home;

    private final MastershipHandOver handOver;
    private final DamageAlarm damageAlarm;
    private volatile @Nullable RequestHandler requests;
    private volatile @Nullable Runnable whenReady;

    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private volatile boolean isStopping;

    /**
     * Opens the port and the store. Answers 14 until a strategy is {@linkplain #attach attached}.
     *
     * @throws WaystationException when the port is taken or the store cannot be opened; nothing
     *     stays open
     */
    public Broker(BrokerOptions options, NodeServices node) {
        this.options = options;
        String name = "group-" + options.group();
        NodeEnvironment environment = node.environment();
        clock = environment.clock();
        port = BrokerPort.open(options, node.threads().io(), this::handle, node.tls());
        GroupStore opened = null;
        List<SerialExecutor> started = List.of();
        try {
            StoreCopies.settle(node.stores(), options.group(), options.folder());
            boolean isRestored =
                    RestoredStore.complete(node.stores(), options.group(), options.folder());
            RecoveredStore.complete(node.stores(), options.group(), options.folder());
            opened = node.stores().open(options.group(), options.folder());
            HostAddress storeHost = port.storeHost();
            store = opened;
            executor = environment.executor(name, EXECUTOR_TASKS_MAX);
            timers = environment.executor(name + "-timers", EXECUTOR_TASKS_MAX);
            started = List.of(executor, timers);
            readers = new ReaderPool(node.threads().readers());

            engine = new GroupEngine(setup(storeHost), store, environment, executor, new Events());
            engine.site().fence().configure(node.site().of(options.group()));
            routes = new RoutePublisher(node.routes(), options, port, engine, clock);
            services = new ClientServices(options, node, engine, storeHost, readers, timers);
            if (isRestored) {
                services.sessions().redelivery().restoredAt(store.log().bounds().endPosition());
            }
            automaticTopics = new AutomaticTopics(services.context(), executor);
            jms =
                    new JmsService(
                            engine,
                            environment,
                            executor,
                            JmsHome.isInOtherGroup(options.group(), node.routes()));
            jmsHome =
                    new JmsHome(
                            options.group(),
                            options.topology(),
                            node.routes(),
                            jms::hasState,
                            executor);
            requests =
                    services.handler(new JmsProcessor(jms, jmsHome, node.access(), options.zone()));
            home =
                    options.replicas().isAlone()
                            ? null
                            : new ReplicaHome(options, node, engine, store);
            handOver = new MastershipHandOver(engine, clock, home);
            damageAlarm = new DamageAlarm(options.node(), store, engine.alarms(), home == null);
            damageAlarm.update();
            strategies =
                    new GroupStrategies(
                            options.group(),
                            options.strategy(),
                            engine,
                            executor,
                            home == null ? strategy -> ReplicaPorts.ALONE : home::ports,
                            () ->
                                    options.members().size() == 1
                                            && node.environment().features().isRejoining());
            port.vip().open();
            executor.execute(automaticTopics::look);
            routes.start(executor);
            timers.schedule(PULL_TICK_NS, this::tickPulls);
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
     * A strategy is there from now on, in the place of one of the same name: takes part by it when
     * it is the group's.
     */
    public void attach(ReplicationStrategy strategy) {
        strategies.add(strategy);
    }

    /**
     * Calls back once, on a thread of its own, when this replica has done its part so that the
     * group can be written to: a group of one is, and one of several has a strategy here. To be set
     * before a strategy is attached.
     */
    public void whenReady(Runnable callback) {
        whenReady = callback;
    }

    /**
     * Calls back once, on a thread of the group, when this replica's data is to be replaced: a copy
     * of another's takes its place when this is closed and another broker made. To be set before a
     * strategy is attached; without it no data is ever replaced.
     */
    public void whenRebuilt(Runnable callback) {
        if (home != null) {
            home.rebuilds().whenRebuilt(callback);
        }
    }

    /**
     * A strategy goes. When it is the group's another replica in sync becomes master, if there is
     * one; here writing is refused until one comes, reading goes on. Blocks, for some seconds at
     * most.
     */
    public void detach(ReplicationStrategy strategy) {
        boolean isUsed = strategies.isUsed(strategy);
        strategies.remove(strategy);
        if (isUsed) {
            handOver.finish();
            engine.detach();
        }
    }

    /** Whether a strategy writes the group's log. */
    boolean uses(ReplicationStrategy strategy) {
        return strategies.isUsed(strategy);
    }

    /**
     * As master, asks that another replica in sync becomes it; {@link #detach} and {@link #close}
     * wait for that. Until then this one serves: what clients send is taken here or there.
     */
    public void beginHandOver() {
        handOver.begin();
    }

    OpenReplica replica() {
        return new OpenReplica(engine, store, endpoint());
    }

    /** As {@link GroupStore#isSafeToReopen}. */
    boolean isSafeToReopen() {
        return store.isSafeToReopen();
    }

    /** Completes with the reason, on the group's executor, if the group stops after an error. */
    CompletableFuture<String> failure() {
        return failure;
    }

    public GroupStatus status() {
        return engine.status();
    }

    /** Returns access to backups and scrubbing. */
    public ReplicaMaintenance maintenance() {
        return new ReplicaMaintenance(options, engine, store, clock, home);
    }

    /** {@code host:port} that clients are given, with the port that was really opened. */
    public String endpoint() {
        return port.endpoint();
    }

    /**
     * Hands mastership over if it can, takes no more requests, answers what is under way, and
     * closes the store: what was acknowledged is durable. Blocks, for some seconds at most.
     */
    @Override
    public void close() {
        handOver.finish();
        isStopping = true;
        port.stopAccepting();
        CountDownLatch stopped = new CountDownLatch(1);
        engine.stop(
                () -> {
                    routes.withdraw();
                    stopped.countDown();
                });
        if (!await(stopped, STOP_LIMIT_NS)) {
            LOG.error("Group {} did not stop in time", options.group());
        }
        if (home != null) {
            home.close();
        }
        services.close();
        timers.close();
        port.close();
        routes.close();
        readers.close();
        executor.close();
        store.close();
        if (home != null && !failure.isDone()) {
            home.stoppedCleanly();
        }
        LOG.info("Broker of group {} is closed", options.group());
    }

    static boolean await(CountDownLatch done, long limitNs) {
        try {
            return done.await(limitNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private GroupSetup setup(HostAddress storeHost) {
        return new GroupSetup(
                options.group(),
                options.node(),
                options.members(),
                options.replicas().forcesToDevice(),
                options.cluster(),
                BrokerContext.hostBytes(storeHost),
                options.topics(),
                options.retention(),
                options.pending(),
                () -> ReplicaDisks.usageOf(options.folder()));
    }

    private void handle(RemotingChannel channel, RemotingCommand request) throws Exception {
        RequestHandler ready = requests;
        if (ready == null || isStopping) {
            ClientCompatibility.fail(
                    channel,
                    request,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ready == null ? "the broker is starting" : "the broker is stopping");
        } else {
            ready.handle(channel, request);
        }
    }

    private void tickPulls() {
        services.expireRequests();
        damageAlarm.update();
        timers.schedule(PULL_TICK_NS, this::tickPulls);
    }

    private void tickSlowly() {
        services.expireSessions();
        if (home != null) {
            home.disks().exchange();
        }
        port.vip().open();
        timers.schedule(SLOW_TICK_NS, this::tickSlowly);
    }

    private void ready() {
        Runnable callback = whenReady;
        whenReady = null;
        if (callback != null) {
            timers.execute(callback);
        }
    }

    /** What the engine tells, on the group's executor. */
    private final class Events implements GroupEvents {
        @Override
        public void onMaster(Term term) {
            services.sessions().resets().inherit(engine, clock);
            services.sessions().redelivery().clear();
            LOG.info("Master of group {} in term {}", options.group(), term);
            if (home != null) {
                services.elected();
                home.serves(term);
            }
            jms.start();
            jmsHome.start(term);
            routes.master(term);
            ready();
        }

        @Override
        public void onSiteChange() {
            routes.siteChanged();
            if (engine.site().isStandby()) {
                jmsHome.start(engine.status().term());
                ready();
            }
        }

        @Override
        public void onNotMaster() {
            LOG.info("No longer master of group {}", options.group());
            routes.notMaster();
            services.sessions().resets().clear();
            services.sessions().redelivery().clear();
            jmsHome.stop();
            jms.stop();
        }

        @Override
        public void onSlave(Term term) {
            handOver.follows();
            if (home != null) {
                routes.slave(term);
                ready();
            }
        }

        @Override
        public void onRebuild(NodeId from) {
            if (home != null) {
                home.rebuilds().rebuildLagging(from);
            }
        }

        @Override
        public void onAnswers(Runnable answers) {
            IoThreads.together(answers);
        }

        @Override
        public void onArrival(long queue) {
            services.pulls().arrived(queue);
        }

        @Override
        public void onPopExpired(PopExpired expired) {
            services.redelivery().expired(expired);
        }

        @Override
        public void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> gone) {
            automaticTopics.deleted(gone);
            services.sessions().addedQueues().topicsChanged(changed, gone);
            routes.topics(changed, gone);
            gone.forEach(topic -> services.traffic().forget(topic.name()));
        }

        @Override
        public boolean mayMake(String topic) {
            return automaticTopics.mayBe(topic);
        }

        @Override
        public boolean mayAsk(String producerGroup) {
            return services.sessions().producer(producerGroup) != null;
        }

        @Override
        public void onTransactionCheck(TransactionCheck check) {
            services.transactions().ask(check);
        }

        @Override
        public void onUnreadable(long position) {
            engine.alarms().ofMaster().raise(SetAside.pendingMessage(position));
        }

        @Override
        public void onTrimHeld(long keptBytes) {
            LOG.warn(
                    "Group {}: retention is blocked because scheduled and half messages would"
                            + " exceed broker.retention.pendingBytes; they use {} bytes",
                    options.group(),
                    keptBytes);
        }

        @Override
        public void onTrimmed(Trimmed trimmed) {
            LOG.info(
                    "Group {}: {} bytes of the log are deleted, {}, because of {}",
                    options.group(),
                    trimmed.bytes(),
                    trimmed.keptFromMs() < 0
                            ? "all messages"
                            : "messages from before " + Instant.ofEpochMilli(trimmed.keptFromMs()),
                    trimmed.causes());
        }

        @Override
        public @Nullable ReplicationStrategy strategy(String name) {
            return strategies.find(name);
        }

        @Override
        public boolean isThisReplica(String id) {
            return home != null && home.isReplica(id);
        }

        @Override
        public void onStrategy(String name) {
            strategies.changed(name);
        }

        @Override
        public void onFailure(WaystationException cause) {
            failure.complete(String.valueOf(cause.getMessage()));
            routes.withdraw();
            LOG.error(
                    "Group {} has stopped on this node: {}",
                    options.group(),
                    cause.getMessage(),
                    cause);
        }
    }
}
