package io.waystation.raft;

import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.StateChanges;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Members that share a log: each applies to a real store what it is told is committed. */
final class LogMembers implements AutoCloseable {
    private static final StateChanges NOTHING = new StateChanges();

    private final Path folder;
    private final RaftTimes times;
    private final MemoryNetwork network = new MemoryNetwork();
    private final List<NodeId> voters = Stream.of("n1", "n2", "n3").map(NodeId::new).toList();
    private final Map<NodeId, LogMember> open = new TreeMap<>();
    private final Queue<WaystationException> failures = new ConcurrentLinkedQueue<>();

    LogMembers(Path folder) {
        this(folder, RaftTimes.DEFAULT);
    }

    LogMembers(Path folder, RaftTimes times) {
        this(folder, times, 3);
    }

    private LogMembers(Path folder, RaftTimes times, int there) {
        this.folder = folder;
        this.times = times;
        voters.forEach(network::transport);
        voters.stream().limit(there).forEach(this::open);
    }

    /** Of three, of which the others are not there yet. */
    static LogMembers withOne(Path folder) {
        return new LogMembers(folder, RaftTimes.DEFAULT, 1);
    }

    MemoryNetwork network() {
        return network;
    }

    void open(NodeId id) {
        open(id, times);
    }

    void open(NodeId id, RaftTimes itsTimes) {
        open.put(id, new LogMember(new RaftMember(id, 0), itsTimes));
    }

    /** One that was not there when the group began. */
    void join(RaftMember member) {
        open.put(member.node(), new LogMember(member, times));
    }

    /** What has stopped members. */
    List<WaystationException> failures() {
        return List.copyOf(failures);
    }

    /** Has whoever leads change the members, until they are as wanted. */
    RaftMembers change(UnaryOperator<RaftMembers> step, Predicate<RaftMembers> isWanted) {
        AtomicReference<@Nullable RaftMembers> last = new AtomicReference<>();
        await(
                () -> {
                    LogMember leader = leader();
                    RaftMembers now = leader.members();
                    last.set(now);
                    if (now != null && !isWanted.test(now)) {
                        leader.change(step.apply(now));
                    }
                    return now != null && isWanted.test(now);
                });
        return Objects.requireNonNull(last.get());
    }

    void close(NodeId id) {
        LogMember member = open.remove(id);
        if (member != null) {
            member.close();
        }
    }

    LogMember get(NodeId id) {
        return Objects.requireNonNull(open.get(id));
    }

    List<LogMember> all() {
        return new ArrayList<>(open.values());
    }

    LogMember leader() {
        await(() -> all().stream().anyMatch(it -> it.term() > 0));
        return all().stream().filter(it -> it.term() > 0).findFirst().orElseGet(this::leader);
    }

    /** Returns when some leader has applied it. */
    void write(String text) {
        await(() -> tryWrite(leader(), text));
    }

    private static boolean tryWrite(LogMember leader, String text) {
        long term = leader.term();
        try {
            leader.propose(text, term);
        } catch (WaystationException notTaken) {
            return false;
        }
        await(() -> leader.seen().contains(text) || leader.term() != term);
        return leader.seen().contains(text);
    }

    static void await(BooleanSupplier condition) {
        Members.await(condition, () -> "what the test waits for");
    }

    @Override
    public void close() {
        List.copyOf(open.keySet()).forEach(this::close);
        network.close();
    }

    /** A member that is held up where it must not be. */
    static final class Held {
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile boolean isWanted;
        private volatile boolean isHeld;

