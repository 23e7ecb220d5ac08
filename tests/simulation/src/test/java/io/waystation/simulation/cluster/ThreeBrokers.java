package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.broker.group.GroupSetup;
import io.waystation.broker.group.GroupStatus;
import io.waystation.broker.group.GroupStatus.Role;
import io.waystation.broker.node.Broker;
import io.waystation.broker.node.HostedGroup;
import io.waystation.broker.node.NodeServices;
import io.waystation.broker.node.NodeThreads;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.QuarantineFolder;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.env.ThreadEnvironment;
import io.waystation.spi.log.MessageLimits;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.route.ClientZones;
import io.waystation.spi.route.ZoneNetworks;
import io.waystation.spi.transport.NodeTransport;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three nodes with a replica of one group each, and a name server. */
final class ThreeBrokers implements AutoCloseable {
    static final GroupName GROUP = new GroupName("g1");
    static final List<NodeId> NODES = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));

    /** Gets a replica only when a test wants that. */
    static final NodeId FOURTH = new NodeId("n4");

    private static final long MASTER_ID = 0;

    /** Only against waiting for ever. */
    static final long WAIT_S = Long.getLong("waystation.waitS", 180);

    /** Who is connected stays in sync though the machine stands still for a while. */
    private static final GroupOptions PATIENT =
            new GroupOptions(
                    GroupOptions.DEFAULT.minInSync(), GroupOptions.DEFAULT.belowMinimum(), 10_000);

    /** For all that a master that is cut off may take before it hears that its lease is over. */
    private static final long QUARANTINE_BYTES_MAX = 256 << 20;

    final LocalNameServer nameServer = new LocalNameServer();

    private final Path folder;
    private final List<Function<NodeTransport, ReplicationStrategy>> strategies;
    private final GroupSetup.Retention retention;
    private final MemoryNetwork network =
            new MemoryNetwork(Set.of(NODES.get(0), NODES.get(1), NODES.get(2), FOURTH));
    private final OneVoter controller = new OneVoter(GROUP, NODES);
    private final NodeThreads threads = new NodeThreads();
    private final Map<NodeId, HostedGroup> running = new HashMap<>();
    private final Map<NodeId, FailingDisk> disks = new HashMap<>();
    private List<NodeId> members = NODES;

    ThreeBrokers(Path folder, Supplier<ReplicationStrategy> strategy) {
        this(folder, strategy, GroupSetup.Retention.FOREVER);
    }

    ThreeBrokers(
            Path folder, Supplier<ReplicationStrategy> strategy, GroupSetup.Retention retention) {
        this(folder, transport -> strategy.get(), retention);
    }

    /**
     * @param strategies each for a node, with its way to the others
     */
    ThreeBrokers(Path folder, Function<NodeTransport, ReplicationStrategy> strategies) {
        this(folder, strategies, GroupSetup.Retention.FOREVER);
    }

    ThreeBrokers(
            Path folder,
            Function<NodeTransport, ReplicationStrategy> strategies,
            GroupSetup.Retention retention) {
        this(folder, List.of(strategies), retention);
    }

    /**
     * As the others, with all that can be chosen.
     *
     * @param strategies that each node has; with the first one the group begins
     */
    ThreeBrokers(
            Path folder,
            List<Function<NodeTransport, ReplicationStrategy>> strategies,
            GroupSetup.Retention retention) {
        this.folder = folder;
        this.strategies = strategies;
        this.retention = retention;
        NODES.forEach(this::start);
    }

    /** The broker as it is before it has heard of others. */
    Broker start(NodeId node) {
        heal(node);
        return open(node);
    }

    /** Starts a node whose store may not open. */
    HostedGroup startHosted(NodeId node) {
        heal(node);
        return host(node);
    }

    /** Starts a node that reaches neither the controller nor the other replicas. */
    void startPartitioned(NodeId node) {
        cut(node);
        open(node);
    }

    private Broker open(NodeId node) {
        return Objects.requireNonNull(host(node).broker());
    }

    private HostedGroup host(NodeId node) {
        NodeTransport transport = network.transport(node);
        List<ReplicationStrategy> there =
                strategies.stream().map(strategy -> strategy.apply(transport)).toList();
        FailingDisk disk =
                new FailingDisk(
                        new LmdbGroupStoreProvider(
                                Map.of(
                                        "store.state.bytesMax",
                                        64L << 20,
                                        "store.segment.bytes",
                                        1L << 20)));
        disks.put(node, disk);
        HostedGroup group =
                new HostedGroup(
                        options(node, there.getFirst().name()),
                        new NodeServices(
                                disk,
                                nameServer.registry(),
                                new ClientZones("", () -> ZoneNetworks.NONE),
                                () -> AccessRules.NONE,
                                transport,
                                controller.of(node),
                                new ThreadEnvironment((name, failure) -> failure.printStackTrace()),
                                threads),
                        endpoint -> {});

        there.forEach(group::attach);
        running.put(node, group);
        return group;
    }

    private BrokerOptions options(NodeId node, String strategy) {
        return new BrokerOptions(
                node,
                "default",
                "DefaultCluster",
                GROUP,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                "127.0.0.1",
                folder(node),
                strategy,
                new BrokerOptions.Replicas(
                        members, members.indexOf(node) + 1, PATIENT, QUARANTINE_BYTES_MAX, true),
                new GroupSetup.Topics(true, 1, true, MessageLimits.BODY_BYTES_MAX),
                retention,
                new GroupSetup.Pending(
                        List.of(1_000L),
                        3_600_000,
                        1 << 20,
                        new GroupSetup.Transactions(6_000, 30_000, 15, 3_600_000)));
    }

    /** Sets the desired members. A new one has to be {@linkplain #start started}. */
    void want(List<NodeId> nodes) {
        members = nodes;
        controller.want(nodes);
    }

    /** The desired members. */
    List<NodeId> members() {
        return members;
    }

    /** The group as it is to be, and as it was decided. */
    OneVoter controller() {
        return controller;
    }

    /** The disk of each node takes so many steps more, until the node is started again. */
    void failAfter(int steps) {
        disks.values().forEach(disk -> disk.failAfter(steps));
    }

    NodeTransport transport(NodeId node) {
        return network.transport(node);
    }

    FailingDisk disk(NodeId node) {
        return Objects.requireNonNull(disks.get(node));
    }

    /** Waits until the master says that those are members which are to be. */
    void awaitMembers() {
        await("other members", () -> controller.members().equals(Set.copyOf(members)));
    }

    Path folder(NodeId node) {
        return folder.resolve(node.value()).resolve(GROUP.value());
    }

    /** A clean stop. */
    void stop(NodeId node) {
        group(node).close();
        running.remove(node);
        cut(node);
        endLease(node, 0);
    }

    /** Ends as a process that is killed: nobody hears of it, and it has not stopped cleanly. */
    void kill(NodeId node) throws IOException {
        cut(node);
        endLease(node, 0);
        group(node).close();
        running.remove(node);
        Files.deleteIfExists(folder(node).resolve("stopped"));
    }

    /** Neither other replicas nor the controller hear of it, nor it of them; clients do. */
    void cut(NodeId node) {
        // In this order: a master that still reached the controller would be left alone in sync.
        controller.cut(node);
        network.cut(node);
    }

    /** The lease of a node that was cut off runs out, if it has one. */
    void endLease(NodeId node, long afterMs) {
        controller.endLease(node, afterMs);
    }

    void heal(NodeId node) {
        network.heal(node);
        controller.heal(node);
    }

    /** Waits for it while its data is replaced. */
    Broker broker(NodeId node) {
        AtomicReference<@Nullable Broker> found = new AtomicReference<>();
        await(
                "the broker of " + node,
                () -> {
                    found.set(group(node).broker());
                    return found.get() != null;
                });
        return Objects.requireNonNull(found.get());
    }

    private HostedGroup group(NodeId node) {
        HostedGroup group = running.get(node);
        if (group == null) {
            throw new IllegalStateException(node + " does not run");
        }
        return group;
    }

    /** That run and are not cut off. */
    Set<NodeId> there() {
        return reachable().collect(Collectors.toSet());
    }

    /** Where the store of a node has its messages, oldest first. */
    List<Path> segments(NodeId node) throws IOException {
        try (Stream<Path> segments = Files.list(folder(node).resolve("segments"))) {
            return segments.sorted().toList();
        }
    }

    /** Its disk is replaced by an empty one; it does not run. */
    void wipe(NodeId node) throws IOException {
        try (Stream<Path> all = Files.walk(folder(node)).sorted(Comparator.reverseOrder())) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.delete(path);
            }
        }
    }

    QuarantineFolder quarantine(NodeId node) {
        return new QuarantineFolder(folder(node).resolve("quarantine"), 0);
    }

    /** How many messages a node has in quarantine. */
    long quarantined(NodeId node) {
        return quarantine(node).list().stream().mapToLong(QuarantinedTail::messages).sum();
    }

    private Stream<NodeId> reachable() {
        return running.keySet().stream().filter(network::isReachable);
    }

    private boolean isMaster(NodeId node) {
        return running.containsKey(node) && status(node).role() == Role.MASTER;
    }

    GroupStatus status(NodeId node) {
        return broker(node).status();
    }

    /** Waits until every replica knows that all are in sync. */
    void awaitInSync() {
        await(
                "all replicas in sync",
                () -> NODES.stream().allMatch(n -> status(n).inSync().size() == NODES.size()));
    }

    /** Whether clients that ask now are sent there. */
    private boolean isFoundAsMaster(NodeId node) {
        return nameServer.registry().replicas(GROUP).stream()
                .anyMatch(route -> route.brokerId() == MASTER_ID && route.node().equals(node));
    }

    /**
     * Waits until there is a master that clients find, whose in-sync set are those that can be
     * reached.
     */
    NodeId awaitSettled() {
        AtomicReference<@Nullable NodeId> master = new AtomicReference<>();
        await(
                "a master of those that can be reached",
                () -> {
                    Set<NodeId> there = there();
                    master.set(
                            there.stream()
                                    .filter(this::isMaster)
                                    .filter(this::isFoundAsMaster)
                                    .filter(node -> status(node).inSync().equals(there))
                                    .findFirst()
                                    .orElse(null));
                    return master.get() != null;
                });
        return Objects.requireNonNull(master.get());
    }

    /** Waits until nothing is under way and every replica that runs has the same log and state. */
    void awaitEqual() {
        await(
                "equal replicas",
                () -> running.keySet().stream().map(this::place).distinct().count() == 1);
        await("equal states", this::hasOneState);
    }

    private boolean hasOneState() throws Exception {
        Set<String> digests = new HashSet<>();
        for (NodeId node : running.keySet()) {
            try (RawClient client = new RawClient(broker(node).endpoint())) {
                digests.add(client.stateDigest());
            }
        }
        return digests.size() == 1 && !digests.contains("");
    }

    /** Where a replica is; itself when it has more than is committed. */
    private Object place(NodeId node) {
        GroupStatus status = status(node);
        return status.appendedPosition() == status.committedPosition()
                ? List.of(status.term(), status.committedPosition())
                : node;
    }

    /** What a test waits for. */
    @FunctionalInterface
    interface Condition {
        boolean isMet() throws Exception;
    }

    private static boolean isMet(Condition condition) {
        try {
            return condition.isMet();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    void await(String what, Condition condition) {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!isMet(condition)) {
            if (System.nanoTime() - untilNs > 0) {
                StringBuilder now = new StringBuilder();
                running.forEach((node, group) -> now.append(node + ": " + now(group) + "\n"));
                fail("waited for " + what + " for " + WAIT_S + " s; now\n" + now);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static String now(HostedGroup group) {
        Broker broker = group.broker();
        return broker == null ? "its data is replaced" : broker.status().toString();
    }

    @Override
    public void close() {
        running.values().forEach(HostedGroup::close);
        threads.close();
        nameServer.close();
        controller.close();
        network.close();
    }
}
