package io.waystation.replication.masterslave;

import io.waystation.internal.replication.RecoveryAlarms;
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
import io.waystation.spi.replication.ReplicaContext;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** The slave role, which follows one master in one term. Confined to the group's executor. */
final class SlaveRole implements Role {
    /** The time without a message from the master after which the slave starts a new session. */
    private static final long SESSION_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * Replaces {@link #SESSION_TIMEOUT_NS} once the master streams its log. A master is silent
     * during each fsync. If that ended the session, the slaves of a master with a slow disk would
     * miss its frames, and none could take over.
     */
    private static final long STREAM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ReplicaContext context;
    private final LocalLog log;
    private final NodeId master;
    private final Term term;
    private final long registration;
    private final AckMode ackMode;
    private final List<LogFrame> received = new ArrayList<>();

    private State state = State.MATCHING;
    private long session;
    private long lastReceivedNs;
    private long timeoutNs;
    private long committedByMaster;
    private boolean isFlushQueued;

    /**
     * The first commit index that the master reported in this session. Once the local log is
     * durable up to that index, it is known not to be an outdated copy.
     */
    private long indexToVerify = UNKNOWN;

    private enum State {
        /** The slave is searching for the last frame that both logs share. */
        MATCHING,
        /** The slave's log is a prefix of the master's, and it receives new frames. */
        FOLLOWING,
        /** The slave cannot follow with its current data and must be rebuilt. */
        NEEDS_REBUILD,
        /** The replica has left this slave role. */
        ENDED
    }

    /**
     * Creates the slave role.
     *
     * @param registration this replica's registration with the controller, which changes when the
     *     replica restarts
     * @param ackMode the acknowledgement mode that this node would use as master; it can differ
     *     from the current master's, because each node has its own settings
     */
    SlaveRole(
            ReplicaContext context,
            LocalLog log,
            NodeId master,
            Term term,
            long registration,
            AckMode ackMode) {
        this.context = context;
        this.log = log;
        this.master = master;
        this.term = term;
        this.registration = registration;
        this.ackMode = ackMode;
    }

    /** Returns whether the other role has the same master, term and registration. */
    boolean isEquivalentTo(SlaveRole other) {
        return master.equals(other.master)
                && term.equals(other.term)
                && registration == other.registration;
    }

    @Override
    public void start() {
        context.listener().onSlave(term, master);
        startSession();
    }

    @Override
    public void receive(NodeId from, Message message) {
        if (!from.equals(master) || !message.term().equals(term)) {
            return;
        }
        if (message instanceof Invite) {
            if (state == State.MATCHING) {
                startSession();
            }
        } else if (message.session() == session) {
            lastReceivedNs = nowNs();
            switch (message) {
                case Probe probe when state == State.MATCHING -> onProbe(probe);
                case Offer offer when state == State.MATCHING -> onOffer(offer);
                case Append append when state == State.FOLLOWING -> onAppend(append);
                case Rebuild rebuild -> context.listener().onRebuild(master);
                default -> {}
            }
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        if (peer.equals(master)) {
            startSession();
        }
    }

    @Override
    public void onDurable() {
        if (state == State.FOLLOWING) {
            acknowledge();
            commit();
        }
    }

    @Override
    public void tick() {
        if (nowNs() - lastReceivedNs > timeoutNs) {
            startSession();
        } else {
            flush();
        }
    }

    @Override
    public boolean isIdle() {
        return state == State.FOLLOWING && timeoutNs == STREAM_TIMEOUT_NS && received.isEmpty();
    }

    @Override
    public void leave() {
        state = State.ENDED;
    }

    /**
     * Starts a new session. Frames that were received but not written are discarded, and the master
     * sends them again.
     */
    private void startSession() {
        if (state == State.NEEDS_REBUILD) {
            lastReceivedNs = nowNs();
            context.listener().onRebuild(master);
            return;
        }
        state = State.MATCHING;
        received.clear();
        timeoutNs = SESSION_TIMEOUT_NS;
        indexToVerify = UNKNOWN;
        session = context.environment().random().nextLong();
        lastReceivedNs = nowNs();
        sendHello(log.lastIndex());
    }

    private void sendHello(long index) {
        Term indexTerm = log.termAt(index);
        if (indexTerm != null) {
            send(new Hello(term, session, registration, index, indexTerm));
        } else if (quarantineAfter(Math.max(index, log.bounds().firstIndex() - 1), false)) {
            requestRebuild(index);
        }
    }

    /**
     * Accepts a hand-over offer if this log has all of the master's records and more, and otherwise
     * treats it as a probe. The checksum proves that the records are identical, which equal terms
     * do not.
     */
    private void onOffer(Offer offer) {
        Probe probe = offer.probe();
        long through = offer.isStarted() ? log.appliedIndex() : log.lastIndex();
        if (probe.indexTerm().equals(log.termAt(probe.index()))
                && log.durableIndex() >= probe.index()
                && log.crcOfRecordEndingAt(offer.position(), probe.index())
                        .equals(OptionalInt.of(offer.crc()))
                && log.hasRecord(probe.index(), through)) {
            send(new Accept(term, session));
        } else {
            onProbe(probe);
        }
    }

    private void onProbe(Probe probe) {
        if (probe.indexTerm().equals(log.termAt(probe.index()))) {
            follow(probe);
        } else {
            sendHello(log.lastIndexUpTo(probe.index(), probe.indexTerm()));
        }
    }

    private void follow(Probe probe) {
        long index = probe.index();
        if (log.lastIndex() > index) {
            if (!quarantineAfter(index, isTailUnacknowledged(probe))) {
                return;
            }
            if (log.appliedIndex() > index) {
                requestRebuild(index);
                return;
            }
            log.truncateAfter(index);
        }
        state = State.FOLLOWING;
        send(new Follow(term, session, index, log.durableIndex()));
    }

    /**
     * Returns whether it is certain that no producer received an acknowledgement for this slave's
     * frames after the probed index.
     */
    private boolean isTailUnacknowledged(Probe probe) {
        Term last = log.bounds().lastTerm();
        return probe.isLossless()
                && ackMode == AckMode.ALL_IN_SYNC
                && log.appliedIndex() <= probe.index()
                && last.next().equals(term)
                && last.equals(log.termAt(probe.index() + 1));
    }

    /**
     * Copies the frames after an index to the quarantine. Returns false if the quarantine is full,
     * in which case the next replication session retries.
     */
    private boolean quarantineAfter(long index, boolean isUnacknowledged) {
        try {
            if (isUnacknowledged) {
                context.ports().quarantine().keepUnacknowledged(term, log.framesAfter(index));
            } else {
                context.ports().quarantine().keep(term, log.framesAfter(index));
            }
            return true;
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Requests a rebuild, because frames that were committed on this replica conflict with the
     * master's log and cannot be truncated.
     */
    private void requestRebuild(long index) {
        if (!isFromEarlierGeneration() && log.hasRecord(index, log.appliedIndex())) {
            context.listener().alarms().raise(RecoveryAlarms.ahead(context.node(), master));
        }
        state = State.NEEDS_REBUILD;
        context.listener().onRebuild(master);
    }

    /**
     * Returns whether an unclean election may have discarded frames that were committed on this
     * replica.
     */
    private boolean isFromEarlierGeneration() {
        return log.bounds().lastTerm().generation() < term.generation();
    }

    private void onAppend(Append append) {
        if (append.previousIndex() != log.lastIndex() + received.size()) {
            startSession();
            return;
        }
        timeoutNs = STREAM_TIMEOUT_NS;
        committedByMaster = Math.max(committedByMaster, append.committedIndex());
        if (indexToVerify == UNKNOWN && append.committedIndex() > 0) {
            indexToVerify = append.committedIndex();
        }
        received.addAll(append.frames());
        if (append.frames().isEmpty()) {
            acknowledge();
            commit();
        } else if (!isFlushQueued) {
            // Frames that arrive before the queued flush runs are written in the same batch.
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
            log.fsync();
        } catch (WaystationException e) {
            if (e.category() == Category.FATAL) {
                throw e;
            }
            // The disk is full, or a frame was corrupted in transit. A new session makes the master
            // send the frames again.
            startSession();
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
