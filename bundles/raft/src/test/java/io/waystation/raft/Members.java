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

/** A group whose members live in this process: real stores, a network in memory. */
final class Members implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private final Path folder;
    private final RaftTimes times;
    private final MemoryNetwork network = new MemoryNetwork();
    private final List<NodeId> voters;
    private final Map<NodeId, Member> open = new TreeMap<>();

    record Member(NodeId id, ListMachine machine, RaftGroup group) {}

    Members(Path folder, int count, RaftTimes times) {
        this.folder = folder;
        this.times = times;
        this.voters = IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId("n" + i)).toList();
        voters.forEach(network::transport);
        voters.forEach(this::open);
    }

    /** SOFAJRaft allows one member of a name in a process, and tests run concurrently. */
    static String groupName(Path folder) {
        return "test-" + Integer.toHexString(folder.hashCode());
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

    Member open(NodeId id, RaftTimes itsTimes) {
        ListMachine machine = new ListMachine();
        SofaRaftGroups groups = new SofaRaftGroups(network.transport(id), SmallStores.PROVIDER);
        RaftGroupOptions options =
                new RaftGroupOptions(
                        groupName(folder),
                        new RaftMember(id, 0),
                        voters.stream().map(voter -> new RaftMember(voter, 0)).toList(),
                        folder.resolve(id.value()),
                        itsTimes);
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

    /** Takes a closed member's files away. */
    void wipe(NodeId id) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(id.value()))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Copies a directory of this group, such as a closed member's. */
    void copy(String from, String to) throws IOException {
        Path source = folder.resolve(from);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(source.relativize(file)));
            }
        }
    }

    List<Member> all() {
        return new ArrayList<>(open.values());
    }

    /** A member that leads, when there is one. */
    Member leader() {
        await(() -> all().stream().anyMatch(it -> it.group().isLeader()), () -> "a leader");
        return all().stream()
                .filter(it -> it.group().isLeader())
                .findFirst()
                .orElseGet(this::leader);
    }

    /** Who leads when the old leader is cut off, which takes it a while to see. */
    NodeId leaderBut(NodeId old) {
        Supplier<Optional<NodeId>> next =
                () ->
                        all().stream()
                                .filter(it -> it.group().isLeader() && !it.id().equals(old))
                                .map(Member::id)
                                .findFirst();
        await(() -> next.get().isPresent(), () -> "a leader after " + old);
        return next.get().orElseThrow();
    }

    /** Commits a command, whoever leads; it may be there twice when a leader was lost. */
    void commit(String command) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (tryCommit(leader(), command) != null) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not committed: " + command);
            }
        }
    }

    /** The failure, or null. */
    static @Nullable WaystationException tryCommit(Member leader, String command) {
        CompletableFuture<@Nullable WaystationException> end = new CompletableFuture<>();
        leader.group()
                .propose(
                        ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8)),
                        (index, failure) -> end.complete(failure));
        try {
            return end.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException failed) {
            throw new AssertionError(failed);
        }
    }

    static void await(BooleanSupplier condition, Supplier<String> what) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("in vain: " + what.get());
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
