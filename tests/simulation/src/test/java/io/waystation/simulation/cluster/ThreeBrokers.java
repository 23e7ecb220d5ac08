package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.lifecycle.GroupStatus.Role;
import io.waystation.broker.node.Broker;
import io.waystation.broker.node.HostedGroup;
import io.waystation.broker.node.NodeServices;
import io.waystation.broker.node.NodeThreads;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.log.MessageLimits;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.ReplicationStrategy;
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

/**
 * An in-process cluster of three nodes, each with a replica of the same broker group, and a name
 * server.
 */
final class ThreeBrokers implements AutoCloseable {
    static final GroupName GROUP = new GroupName("g1");
    static final List<NodeId> NODES = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));

    /** A spare node that hosts a replica only if a test adds it to the group. */
    static final NodeId FOURTH = new NodeId("n4");

    private static final long MASTER_ID = 0;

    /**
     * How long a test waits for any expected condition, in seconds. The limit only prevents a
     * failing test from hanging.
     */
    static final long WAIT_S = Long.getLong("waystation.waitS", 180);

    /**
     * Group options with a generous lag limit, so that connected replicas stay in sync when the
     * test machine pauses.
     */
    private static final GroupOptions PAUSE_TOLERANT =
            new GroupOptions(
                    GroupOptions.DEFAULT.minInSync(), GroupOptions.DEFAULT.belowMinimum(), 10_000);

    /**
     * The quarantine size limit. It is large enough for all messages that a partitioned master can
     * accept before its lease expires.
     */
    private static final long QUARANTINE_BYTES_MAX = 256 << 20;

    final LocalNameServer nameServer = new LocalNameServer();

    private final Path baseDirectory;
    private final List<Function<NodeTransport, ReplicationStrategy>> strategies;
    private final GroupSetup.Retention retention;
    private final MemoryNetwork network =
            new MemoryNetwork(Set.of(NODES.get(0), NODES.get(1), NODES.get(2), FOURTH));
    private final SingleVoterController controller = new SingleVoterController(GROUP, NODES);
    private final NodeThreads threads = new NodeThreads();
    private final Map<NodeId, HostedGroup> running = new HashMap<>();
    private final Map<NodeId, FailingDisk> disks = new HashMap<>();
    private List<NodeId> members = NODES;

    ThreeBrokers(Path baseDirectory, Supplier<ReplicationStrategy> strategy) {
        this(baseDirectory, strategy, GroupSetup.Retention.FOREVER);
    }

    ThreeBrokers(
            Path baseDirectory,
            Supplier<ReplicationStrategy> strategy,
            GroupSetup.Retention retention) {
        this(baseDirectory, transport -> strategy.get(), retention);
    }

    /**
     * Starts a cluster with one replication strategy and unlimited retention.
     *
     * @param strategies creates the strategy of a node from that node's transport
     */
    ThreeBrokers(Path baseDirectory, Function<NodeTransport, ReplicationStrategy> strategies) {
        this(baseDirectory, strategies, GroupSetup.Retention.FOREVER);
    }

    ThreeBrokers(
            Path baseDirectory,
            Function<NodeTransport, ReplicationStrategy> strategies,
            GroupSetup.Retention retention) {
        this(baseDirectory, List.of(strategies), retention);
    }

    /**
     * Starts a cluster with several replication strategies.
     *
     * @param strategies the factories of the strategies installed on each node; the group initially
     *     uses the first
     */
    ThreeBrokers(
            Path baseDirectory,
            List<Function<NodeTransport, ReplicationStrategy>> strategies,
            GroupSetup.Retention retention) {
        this.baseDirectory = baseDirectory;
        this.strategies = strategies;
        this.retention = retention;
        NODES.forEach(this::start);
    }

    /** Starts a node and returns its initial broker, which a later rebuild may replace. */
    Broker start(NodeId node) {
        heal(node);
        return open(node);
    }

    /** Starts a node without requiring its store to open successfully. */
    HostedGroup startHosted(NodeId node) {
        heal(node);
        return host(node);
    }

    /** Starts a node that is partitioned from the controller and the other replicas. */
    void startPartitioned(NodeId node) {
        cut(node);
        open(node);
    }

    private Broker open(NodeId node) {
        return Objects.requireNonNull(host(node).broker());
    }

    private HostedGroup host(NodeId node) {
        NodeTransport transport = network.transport(node);
        List<ReplicationStrategy> installed =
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
                        options(node, installed.getFirst().name()),
                        new NodeServices(
                                disk,
                                nameServer.registry(),
                                new ClientZones("", () -> ZoneNetworks.NONE),
                                new OpenAccess(),
                                transport,
                                controller.of(node),
                                new ThreadEnvironment((name, failure) -> failure.printStackTrace()),
                                threads),
                        endpoint -> {});

        installed.forEach(group::attach);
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
                directory(node),
                strategy,
                new BrokerOptions.Replicas(
                        members,
                        members.indexOf(node) + 1,
                        PAUSE_TOLERANT,
                        false,
                        QUARANTINE_BYTES_MAX,
                        true),
                new GroupSetup.Topics(true, 1, true, MessageLimits.BODY_BYTES_MAX),
                retention,
                new GroupSetup.Pending(
                        List.of(1_000L),
                        3_600_000,
                        new GroupSetup.Transactions(6_000, 30_000, 15, 3_600_000)));
    }

    /**
     * Sets the desired members of the broker group. The caller must {@linkplain #start start} any
     * new member.
     */
    void setDesiredMembers(List<NodeId> nodes) {
        members = nodes;
        controller.setDesiredMembers(nodes);
    }

    /** Returns the desired members of the group. */
    List<NodeId> members() {
        return members;
    }

    /** Returns the controller, which holds the group's desired state and the election decisions. */
    SingleVoterController controller() {
        return controller;
    }

    /**
     * Makes the disk of every node fail after the given number of {@link FailingDisk} steps (log
     * metadata writes and log truncations). Restarting a node clears the fault.
     */
    void failAfter(int steps) {
        disks.values().forEach(disk -> disk.failAfter(steps));
    }

    NodeTransport transport(NodeId node) {
        return network.transport(node);
    }

    FailingDisk disk(NodeId node) {
        return Objects.requireNonNull(disks.get(node));
    }

    /** Waits until the members reported by the master equal the desired members. */
    void awaitMembers() {
        await("the desired members", () -> controller.members().equals(Set.copyOf(members)));
    }

    Path directory(NodeId node) {
        return baseDirectory.resolve(node.value()).resolve(GROUP.value());
    }

    /** Stops a node cleanly. */
    void stop(NodeId node) {
        group(node).close();
        running.remove(node);
        cut(node);
        expireLease(node, 0);
    }

    /**
     * Simulates killing a node's process: its peers get no shutdown notice, and its store has no
     * clean-shutdown marker.
     */
    void kill(NodeId node) throws IOException {
        cut(node);
        expireLease(node, 0);
        group(node).close();
        running.remove(node);
        Files.deleteIfExists(directory(node).resolve("stopped"));
    }

    /** Partitions a node from the other replicas and the controller. Clients can still reach it. */
    void cut(NodeId node) {
        // The controller is disconnected first; otherwise a master could shrink the in-sync set to
        // itself.
        controller.cut(node);
        network.cut(node);
    }

    /** Expires the lease of a partitioned node after the given delay, if the node is the master. */
    void expireLease(NodeId node, long afterMs) {
        controller.expireLease(node, afterMs);
    }

    void heal(NodeId node) {
        network.heal(node);
        controller.heal(node);
    }

    /** Returns the broker of a node, waiting if its store is being replaced. */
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
            throw new IllegalStateException(node + " is not running");
        }
        return group;
    }

    /** Returns the nodes that are running and not partitioned. */
    Set<NodeId> reachableNodes() {
        return reachable().collect(Collectors.toSet());
    }

    /** Returns the segment directories of a node's store, oldest first. */
    List<Path> segments(NodeId node) throws IOException {
        try (Stream<Path> segments = Files.list(directory(node).resolve("segments"))) {
            return segments.sorted().toList();
        }
    }

    /** Deletes all data of a node, as if its disk had been replaced. The node must be stopped. */
    void wipe(NodeId node) throws IOException {
        try (Stream<Path> all = Files.walk(directory(node)).sorted(Comparator.reverseOrder())) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.delete(path);
            }
        }
    }

    QuarantineDirectory quarantine(NodeId node) {
        return new QuarantineDirectory(directory(node).resolve("quarantine"), 0);
    }

    /** Returns the number of messages in a node's quarantine. */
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

    /** Waits until every replica reports a full in-sync set. */
    void awaitInSync() {
        await(
                "all replicas in sync",
                () -> NODES.stream().allMatch(n -> status(n).inSync().size() == NODES.size()));
    }

    /** Returns whether the name server currently routes clients to the node as master. */
    private boolean isRoutedAsMaster(NodeId node) {
        return nameServer.registry().replicas(GROUP).stream()
                .anyMatch(route -> route.brokerId() == MASTER_ID && route.node().equals(node));
    }

    /**
     * Waits until the name server routes to a master whose in-sync set consists of exactly the
     * reachable nodes. Returns that master.
     */
    NodeId awaitSettled() {
        AtomicReference<@Nullable NodeId> master = new AtomicReference<>();
        await(
                "a master that is in sync with all reachable nodes",
                () -> {
                    Set<NodeId> reachable = reachableNodes();
                    master.set(
                            reachable.stream()
                                    .filter(this::isMaster)
                                    .filter(this::isRoutedAsMaster)
                                    .filter(node -> status(node).inSync().equals(reachable))
                                    .findFirst()
                                    .orElse(null));
                    return master.get() != null;
                });
        return Objects.requireNonNull(master.get());
    }

    /** Waits until no write is in flight and all running replicas have the same log and state. */
    void awaitEqual() {
        await(
                "equal replicas",
                () -> running.keySet().stream().map(this::logPosition).distinct().count() == 1);
        await("equal states", this::hasEqualStates);
    }

    private boolean hasEqualStates() throws Exception {
        Set<String> digests = new HashSet<>();
        for (NodeId node : running.keySet()) {
            try (RawClient client = new RawClient(broker(node).endpoint())) {
                digests.add(client.stateDigest());
            }
        }
        return digests.size() == 1 && !digests.contains("");
    }

    /**
     * Returns a value for comparing replicas' logs: the replica's term and committed position. If
     * the replica has uncommitted entries, returns its node id instead, so that the comparison
     * fails.
     */
    private Object logPosition(NodeId node) {
        GroupStatus status = status(node);
        return status.appendedPosition() == status.committedPosition()
                ? List.of(status.term(), status.committedPosition())
                : node;
    }

    /** A condition that a test waits for. */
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

    void await(String description, Condition condition) {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!isMet(condition)) {
            if (System.nanoTime() - untilNs > 0) {
                StringBuilder now = new StringBuilder();
                running.forEach((node, group) -> now.append(node + ": " + describe(group) + "\n"));
                fail("waited for " + description + " for " + WAIT_S + " s; now\n" + now);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static String describe(HostedGroup group) {
        Broker broker = group.broker();
        return broker == null ? "its store is being replaced" : broker.status().toString();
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