        private void pass() {
            if (isWanted) {
                isHeld = true;
                try {
                    released.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        }

        boolean isHeld() {
            return isHeld;
        }

        void release() {
            isWanted = false;
            released.countDown();
        }
    }

    /** One member, with what it has applied in this life, and what it kept of those before. */
    final class LogMember implements RaftLogListener, AutoCloseable {
        private final NodeId id;
        private final GroupStore store;
        private final RaftLog raft;
        private final List<String> seen = new ArrayList<>();
        private final BatchBuilder builder = new BatchBuilder(4096);
        private final Held held = new Held();
        private final AtomicInteger resumptions = new AtomicInteger();
        private final AtomicInteger stops = new AtomicInteger();
        private volatile boolean isUpToDate = true;
        private volatile boolean hasFollowed;
        private volatile boolean isBehind;
        private volatile long term;
        private long lastTerm;

        LogMember(RaftMember self, RaftTimes itsTimes) {
            this.id = self.node();
            this.store = SmallStores.open(folder.resolve(id.value()));
            long first = store.log().bounds().firstIndex();
            for (long index = first; index <= store.appliedIndex(); index++) {
                see(index);
            }
            this.raft =
                    new SofaRaftGroups(network.transport(id), SmallStores.PROVIDER)
                            .open(
                                    new RaftLogOptions(
                                            Members.groupName(folder),
                                            self,
                                            voters,
                                            Term.NONE,
                                            0,
                                            store.log(),
                                            itsTimes),
                                    this);
        }

        NodeId id() {
            return id;
        }

        GroupStore store() {
            return store;
        }

        long term() {
            return term;
        }

        synchronized List<String> seen() {
            return List.copyOf(seen);
        }

        boolean hasAppendedBehind(long index) {
            return store.log().bounds().lastIndex() > index;
        }

        boolean keeps(long index) {
            return store.log().bounds().firstIndex() <= index;
        }

        /** Lets go of all that it has applied; the store does so part by part. */
        synchronized void trim() {
            store.trim(store.log().bounds().endPosition());
        }

        void propose(String text) {
            propose(text, term);
        }

        void propose(String text, long inTerm) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            synchronized (builder) {
                builder.begin(store.log().bounds().endPosition(), 0);
                builder.beginEntry(EntryKind.COMMAND, 1, bytes.length).put(bytes);
                builder.endEntry();
                raft.propose(inTerm, builder.finish());
            }
        }

        /** It appends no more, though it lives, from the next commit that it is told of. */
        Held hold() {
            held.isWanted = true;
            return held;
        }

        boolean handOver(@Nullable NodeId to) {
            return raft.handOver(to);
        }

        @Nullable RaftMembers members() {
            return raft.members();
        }

        Set<NodeId> holdingAll() {
            return raft.holding(store.log().bounds().lastIndex());
        }

        void change(RaftMembers members) {
            raft.change(members);
        }

        /** How often it went on to lead in a term. */
        int resumptions() {
            return resumptions.get();
        }

        /** How often it ceased to. */
        int stops() {
            return stops.get();
        }

        @Override
        public void committed(long index) {
            held.pass();
            apply(index);
        }

        private synchronized void apply(long index) {
            while (store.appliedIndex() < index) {
                long next = store.appliedIndex() + 1;
                store.apply(next, see(next), NOTHING);
            }
        }

        private synchronized @Nullable BatchRecord see(long index) {
            LogFrame frame = store.log().read(index);
            if (frame == null) {
                throw new IllegalStateException("frame " + index + " is not in the log");
            }
            if (frame.kind() != FrameKind.RECORD) {
                return null;
            }
            BatchRecord record = BatchRecord.of(frame.payload());
            BatchRecord.Entries entries = record.entries();
            while (entries.next()) {
                seen.add(StandardCharsets.UTF_8.decode(entries.body()).toString());
            }
            return record;
        }

        @Override
        public void leaderStarted(long newTerm) {
            if (newTerm == lastTerm) {
                resumptions.incrementAndGet();
            }
            lastTerm = newTerm;
            term = newTerm;
        }

        @Override
        public void leaderStopped() {
            term = 0;
            stops.incrementAndGet();
        }

        /** Whether it has taken up what it was told. */
        void setUpToDate(boolean is) {
            isUpToDate = is;
        }

        @Override
        public boolean isUpToDate() {
            return isUpToDate;
        }

        boolean hasFollowed() {
            return hasFollowed;
        }

        @Override
        public void following(NodeId leader, long newTerm) {
            hasFollowed = true;
            term = 0;
        }

        @Override
        public void behind(NodeId leader) {
            isBehind = true;
        }

        /** Whether it was told that no leader has what it lacks. */
        boolean isBehind() {
            return isBehind;
        }

        @Override
        public void cutting(long lastIndexKept) {
            throw new AssertionError("a log of nobody else");
        }

        @Override
        public void failed(WaystationException cause) {
            failures.add(cause);
        }

        @Override
        public void close() {
            held.release();
            raft.close();
            store.close();
        }
    }
}
