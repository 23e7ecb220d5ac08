package io.waystation.raft;

import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An in-process Raft group with real stores and an in-memory network. */
final class RaftGroupCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private final Path directory;
    private final RaftTimes times;
    private final MemoryNetwork network = new MemoryNetwork();
    private final List<NodeId> voters;
    private final Map<NodeId, Member> open = new TreeMap<>();

    record Member(NodeId id, RecordingStateMachine machine, RaftGroup group) {}

    RaftGroupCluster(Path directory, int count, RaftTimes times) {
        this.directory = directory;
        this.times = times;
        this.voters = IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId("n" + i)).toList();
        voters.forEach(network::transport);
        voters.forEach(this::open);
    }

    /**
     * Returns a unique group name, because SOFAJRaft allows only one member of a given name per
     * process and tests run concurrently.
     */
    static String groupName(Path directory) {
        return "test-" + Integer.toHexString(directory.hashCode());
    }

    MemoryNetwork network() {
        return network;
    }

    List<NodeId> ids() {
        return voters;
    }

    Member open(NodeId id) {
        return open(id, times);
    }

    Member open(NodeId id, RaftTimes memberTimes) {
        RecordingStateMachine machine = new RecordingStateMachine();
        SofaRaftGroups groups = new SofaRaftGroups(network.transport(id), SmallStores.PROVIDER);
        RaftGroupOptions options =
                new RaftGroupOptions(
                        groupName(directory),
                        new RaftMember(id, 0),
                        voters.stream().map(voter -> new RaftMember(voter, 0)).toList(),
                        directory.resolve(id.value()),
                        memberTimes);
        Member member = new Member(id, machine, groups.open(options, machine));
        open.put(id, member);
        return member;
    }

    void close(NodeId id) {
        Member member = open.remove(id);
        if (member != null) {
            member.group().close();
        }
    }

    /** Deletes the files of a closed member. */
    void wipe(NodeId id) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(id.value()))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /**
     * Copies a subdirectory of this group's test directory, such as the data directory of a closed
     * member.
     */
    void copy(String from, String to) throws IOException {
        Path source = directory.resolve(from);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
            }
        }
    }

    List<Member> all() {
        return new ArrayList<>(open.values());
    }

    /** Waits for a leader and returns it. */
    Member leader() {
        await(() -> all().stream().anyMatch(it -> it.group().isLeader()), () -> "a leader");
        return all().stream()
                .filter(it -> it.group().isLeader())
                .findFirst()
                .orElseGet(this::leader);
    }

    /**
     * Waits for a leader other than the given one. A partitioned leader takes some time to step
     * down.
     */
    NodeId leaderOtherThan(NodeId old) {
        Supplier<Optional<NodeId>> next =
                () ->
                        all().stream()
                                .filter(it -> it.group().isLeader() && !it.id().equals(old))
                                .map(Member::id)
                                .findFirst();
        await(() -> next.get().isPresent(), () -> "a leader after " + old);
        return next.get().orElseThrow();
    }

    /**
     * Commits a command, retrying on the current leader. It may be applied twice after a leader
     * change.
     */
    void commit(String command) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (tryCommit(leader(), command) != null) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not committed: " + command);
            }
        }
    }

    /** Proposes a command and waits for the outcome. Returns the failure, or null on success. */
    static @Nullable WaystationException tryCommit(Member leader, String command) {
        CompletableFuture<@Nullable WaystationException> outcome = new CompletableFuture<>();
        leader.group()
                .propose(
                        ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8)),
                        (index, failure) -> outcome.complete(failure));
        try {
            return outcome.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException failed) {
            throw new AssertionError(failed);
        }
    }

    static void await(BooleanSupplier condition, Supplier<String> description) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("Timed out waiting for:" + description.get());
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void close() {
        voters.forEach(this::close);
        network.close();
    }
}
