package io.waystation.raft;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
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

/**
 * An in-process group of {@link RaftLog} members. Each applies the committed frames to a real
 * store.
 */
final class RaftLogCluster implements AutoCloseable {
    private static final StateChanges NO_CHANGES = new StateChanges();

    private final Path directory;
    private final RaftTimes times;
    private final MemoryNetwork network = new MemoryNetwork();
    private final List<NodeId> voters = Stream.of("n1", "n2", "n3").map(NodeId::new).toList();
    private final Map<NodeId, LogMember> open = new TreeMap<>();
    private final Queue<WaystationException> failures = new ConcurrentLinkedQueue<>();

    RaftLogCluster(Path directory) {
        this(directory, RaftTimes.DEFAULT);
    }

    RaftLogCluster(Path directory, RaftTimes times) {
        this(directory, times, 3);
    }

    private RaftLogCluster(Path directory, RaftTimes times, int startedCount) {
        this.directory = directory;
        this.times = times;
        voters.forEach(network::transport);
        voters.stream().limit(startedCount).forEach(this::open);
    }

    /** Creates a group of three voters and starts only the first. */
    static RaftLogCluster withOne(Path directory) {
        return new RaftLogCluster(directory, RaftTimes.DEFAULT, 1);
    }

    MemoryNetwork network() {
        return network;
    }

    void open(NodeId id) {
        open(id, times);
    }

    void open(NodeId id, RaftTimes memberTimes) {
        open.put(id, new LogMember(new RaftMember(id, 0), memberTimes));
    }

    /** Starts a member that is not one of the group's founders. */
    void join(RaftMember member) {
        open.put(member.node(), new LogMember(member, times));
    }

    /** Returns the fatal errors that have stopped members. */
    List<WaystationException> failures() {
        return List.copyOf(failures);
    }

