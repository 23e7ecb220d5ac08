package io.waystation.controller.node;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.ConfigurationDocument.Outcome;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.KeyValueStore;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.raft.RaftTimes;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.transport.TcpTransport;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An in-process cluster of three nodes, each with a replica of one group. The voters use real Raft,
 * databases and connections.
 */
final class TestCluster implements AutoCloseable {
    static final GroupName GROUP = new GroupName("g1");
    static final List<NodeId> IDS = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));

    /**
     * Lease times for tests in which a master dies. They are short enough for a failover even on a
     * slow machine.
     */
    static final LeaseTimes SHORT = LeaseTimes.ofMs(3_000, 300, 100);

    /**
     * Lease times for tests without a failover. They are so long that a stalled machine cannot
     * cause an election.
     */
    static final LeaseTimes LONG = LeaseTimes.ofMs(600_000, 300, 100);

    /** A generous timeout that only prevents a test from hanging. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(180);

    private static final RaftTimes RAFT = new RaftTimes(2_000, 400, 600, 0);
    private static final Map<String, Object> SMALL_STORE =
            Map.of(
                    "store.journal.fileBytes", "1048576",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.bytesMax", "8388608",
                    "store.tail.bytes", "4194304",
                    "store.segment.bytes", "1048576");

    /**
     * The start of a port range below the ephemeral ports, so that a concurrent test cannot get a
     * stopped node's port.
     */
    private static final int FIRST_PORT = 12_000;

    private static final int PORTS = 4_000;
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private final Path directory;
    private final LeaseTimes leases;
    private final List<NodeId> ids;
    private final List<NodeId> initialVoters;
    private final Map<NodeId, Integer> ports = new TreeMap<>();
    private final Map<NodeId, Running> running = new TreeMap<>();

    private record Running(TcpTransport transport, ControllerNode node, TestReplica replica) {}

    /**
     * Starts all nodes.
     *
     * @param ids the node ids in ascending order; concurrent tests need different ids, because
     *     SOFAJRaft allows only one member with a given name per process
     * @param initialVoters the controller's initial voters
     */
    TestCluster(Path directory, LeaseTimes leases, List<NodeId> ids, List<NodeId> initialVoters) {
        this.ids = ids;
        this.directory = directory;
        this.leases = leases;
        this.initialVoters = initialVoters;
        // Start in reverse order, because a node connects to the nodes with greater ids and needs
        // their ports.
        ids.reversed().forEach(this::start);
    }

    void start(NodeId id) {
        String[] entries =
                ids.stream()
                        .map(node -> node + "@127.0.0.1:" + ports.getOrDefault(node, 1))
                        .toArray(String[]::new);
        TcpTransport transport = listen(id, entries);
        ThreadEnvironment environment =
                new ThreadEnvironment((name, failure) -> failure.printStackTrace());
        ControllerNode node =
                new ControllerNode(
                        new ControllerOptions(
                                id,
                                new VoterOptions(initialVoters, leases, Map.of(GROUP, ids)),
                                data(id).resolve("controller")),
                        transport,
                        new SofaRaftGroups(transport, stores()),
                        RAFT,
                        environment,
                        BootClock.of(environment.clock()));
        running.put(id, new Running(transport, node, new TestReplica(id, node.mastership())));
    }

    private static int freePort() {
        for (int i = 0; i < PORTS; i++) {
            int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS;
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (IOException inUse) {
                // The port is in use, so try the next one.
            }
        }
        throw new AssertionError("no free port");
    }

    /**
     * Starts a node's transport. It retries, because another process may briefly hold the node's
     * previous port.
     */
    private TcpTransport listen(NodeId id, String[] entries) {
        InetSocketAddress address =
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(),
                        ports.computeIfAbsent(id, _ -> freePort()));
        AtomicReference<@Nullable TcpTransport> started = new AtomicReference<>();
        await(
                () -> {
                    try {
                        started.set(
                                TcpTransport.start(id, entries, address, "known to every node"));
                        return true;
                    } catch (WaystationException inUse) {
                        return false;
                    }
                },
                () -> address + " is free");
        return Objects.requireNonNull(started.get());
    }

    Path data(NodeId id) {
        return directory.resolve(id.value());
    }

    static LmdbGroupStoreProvider stores() {
        return new LmdbGroupStoreProvider(SMALL_STORE);
    }

    /** Returns the kinds of a running node's alarms. */
    List<String> alarms(NodeId id) {
        return Objects.requireNonNull(running.get(id)).node().health().alarms().stream()
                .map(ReplicaAlarm::kind)
                .toList();
    }

    /** Returns the state that a running node's own voter has applied. */
    ControllerState applied(NodeId id) {
        return Objects.requireNonNull(running.get(id))
                .node()
                .appliedState()
                .orElse(ControllerState.EMPTY);
    }

    boolean isVoting(NodeId id) {
        return Objects.requireNonNull(running.get(id)).node().isVoting();
    }

    void join(NodeId id) {
        replica(id).join();
    }

    /** Stops a node abruptly: its connections close first, so the other nodes see a crash. */
    void kill(NodeId id) {
        Running stopped = Objects.requireNonNull(running.remove(id));
        stopped.transport().close();
        stopped.node().close();
    }

    /** Deletes all data of a stopped node. */
    void wipe(NodeId id) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(id.value()))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Configures the given nodes as voters, and waits until the change is complete. */
    VoterSet setVoters(NodeId... desired) {
        String names = Stream.of(desired).map(NodeId::value).collect(Collectors.joining("+"));
        long revision = view().state().configuration().revision();
        Outcome _ = change(revision, "a", Map.of(Configuration.VOTERS, Optional.of(names)));
        await(
                () -> view().state().voters().nodes().equals(Set.of(desired)),
                () -> names + " vote: " + view().state().voters());
        return view().state().voters();
    }

    int size() {
        return running.size();
    }

    TestReplica replica(NodeId id) {
        return Objects.requireNonNull(running.get(id)).replica();
    }

    /** Returns the controller leader's view, requested through any running node. */
    ControllerView view() {
        return callWithRetry(() -> admin().view());
    }

    GroupRecord group() {
        return Objects.requireNonNull(view().state().group(GROUP));
    }

    GroupRecord handOver(NodeId candidate) {
        return callWithRetry(() -> admin().handOver(GROUP, candidate));
    }

    /** Attempts a hand-over once, without retrying. */
    GroupRecord tryToHandOver(NodeId candidate) {
        return get(admin().handOver(GROUP, candidate));
    }

    /**
     * Repeats the hand-over until the given node is master, because a stalled machine can cause
     * another election.
     */
    void makeMaster(NodeId desired) {
        await(
                () -> {
                    if (!desired.equals(awaitMaster(3))) {
                        GroupRecord _ = handOver(desired);
                    }
                    return desired.equals(awaitMaster(3));
                },
                () -> desired + " is master: " + replicas());
    }

    Outcome change(long expectedRevision, String author, Map<String, Optional<String>> changes) {
        return callWithRetry(() -> document().change(expectedRevision, author, changes));
    }

    Outcome rollBack(long expectedRevision, String author, long toRevision) {
        return callWithRetry(() -> document().rollBack(expectedRevision, author, toRevision));
    }

    /**
     * Stores a key-value entry, retrying after a concurrent change or while the controller has no
     * leader.
     */
    void putKeyValue(String key, String text) {
        KeyValueStore store = running.values().iterator().next().node().mastership().keyValues();
        Supplier<CompletionStage<Boolean>> change =
                () ->
                        store.read()
                                .thenCompose(
                                        seen -> store.change(seen.revision(), Map.of(key, text)));
        await(() -> callWithRetry(change), () -> key + " is stored");
    }

    private ConfigurationDocument document() {
        return running.values().iterator().next().node().mastership().configuration();
    }

    MastershipAdmin admin() {
        return running.values().iterator().next().node().mastership().admin();
    }

    /**
     * Runs a request, retrying while the controller has no leader. A failed attempt may still have
     * been applied.
     */
    private static <T> T callWithRetry(Supplier<CompletionStage<T>> request) {
        long untilNs = System.nanoTime() + TIMEOUT_NS;
        while (true) {
            try {
                return get(request.get());
            } catch (WaystationException e) {
                if (e.category() != Category.RETRY || System.nanoTime() - untilNs > 0) {
                    throw e;
                }
            }
        }
    }

    private static <T> T get(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_NS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof WaystationException failure) {
                throw failure;
            }
            throw new AssertionError(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Waits for a master that holds its lease and has at least the given number of in-sync
     * replicas, and returns its node. Also waits until the controller leader, which initiates
     * hand-overs, has the same decision.
     */
    NodeId awaitMaster(int inSync) {
        AtomicReference<@Nullable NodeId> master = new AtomicReference<>();
        await(
                () -> {
                    TestReplica replica = currentMaster(inSync);
                    master.set(replica == null ? null : replica.node());
                    return replica != null && group().decision().equals(replica.latest());
                },
                () -> "a master with " + inSync + " in sync: " + replicas());
        return Objects.requireNonNull(master.get());
    }

    private @Nullable TestReplica currentMaster(int inSync) {
        return running.values().stream()
                .map(Running::replica)
                .filter(replica -> replica.isMaster() && replica.inSync() >= inSync)
                .filter(TestReplica::holdsLease)
                .findFirst()
                .orElse(null);
    }

    private String replicas() {
        return running.values().stream().map(Running::replica).toList().toString();
    }

    static void await(BooleanSupplier condition, Supplier<String> description) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new AssertionError("Timed out waiting for: " + description.get());
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }
}
