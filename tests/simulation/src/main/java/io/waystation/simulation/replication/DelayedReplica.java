package io.waystation.simulation.replication;

import io.waystation.simulation.env.EventLoop;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The replica that {@link DelayedStrategy} creates each time its node starts. It counts its role
 * changes, so that it can recognize and ignore late callbacks from an earlier role, such as fsync
 * completions and timers.
 */
final class DelayedReplica implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedReplica.class);
    private static final int COMMIT_DELAY_MAX_NS = 8_000_000;
    private static final int MASTERSHIP_MAX_NS = 150_000_000;
    private static final int VACANCY_MAX_NS = 16_000_000;
    private static final int LATE_NOTIFICATION_ONE_IN = 4;
    private static final int LATE_MAX_NS = 30_000_000;
    private static final int CONFIGURATION_FRAME_ONE_IN = 30;
    private static final byte[] CONFIGURATION_PAYLOAD = {1, 2, 3};
    private static final int OTHER_MASTER_RECORDS_MAX = 3;

    private final ReplicaContext context;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final CommittedLog committed;
    private final OtherMaster otherMaster;
    private final DelayedStrategy.FaultRates faultRates;
    private final Runnable whenRefused;
    private final MessageLog log;

    private State state = State.NEW;
    private Term term = Term.NONE;
    private int roleChanges;
    private long durableIndex;
    private long notifiedAtNs = -1;

    private enum State {
        NEW,
        SLAVE,
        ELECTED,
        MASTER,
        CLOSED
    }

    DelayedReplica(
            ReplicaContext context,
            EventLoop loop,
            RandomGenerator random,
            CommittedLog committed,
            OtherMaster otherMaster,
            DelayedStrategy.FaultRates faultRates,
            Runnable whenRefused) {
        this.context = context;
        this.loop = loop;
        this.random = random;
        this.committed = committed;
        this.otherMaster = otherMaster;
        this.faultRates = faultRates;
        this.whenRefused = whenRefused;
        this.log = context.log();
    }

    @Override
    public void start() {
        durableIndex = log.bounds().lastIndex();
        becomeSlave();
    }

    @Override
    public void propose(Term proposedIn, BatchRecord record) {
        try {
            accept(proposedIn, record);
        } catch (WaystationException e) {
            whenRefused.run();
            throw e;
        }
    }

    private void accept(Term proposedIn, BatchRecord record) {
        if (state != State.MASTER || !proposedIn.equals(term)) {
            throw new WaystationException(Category.RETRY, "Not master in term " + proposedIn);
        }
        if (random.nextInt(faultRates.proposalRefusedOneIn()) == 0) {
            throw new WaystationException(Category.RETRY, "Not now");
        }
        LogFrame frame = frame(FrameKind.RECORD, record.bytes());
        if (random.nextInt(CONFIGURATION_FRAME_ONE_IN) == 0) {
            ByteBuffer payload = ByteBuffer.wrap(CONFIGURATION_PAYLOAD);
            append(
                    List.of(
                            frame,
                            new LogFrame(
                                    frame.index() + 1, term, FrameKind.CONFIGURATION, payload)));
        } else {
            append(List.of(frame));
        }
    }

    @Override
    public void receive(NodeId from, ByteBuffer message) {
        throw new IllegalStateException("a message from " + from + ", but the group has no peers");
    }

    @Override
    public void close() {
        state = State.CLOSED;
    }

    private LogFrame frame(FrameKind kind, ByteBuffer payload) {
        return new LogFrame(log.bounds().lastIndex() + 1, term, kind, payload);
    }

    private void append(List<LogFrame> frames) {
        long index = frames.getLast().index();
        int change = roleChanges;
        log.append(frames, () -> onDurable(index, change));
    }

    private void onDurable(long index, int change) {
        if (change != roleChanges || state == State.CLOSED) {
            return;
        }
        durableIndex = Math.max(durableIndex, index);
        switch (state) {
            case ELECTED -> becomeMaster();
            case MASTER -> commitSoon(index, change);
            case NEW, SLAVE, CLOSED -> {}
        }
    }

    /**
     * Delivers a notification to the group's engine. Notifications keep their order but are
     * occasionally delayed, so that several arrive together.
     */
    private void notifyEngine(Runnable notification) {
        long delayNs =
                random.nextInt(LATE_NOTIFICATION_ONE_IN) == 0 ? random.nextInt(LATE_MAX_NS) : 0;
        boolean isDeferred = notifiedAtNs >= loop.nowNs() || delayNs > 0;
        notifiedAtNs = Math.max(notifiedAtNs, loop.nowNs() + delayNs);
        if (isDeferred) {
            loop.after(notifiedAtNs - loop.nowNs(), () -> notifyEngineNow(notification));
        } else {
            notifyEngineNow(notification);
        }
    }

    private void notifyEngineNow(Runnable notification) {
        if (state != State.CLOSED) {
            notification.run();
        }
    }

    private void commitSoon(long index, int change) {
        loop.after(
                random.nextInt(COMMIT_DELAY_MAX_NS),
                () -> {
                    if (change == roleChanges && state == State.MASTER) {
                        commit(index);
                    }
                });
    }

    private void commit(long index) {
        if (index > committed.lastIndex()) {
            committed.commit(log, index);
            notifyEngine(() -> context.listener().onCommitted(index));
        }
    }

    /**
     * Becomes a slave. The uncommitted tail may later be truncated, or committed by another master.
     */
    private void becomeSlave() {
        state = State.SLAVE;
        roleChanges++;
        Term last = term;
        long index = committed.lastIndex();
        notifyEngine(() -> context.listener().onSlave(last, null));
        notifyEngine(() -> context.listener().onCommitted(index));
        int half = VACANCY_MAX_NS / 2;
        later(random.nextInt(half), State.SLAVE, this::simulateOtherMaster);
        later(half + random.nextInt(half), State.SLAVE, this::winElection);
    }

    /**
     * Simulates a period in which another node is master. One of three outcomes is chosen at
     * random: nothing happens, some of this replica's uncommitted frames are committed, or this
     * replica receives the other master's records.
     */
    private void simulateOtherMaster() {
        switch (random.nextInt(4)) {
            case 0 -> {}
            case 1 -> {
                long uncommitted = durableIndex - committed.lastIndex();
                if (uncommitted > 0) {
                    commit(committed.lastIndex() + random.nextLong(uncommitted + 1));
                }
            }
            default -> followOtherMaster();
        }
    }

    /**
     * Makes this replica the slave of a simulated master, whose frames replace this replica's
     * uncommitted frames. Committing one of that master's frames also commits all earlier frames.
     */
    private void followOtherMaster() {
        truncateTail();
        term = committed.nextTerm();
        follow(
                frame(FrameKind.NO_OP, ByteBuffer.allocate(0)),
                random.nextInt(OTHER_MASTER_RECORDS_MAX + 1));
    }

    private void follow(LogFrame frame, int more) {
        int change = roleChanges;
        try {
            log.append(List.of(frame), () -> followed(frame.index(), change, more));
        } catch (WaystationException e) {
            LOG.debug("Does not follow: {}", e.getMessage());
        }
    }

    private void followed(long index, int change, int more) {
        if (change != roleChanges || state != State.SLAVE) {
            return;
        }
        durableIndex = Math.max(durableIndex, index);
        commit(index);
        if (more > 0) {
            BatchRecord record = otherMaster.write(log.bounds().endPosition());
            if (record != null) {
                follow(frame(FrameKind.RECORD, record.bytes()), more - 1);
            }
        }
    }

    private void truncateTail() {
        long uncommitted = log.bounds().lastIndex() - committed.lastIndex();
        if (uncommitted > 0 && random.nextInt(3) > 0) {
            long kept = random.nextBoolean() ? 0 : random.nextLong(uncommitted + 1);
            log.truncateSuffix(committed.lastIndex() + kept);
            durableIndex = Math.min(durableIndex, log.bounds().lastIndex());
        }
    }

    /**
     * Simulates winning an election, and appends a no-op frame in the new term. Committing that
     * frame also commits all earlier frames.
     */
    private void winElection() {
        truncateTail();
        state = State.ELECTED;
        roleChanges++;
        term = committed.nextTerm();
        try {
            append(List.of(frame(FrameKind.NO_OP, ByteBuffer.allocate(0))));
        } catch (WaystationException e) {
            LOG.debug("Not elected: {}", e.getMessage());
            becomeSlave();
        }
    }

    private void becomeMaster() {
        state = State.MASTER;
        commit(log.bounds().lastIndex());
        Term electedTerm = term;
        notifyEngine(() -> context.listener().onMaster(electedTerm));
        if (faultRates.losesMastership()) {
            later(random.nextInt(MASTERSHIP_MAX_NS), State.MASTER, this::becomeSlave);
        }
    }

    /**
     * Schedules an action on the group's executor. The action is skipped if the role has changed by
     * then.
     */
    private void later(long delayNs, State expected, Runnable action) {
        int change = roleChanges;
        context.executor()
                .schedule(
                        delayNs,
                        () -> {
                            if (change == roleChanges && state == expected) {
                                action.run();
                            }
                        });
    }
}
