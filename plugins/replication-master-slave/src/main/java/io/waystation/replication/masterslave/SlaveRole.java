package io.waystation.replication.masterslave;

import io.waystation.replication.masterslave.Message.Accept;
import io.waystation.replication.masterslave.Message.Ack;
import io.waystation.replication.masterslave.Message.Append;
import io.waystation.replication.masterslave.Message.Follow;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Invite;
import io.waystation.replication.masterslave.Message.Offer;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.replication.masterslave.Message.Rebuild;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.RecoveryAlarms;
import io.waystation.spi.replication.ReplicaContext;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** Follows one master in one term. For the group's executor. */
final class SlaveRole implements Role {
    /** Without an answer for so long it begins anew. */
    private static final long SILENCE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ReplicaContext context;
    private final LocalLog log;
    private final NodeId master;
    private final Term term;
    private final long registration;
    private final Promise promise;
    private final List<LogFrame> received = new ArrayList<>();

    private State state = State.ASKING;
    private long session;
    private long heardNs;
    private long committedByMaster;
    private boolean isFlushQueued;

    /** The master's first commit index in this session; with it, this log is verified. */
    private long indexToVerify = UNKNOWN;

    private enum State {
        /** Looks for the point where the logs part. */
        ASKING,
        /** Has the master's log, up to its own end. */
        FOLLOWING,
        /** Cannot follow with the data that it has. */
        OVERRULED,
        /** Another role has taken over. */
        LEFT
    }

    /**
     * @param registration of this life with the controller
     * @param promise what this node would promise as master; nodes' own settings can differ
     */
    SlaveRole(
            ReplicaContext context,
            LocalLog log,
            NodeId master,
            Term term,
            long registration,
            Promise promise) {
        this.context = context;
        this.log = log;
        this.master = master;
        this.term = term;
        this.registration = registration;
        this.promise = promise;
    }

    /** Whether it follows the same master in the same term, in the same life. */
    boolean isLike(SlaveRole other) {
        return master.equals(other.master)
                && term.equals(other.term)
                && registration == other.registration;
    }

    @Override
    public void start() {
        context.listener().onSlave(term, master);
        begin();
    }

