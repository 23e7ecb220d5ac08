package io.waystation.simulation.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.CommitListener;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.GroupListeners;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.RoleListener;
import io.waystation.broker.group.lifecycle.StrategyListener;
import io.waystation.broker.group.metadata.TopicListener;
import io.waystation.broker.group.pending.PendingListener;
import io.waystation.broker.group.pending.TransactionCheck;
import io.waystation.broker.group.pop.PopListener;
import io.waystation.broker.group.retention.RetentionListener;
import io.waystation.broker.group.site.SiteSetup;
import io.waystation.broker.jms.JmsService;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.store.GroupStore;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedClock;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.replication.CommittedLog;
import io.waystation.simulation.replication.DelayedStrategy;
import io.waystation.simulation.replication.OtherMaster;
import io.waystation.simulation.store.DiskBehaviour;
import io.waystation.simulation.store.SeededDiskBehaviour;
import io.waystation.simulation.store.SimulatedStores;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated broker group with the JMS service. Its disk survives crashes and occasionally refuses
 * writes.
 */
final class JmsNode
        implements RoleListener,
                StrategyListener,
                CommitListener,
                TopicListener,
                PopListener,
                PendingListener,
                RetentionListener {
    /** A disk usage whose free space is below the reserve, so that sends are refused. */
    static final DiskUsage ALMOST_FULL = new DiskUsage(1L << 40, 900L << 20);

    private static final Path DIRECTORY = Path.of("g");
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId NODE = new NodeId("n");
    private static final Completion UNOBSERVED =
            new Completion() {
                @Override
                public void committed() {}

                @Override
                public void refused(Refusal refusal) {}
            };

    final EventLoop loop = new EventLoop();
    final SimulatedClock clock = new SimulatedClock(loop);
    final SplittableRandom random;
    final CommittedLog committed = new CommittedLog(record -> {});
    final List<ModelClient> clients = new ArrayList<>();
    DelayedStrategy.FaultRates faultRates = DelayedStrategy.FaultRates.STABLE;
    UnaryOperator<GroupStore> storeFault = store -> store;
    DiskUsage disk = DiskUsage.UNLIMITED;

    /** Applies from the next crash. */
    GroupSetup.Retention retention = GroupSetup.Retention.FOREVER;

    boolean mayRefuseWrites = true;
    SiteSetup site = SiteSetup.NONE;
    private ClusterFeatures features = ClusterFeatures.latest();
    AccessRules accessRules = AccessRules.NONE;
    Consumer<BatchRecord> onApplied = record -> {};
    SimulatedEnvironment environment;
    SerialExecutor executor;
    GroupStore store;
    GroupEngine engine;
    JmsService service;
    private final SimulatedStores stores;
    private DelayedStrategy strategy;

    /** Returns a node whose disk refuses no write, so that JMS is reloaded only by a crash. */
    static JmsNode withReliableDisk(long seed) {
        JmsNode node = new JmsNode(seed);
        node.mayRefuseWrites = false;
        return node;
    }

    JmsNode(long seed) {
        random = new SplittableRandom(seed);
        DiskBehaviour seeded = new SeededDiskBehaviour(loop, random.split());
        stores =
                new SimulatedStores(
                        replacing(
                                DiskBehaviour.class,
                                seeded,
                                "refusesAppend",
                                () -> seeded.refusesAppend() && mayRefuseWrites),
                        (index, record) -> {
                            if (record != null) {
                                onApplied.accept(record);
                            }
                        });
        boot();
    }

    ModelClient connect() {
        return connect(Caller.UNRESTRICTED);
    }

    ModelClient connect(Caller caller) {
        return connect("client-" + random.nextLong(), caller);
    }

    ModelClient connect(String id, Caller caller) {
        ModelClient client = new ModelClient(this, id, caller);
        clients.add(client);
        return client;
    }

    void crash() {
        environment.crash();
        strategy.crash();
        stores.crash(DIRECTORY, random);
        boot();
        clients.forEach(ModelClient::dropSocket);
    }

    /** Sets the feature level, which outlasts crashes. */
    void setFeatureLevel(FeatureLevel level) {
        features = ClusterFeatures.fixed(level, features.clusterId().orElse(null));
        environment.setFeatures(features);
    }

    void advanceTime(long ms) {
        loop.runUntil(loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms));
    }

    void await(BooleanSupplier condition) {
        for (int waitedMs = 0; !condition.getAsBoolean(); waitedMs++) {
            assertTrue(waitedMs < 120_000, "no progress");
            advanceTime(1);
        }
    }

    /**
     * Requests that the entire applied log be trimmed. Retention may keep a part that it is not
     * allowed to delete.
     */
    void trim() {
        trim(store.status().appliedPosition());
    }

    /** Waits until only live entries are left of the log that has been applied so far. */
    void reclaim() {
        long end = store.status().appliedPosition();
        await(() -> {
            trim();
            return store.reclaimStatus().position() >= end;
        });
    }

    void trim(long position) {
        engine.retention().trim(position, UNOBSERVED);
    }

    /**
     * Moves the clock past the time in which a deletion can be undone, and confirms the new time.
     */
    void expireDeletions() {
        clock.jump(Deletion.WINDOW_MS);
        await(() -> {
            // The simulated disk may refuse the confirmation.
            engine.retention().resume(UNOBSERVED);
            return !hasRows(Table.UNDELETABLE);
        });
    }

    /** Asserts that the JMS state tables contain no leftover rows for any message. */
    void assertEmpty() {
        advanceTime(2_000);
        assertEquals(
                List.of(),
                Stream.of(
                                Table.PAYLOAD,
                                Table.PAYLOAD_LIST,
                                Table.RUN,
                                Table.RUN_INDEX,
                                Table.DELIVERY_RANGE,
                                Table.RELOCATED,
                                Table.AVAILABLE,
                                Table.SCHEDULED,
                                Table.EXPIRY,
                                Table.INDEX,
                                Table.DELIVERY,
                                Table.STAGED,
                                Table.FAN_OUT,
                                Table.TRANSACTION,
                                Table.UPLOAD,
                                Table.DELETED)
                        .filter(this::hasRows)
                        .toList());
    }

    /**
     * Returns a proxy that delegates to {@code real}, except that the named method returns the
     * supplied result.
     */
    static <T> T replacing(Class<T> type, T real, String name, Supplier<Object> result) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals(name)) {
                                return result.get();
                            }
                            // The default reader calls entryAt, which may be the replaced method.
                            return method.getName().equals("openEntries")
                                    ? InvocationHandler.invokeDefault(proxy, method)
                                    : method.invoke(real, arguments);
                        }));
    }

    /** Returns the committed log, one Base64 line for each record, as the fixtures store it. */
    List<String> encodedLog() {
        return committed.records().stream()
                .map(record ->
                        StandardCharsets.US_ASCII
                                .decode(Base64.getEncoder().encode(record.bytes()))
                                .toString())
                .toList();
    }

    /** Commits a log in the form of {@link #encodedLog}. Call it before anything else. */
    void load(List<String> records) {
        store.log()
                .append(
                        IntStream.range(0, records.size())
                                .mapToObj(i ->
                                        new LogFrame(
                                                i + 1,
                                                Term.of(0, 0, 1),
                                                FrameKind.RECORD,
                                                ByteBuffer.wrap(
                                                        Base64.getDecoder()
                                                                .decode(records.get(i)))))
                                .toList());
        committed.commit(store.log(), records.size());
    }

    /** Returns the kind and subject of each active alarm. */
    List<String> alarms() {
        return engine.alarms().list().stream()
                .map(alarm -> alarm.kind() + " " + alarm.subject())
                .toList();
    }

    boolean hasRows(Table table) {
        List<byte[]> keys = new ArrayList<>();
        store.state().scan(table.key(), table.key(), (key, value) -> !keys.add(key));
        return !keys.isEmpty();
    }

    private void boot() {
        environment = new SimulatedEnvironment(loop, clock, random.split());
        environment.setFeatures(features);
        store = storeFault.apply(stores.open(GROUP, DIRECTORY));
        executor = environment.executor("g", 400);
        GroupSetup setup =
                new GroupSetup(
                        GROUP,
                        NODE,
                        List.of(NODE),
                        true,
                        "C",
                        ByteBuffer.allocate(8),
                        new GroupSetup.Topics(true, 4),
                        retention,
                        new GroupSetup.Pending(
                                List.of(1L),
                                3_600_000,
                                new GroupSetup.Transactions(50, 100, 3, 60_000)),
                        () -> disk);
        engine =
                new GroupEngine(
                        setup,
                        store,
                        environment,
                        executor,
                        new GroupListeners(this, this, this, this, this, this, this));
        engine.site().fence().configure(site);
        service =
                new JmsService(
                        engine.jms(),
                        environment,
                        executor,
                        new OpenAccess() {
                            @Override
                            public AccessRules rules() {
                                return accessRules;
                            }
                        },
                        "elsewhere"::equals);
        strategy =
                new DelayedStrategy(
                        loop, random.split(), committed, OtherMaster.NONE, faultRates, () -> {});
        engine.replication().attach(strategy, NoController.PORTS);
    }

    @Override
    public void onMaster(Term term) {
        service.start();
    }

    @Override
    public void onNotMaster() {
        service.stop();
    }

    @Override
    public void onArrival(long queue) {}

    @Override
    public void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> gone) {}

    @Override
    public boolean hasProducer(String producerGroup, String topic) {
        return false;
    }

    @Override
    public void onTransactionCheck(TransactionCheck check) {}

    @Override
    public void onUnreadable(long position) {
        throw new AssertionError("unreadable entry at " + position);
    }

    @Override
    public void onFailure(WaystationException cause) {
        throw cause;
    }
}