    /**
     * Applies a membership change on the current leader repeatedly, until the membership satisfies
     * the predicate.
     */
    RaftMembers change(UnaryOperator<RaftMembers> step, Predicate<RaftMembers> isDesired) {
        AtomicReference<@Nullable RaftMembers> last = new AtomicReference<>();
        await(() -> {
            LogMember leader = leader();
            RaftMembers now = leader.members();
            last.set(now);
            if (now != null && !isDesired.test(now)) {
                leader.change(step.apply(now));
            }
            return now != null && isDesired.test(now);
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

    /** Writes a record, retrying until a leader has applied it. */
    void write(String text) {
        await(() -> tryWrite(leader(), text));
    }

    private static boolean tryWrite(LogMember leader, String text) {
        long term = leader.term();
        try {
            leader.propose(text, term);
        } catch (WaystationException rejected) {
            return false;
        }
        await(() -> leader.applied().contains(text) || leader.term() != term);
        return leader.applied().contains(text);
    }

    static void await(BooleanSupplier condition) {
        RaftGroupCluster.await(condition, () -> "the test's condition");
    }

    @Override
    public void close() {
        List.copyOf(open.keySet()).forEach(this::close);
        network.close();
    }

    /** A gate that blocks one of a member's threads, to simulate a stall. */
    static final class Stall {
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile boolean isArmed;
        private volatile boolean isStalled;

        private void pass() {
            if (isArmed) {
                isStalled = true;
                try {
                    released.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        }

        boolean isStalled() {
            return isStalled;
        }

        void release() {
            isArmed = false;
            released.countDown();
        }
    }

    /**
     * A member of the test group. It records the text of each record that it has applied, including
     * the records already in its store at startup.
     */
    final class LogMember implements RaftLogListener, AutoCloseable {
        private final NodeId id;
        private final GroupStore store;
        private final RaftLog raft;
        private final List<String> applied = new ArrayList<>();
        private final BatchBuilder builder = new BatchBuilder(4096);
        private final Stall stall = new Stall();
        private final Stall voteStall = new Stall();
        private final AtomicInteger resumptions = new AtomicInteger();
        private final AtomicInteger stops = new AtomicInteger();
        private volatile boolean isUpToDate = true;
        private volatile boolean hasFollowed;
        private volatile boolean needsRebuild;
        private volatile long term;
        private long lastTerm;

        LogMember(RaftMember self, RaftTimes memberTimes) {
            this.id = self.node();
            this.store = SmallStores.open(directory.resolve(id.value()));
            long first = store.log().bounds().firstIndex();
            for (long index = first; index <= store.appliedIndex(); index++) {
                readAndRecord(index);
            }
            this.raft =
                    new SofaRaftGroups(network.transport(id), SmallStores.PROVIDER)
                            .open(
                                    new RaftLogOptions(
                                            RaftGroupCluster.groupName(directory),
                                            self,
                                            voters,
                                            Term.NONE,
                                            0,
                                            withVoteStall(store.log()),
                                            memberTimes),
                                    this);
        }

        private MessageLog withVoteStall(MessageLog log) {
            LogMeta meta =
                    new LogMeta() {
                        @Override
                        public byte @Nullable [] get(String name) {
                            return log.meta().get(name);
                        }

                        @Override
                        public void put(String name, byte[] value) {
                            voteStall.pass();
                            log.meta().put(name, value);
                        }
                    };
            InvocationHandler handler =
                    (_, method, arguments) -> {
                        try {
                            return method.getName().equals("meta")
                                    ? meta
                                    : method.invoke(log, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    };
            return (MessageLog)
                    Proxy.newProxyInstance(
                            MessageLog.class.getClassLoader(),
                            new Class<?>[] {MessageLog.class},
                            handler);
        }

        /** Stalls this member when it next stores its term or vote, as a slow disk does. */
        Stall stallVote() {
            voteStall.isArmed = true;
            return voteStall;
        }

        RaftLog raft() {
            return raft;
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

        synchronized List<String> applied() {
            return List.copyOf(applied);
        }

        boolean hasAppendedAfter(long index) {
            return store.log().bounds().lastIndex() > index;
        }

        boolean keeps(long index) {
            return store.log().bounds().firstIndex() <= index;
        }

        /**
         * Trims everything that this member has applied. The store deletes only complete segments.
         */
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

        /**
         * Stalls this member at its next commit callback, so that it stays connected but appends
         * nothing.
         */
        Stall stall() {
            stall.isArmed = true;
            return stall;
        }

        boolean handOver(@Nullable NodeId to) {
            return raft.handOver(to);
        }

        @Nullable RaftMembers members() {
            return raft.members();
        }

        Set<NodeId> caughtUpVoters() {
            return raft.replicatedTo(store.log().bounds().lastIndex());
        }

        void change(RaftMembers members) {
            raft.changeMembers(members);
        }

        /** Returns how often this member resumed leadership in the same term. */
        int resumptions() {
            return resumptions.get();
        }

        /** Returns how often this member stopped being the leader. */
        int stops() {
            return stops.get();
        }

        @Override
        public void committed(long index) {
            stall.pass();
            apply(index);
        }

        private synchronized void apply(long index) {
            while (store.appliedIndex() < index) {
                long next = store.appliedIndex() + 1;
                store.apply(next, readAndRecord(next), NO_CHANGES);
            }
        }

        private synchronized @Nullable BatchRecord readAndRecord(long index) {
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
                applied.add(StandardCharsets.UTF_8.decode(entries.body()).toString());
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

        /** Sets the result of {@link #isUpToDate()}. */
        void setUpToDate(boolean value) {
            isUpToDate = value;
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
        public void rebuildRequired(NodeId leader) {
            needsRebuild = true;
        }

        /** Returns whether this member was notified that it must be rebuilt. */
        boolean needsRebuild() {
            return needsRebuild;
        }

        @Override
        public void beforeTruncate(long lastIndexKept) {
            throw new AssertionError("unexpected truncation: this log has no inherited frames");
        }

        @Override
        public void failed(WaystationException cause) {
            failures.add(cause);
        }

        @Override
        public void close() {
            stall.release();
            raft.close();
            store.close();
        }
    }
}