    @Override
    public void receive(NodeId from, Message message) {
        if (!from.equals(master) || !message.term().equals(term)) {
            return;
        }
        if (message instanceof Invite) {
            if (state == State.ASKING) {
                begin();
            }
        } else if (message.session() == session) {
            heardNs = nowNs();
            switch (message) {
                case Probe probe when state == State.ASKING -> compare(probe);
                case Offer offer when state == State.ASKING -> consider(offer);
                case Append append when state == State.FOLLOWING -> take(append);
                case Rebuild rebuild -> context.listener().onRebuild(master);
                default -> {}
            }
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        if (peer.equals(master)) {
            begin();
        }
    }

    @Override
    public void durable() {
        if (state == State.FOLLOWING) {
            acknowledge();
            commit();
        }
    }

    @Override
    public void tick() {
        if (nowNs() - heardNs > SILENCE_MAX_NS) {
            begin();
        } else {
            flush();
        }
    }

    @Override
    public void leave() {
        state = State.LEFT;
    }

    /** What is received and not written is forgotten: it will be sent again. */
    private void begin() {
        if (state == State.OVERRULED) {
            heardNs = nowNs();
            context.listener().onRebuild(master);
            return;
        }
        state = State.ASKING;
        received.clear();
        indexToVerify = UNKNOWN;
        session = context.environment().random().nextLong();
        heardNs = nowNs();
        greet(log.lastIndex());
    }

    private void greet(long index) {
        Term there = log.termAt(index);
        if (there != null) {
            send(new Hello(term, session, registration, index, there));
        } else if (keep(Math.max(index, log.bounds().firstIndex() - 1), false)) {
            giveUp(index);
        }
    }

    /** The checksum proves that the master's records are these, whatever the terms say. */
    private void consider(Offer offer) {
        Probe probe = offer.probe();
        long through = offer.isStarted() ? log.appliedIndex() : log.lastIndex();
        if (probe.indexTerm().equals(log.termAt(probe.index()))
                && log.durableIndex() >= probe.index()
                && log.crcOfRecordEndingAt(offer.position(), probe.index())
                        .equals(OptionalInt.of(offer.crc()))
                && log.hasRecord(probe.index(), through)) {
            send(new Accept(term, session));
        } else {
            compare(probe);
        }
    }

    private void compare(Probe probe) {
        if (probe.indexTerm().equals(log.termAt(probe.index()))) {
            follow(probe);
        } else {
            greet(log.lastIndexUpTo(probe.index(), probe.indexTerm()));
        }
    }

    private void follow(Probe probe) {
        long index = probe.index();
        if (log.lastIndex() > index) {
            if (!keep(index, isTailUnacknowledged(probe))) {
                return;
            }
            if (log.appliedIndex() > index) {
                giveUp(index);
                return;
            }
            log.cut(index);
        }
        state = State.FOLLOWING;
        send(new Follow(term, session, index, log.durableIndex()));
    }

    /** Whether the master's proof covers every frame after the probed one. */
    private boolean isTailUnacknowledged(Probe probe) {
        Term last = log.bounds().lastTerm();
        return probe.isLossless()
                && promise == Promise.ALL_IN_SYNC
                && log.appliedIndex() <= probe.index()
                && last.next().equals(term)
                && last.equals(log.termAt(probe.index() + 1));
    }

    /** Keeps what is behind an index; when there is no room, the next session tries again. */
    private boolean keep(long index, boolean isUnacknowledged) {
        try {
            if (isUnacknowledged) {
                context.ports().quarantine().keepUnacknowledged(term, log.behind(index));
            } else {
                context.ports().quarantine().keep(term, log.behind(index));
            }
            return true;
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            return false;
        }
    }

    /** What was committed here cannot be cut off: only other data can take its place. */
    private void giveUp(long index) {
        if (!isOverruled() && log.hasRecord(index, log.appliedIndex())) {
            context.listener().alarms().raise(RecoveryAlarms.ahead(context.node(), master));
        }
        state = State.OVERRULED;
        context.listener().onRebuild(master);
    }

    /** Whether an unclean election may have taken back what was committed here. */
    private boolean isOverruled() {
        return log.bounds().lastTerm().generation() < term.generation();
    }

    private void take(Append append) {
        if (append.previousIndex() != log.lastIndex() + received.size()) {
            begin();
            return;
        }
        committedByMaster = Math.max(committedByMaster, append.committedIndex());
        if (indexToVerify == UNKNOWN && append.committedIndex() > 0) {
            indexToVerify = append.committedIndex();
        }
        received.addAll(append.frames());
        if (append.frames().isEmpty()) {
            acknowledge();
            commit();
        } else if (!isFlushQueued) {
            // What comes until this has its turn is written with it.
            isFlushQueued = context.executor().execute(this::flushQueued);
        }
    }

    private void flushQueued() {
        isFlushQueued = false;
        flush();
    }

    private void flush() {
        if (state != State.FOLLOWING || received.isEmpty()) {
            return;
        }
        try {
            log.append(List.copyOf(received));
            received.clear();
            log.force();
        } catch (WaystationException e) {
            if (e.category() == Category.FATAL) {
                throw e;
            }
            // No room on the disk, or damaged on the way: it is sent again.
            begin();
        }
    }

    private void acknowledge() {
        send(new Ack(term, session, log.durableIndex()));
    }

    private void commit() {
        if (log.durableIndex() >= indexToVerify) {
            log.markVerified();
        }
        context.listener().onCommitted(Math.min(committedByMaster, log.durableIndex()));
    }

    private void send(Message message) {
        context.ports().transport().send(master, message.encode());
    }

    private long nowNs() {
        return context.environment().clock().monotonicNs();
    }
}
