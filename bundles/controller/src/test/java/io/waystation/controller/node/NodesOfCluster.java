package io.waystation.controller.node;

import io.waystation.controller.Configuration;
import io.waystation.controller.ConfigurationDocument;
import io.waystation.controller.ConfigurationDocument.Outcome;
import io.waystation.controller.ControllerState;
import io.waystation.controller.ControllerView;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.KeyValueStore;
import io.waystation.controller.LeaseTimes;
import io.waystation.controller.MastershipAdmin;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.raft.RaftTimes;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.ThreadEnvironment;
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
 * Three nodes of a cluster in this process, each with a replica of one group, and voters: real
 * Raft, databases and connections.
 */
final class NodesOfCluster implements AutoCloseable {
    static final GroupName GROUP = new GroupName("g1");
    static final List<NodeId> IDS = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));

    /** For tests in which a master dies: however slow the machine is, another takes over. */
    static final LeaseTimes SHORT = LeaseTimes.ofMs(3_000, 300, 100);

    /** For all others: a machine that stands still for a while costs nobody its office. */
    static final LeaseTimes LONG = LeaseTimes.ofMs(600_000, 300, 100);

    /** Only against waiting for ever. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(180);

    private static final RaftTimes RAFT = new RaftTimes(2_000, 400, 600, 0);
    private static final Map<String, Object> SMALL_STORE =
            Map.of(
                    "store.journal.fileBytes", "1048576",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.bytesMax", "8388608",
                    "store.tail.bytes", "4194304",
                    "store.segment.bytes", "1048576");

    /** Below the ephemeral ports, so that a concurrent test cannot get a stopped node's port. */
    private static final int FIRST_PORT = 12_000;

    private static final int PORTS = 8_000;
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private final Path folder;
    private final LeaseTimes leases;
    private final List<NodeId> ids;
    private final List<NodeId> founders;
    private final Map<NodeId, Integer> ports = new TreeMap<>();
    private final Map<NodeId, Running> running = new TreeMap<>();

    private record Running(TcpTransport transport, ControllerNode node, TestReplica replica) {}

    /**
     * @param ids of the nodes, in ascending order; concurrent tests need different ones, because
     *     SOFAJRaft allows one member of a name in a process
     * @param founders with whom the controller begins
     */
    NodesOfCluster(Path folder, LeaseTimes leases, List<NodeId> ids, List<NodeId> founders) {
        this.ids = ids;
        this.folder = folder;
        this.leases = leases;
        this.founders = founders;
        // A node calls those with greater ids: their ports must be known.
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
                                new VoterOptions(founders, leases, Map.of(GROUP, ids)),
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
            } catch (IOException taken) {
                // Another process has it.
            }
        }
        throw new AssertionError("no free port");
    }

    /** A port that it had before may be a stranger's for a moment. */
    private TcpTransport listen(NodeId id, String[] entries) {
        InetSocketAddress address =
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(),
                        ports.computeIfAbsent(id, unused -> freePort()));
        AtomicReference<@Nullable TcpTransport> started = new AtomicReference<>();
        await(
                () -> {
                    try {
                        started.set(
                                TcpTransport.start(id, entries, address, "known to every node"));
                        return true;
                    } catch (WaystationException taken) {
                        return false;
                    }
                },
                () -> address + " is free");
        return Objects.requireNonNull(started.get());
    }

    Path data(NodeId id) {
        return folder.resolve(id.value());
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

    /** Returns what a running node's own voter has applied. */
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

    /** The node is gone from one moment to the next, as the others see it. */
    void kill(NodeId id) {
        Running gone = Objects.requireNonNull(running.remove(id));
        gone.transport().close();
        gone.node().close();
    }

    /** Takes the disk of a node that does not run. */
    void wipe(NodeId id) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(id.value()))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Has these vote, and waits until they do. */
    VoterSet vote(NodeId... wanted) {
        String names = Stream.of(wanted).map(NodeId::value).collect(Collectors.joining("+"));
        long revision = view().state().configuration().revision();
        Outcome unused = change(revision, "a", Map.of(Configuration.VOTERS, Optional.of(names)));
        await(
                () -> view().state().voters().nodes().equals(Set.of(wanted)),
                () -> names + " vote: " + view().state().voters());
        return view().state().voters();
    }

    int size() {
        return running.size();
    }

    TestReplica replica(NodeId id) {
        return Objects.requireNonNull(running.get(id)).replica();
    }

    /** What the voter that leads knows, asked at any node that runs. */
    ControllerView view() {
        return answer(() -> admin().view());
    }

    GroupRecord group() {
        return Objects.requireNonNull(view().state().group(GROUP));
    }

    GroupRecord handOver(NodeId candidate) {
        return answer(() -> admin().handOver(GROUP, candidate));
    }

    /** Once, whatever comes of it. */
    GroupRecord tryToHandOver(NodeId candidate) {
        return get(admin().handOver(GROUP, candidate));
    }

    /** Hands over until that one is master: a machine that stands still can cost it its office. */
    void lead(NodeId wanted) {
        await(
                () -> {
                    if (!wanted.equals(masterOf(3))) {
                        GroupRecord unused = handOver(wanted);
                    }
                    return wanted.equals(masterOf(3));
                },
                () -> wanted + " is master: " + replicas());
    }

    Outcome change(long seenRevision, String author, Map<String, Optional<String>> changes) {
        return answer(() -> document().change(seenRevision, author, changes));
    }

    Outcome rollBack(long seenRevision, String author, long toRevision) {
        return answer(() -> document().rollBack(seenRevision, author, toRevision));
    }

    /** Again while others come first, or no voter leads. */
    void share(String key, String text) {
        KeyValueStore store = running.values().iterator().next().node().mastership().keyValues();
        Supplier<CompletionStage<Boolean>> change =
                () ->
                        store.read()
                                .thenCompose(
                                        seen -> store.change(seen.revision(), Map.of(key, text)));
        await(() -> answer(change), () -> key + " is stored");
    }

    private ConfigurationDocument document() {
        return running.values().iterator().next().node().mastership().configuration();
    }

    MastershipAdmin admin() {
        return running.values().iterator().next().node().mastership().admin();
    }

    /** Asks again while no voter leads; a change may have been carried out all the same. */
    private static <T> T answer(Supplier<CompletionStage<T>> question) {
        long untilNs = System.nanoTime() + PATIENCE_NS;
        while (true) {
            try {
                return get(question.get());
            } catch (WaystationException e) {
                if (e.category() != Category.RETRY || System.nanoTime() - untilNs > 0) {
                    throw e;
                }
            }
        }
    }

    private static <T> T get(CompletionStage<T> asked) {
        try {
            return asked.toCompletableFuture().get(PATIENCE_NS, TimeUnit.NANOSECONDS);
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
     * The node whose replica is master by its own knowledge, holds its lease, and has all in sync;
     * the voter that leads, which orders hand-overs, knows the same.
     */
    NodeId masterOf(int inSync) {
        AtomicReference<@Nullable NodeId> master = new AtomicReference<>();
        await(
                () -> {
                    TestReplica replica = masterNow(inSync);
                    master.set(replica == null ? null : replica.node());
                    return replica != null && group().decision().equals(replica.latest());
                },
                () -> "a master with " + inSync + " in sync: " + replicas());
        return Objects.requireNonNull(master.get());
    }

    private @Nullable TestReplica masterNow(int inSync) {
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

    static void await(BooleanSupplier condition, Supplier<String> what) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > PATIENCE_NS) {
                throw new AssertionError("in vain: " + what.get());
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }
}
