package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A {@code sync} or {@code async} replica, from the time it is opened until it is closed. The
 * controller's decisions make it a master or a slave, or neither while the group has no master.
 *
 * <p>All logic runs on the group's executor. Other threads store their events in atomic fields. A
 * periodic tick also checks those fields, so no event is lost when the executor's queue is full.
 */
final class MasterSlaveReplica implements Replica {

    private final ReplicaContext context;
    private final AckMode defaultAckMode;
    private final LocalLog log;
    private final Ticker ticker;
    private final LosslessElectionTracker succession;
    private final Set<NodeId> disconnectedNodes = new TreeSet<>();
    private final AtomicReference<@Nullable GroupDecision> pendingDecision =
            new AtomicReference<>();
    private final AtomicBoolean isDurablePending = new AtomicBoolean();
    private @Nullable GroupDecision decision;
    private @Nullable Role role;

    private boolean isClosed;

    MasterSlaveReplica(ReplicaContext context, AckMode defaultAckMode) {
        this.context = context;
        this.defaultAckMode = defaultAckMode;
        this.succession = new LosslessElectionTracker(context.node(), defaultAckMode);
        this.log =
                new LocalLog(
                        context.log(),
                        this::postDurable,
                        () -> context.ports().mastership().setVerified(true));
        this.ticker = new Ticker(context.executor(), this::tick, this::isIdle);
    }

    @Override
    public void start() {
        log.ensureInitialFsync();
        context.ports().mastership().setVerified(false);
        context.ports().mastership().join(LogEnd.of(log.bounds()), this::postDecision);
        ticker.start();
    }

    @Override
    public void propose(Term term, BatchRecord record) {
        try {
            master(term).propose(term, record);
        } finally {
            ticker.onEvent();
        }
    }

    @Override
    public void checkWritable(Term term) {
        master(term).checkWritable(term);
    }

    private MasterRole master(Term term) {
        if (!(role instanceof MasterRole master)) {
            throw new WaystationException(Category.RETRY, "Not master in term " + term);
        }
        return master;
    }

    @Override
    public void receive(NodeId from, ByteBuffer message) {
        disconnectedNodes.remove(from);
        run(() -> {
            // Before handling the message, apply any controller decision that arrived
            // earlier.
            processPendingEvents();
            if (role != null) {
                role.receive(from, Message.decode(message));
            }
        });
    }

    @Override
    public void disconnected(NodeId peer) {
        disconnectedNodes.add(peer);
        Role now = role;
        if (now != null) {
            run(() -> now.disconnected(peer));
        }
    }

    @Override
    public Map<NodeId, Long> followers() {
        return role instanceof MasterRole master ? master.followerIndexes() : Map.of();
    }

    @Override
    public void close() {
        isClosed = true;
        context.ports().mastership().leave();
        ticker.stop();
        if (role != null) {
            role.leave();
            role = null;
        }
    }

    private boolean isIdle() {
        return role != null && role.isIdle();
    }

    private void tick() {
        run(() -> {
            log.ensureInitialFsync();
            processPendingEvents();
            if (role != null) {
                role.tick();
            }
        });
    }

    private void postDurable() {
        if (isDurablePending.compareAndSet(false, true)) {
            context.executor().execute(() -> run(this::processPendingEvents));
        }
    }

    private void postDecision(GroupDecision latest) {
        pendingDecision.set(latest);
        context.executor().execute(() -> run(this::processPendingEvents));
    }

    private void processPendingEvents() {
        GroupDecision latest = pendingDecision.getAndSet(null);
        if (latest != null) {
            applyDecision(latest);
        }
        if (isDurablePending.getAndSet(false) && role != null) {
            role.onDurable();
        }
    }

    private void applyDecision(GroupDecision latest) {
        GroupDecision last = decision;
        if (last != null && last.version() >= latest.version()) {
            return;
        }
        decision = latest;
        succession.onDecision(latest, log.isVerified());
        if (latest.isMaster(context.node())) {
            if (role instanceof MasterRole master && master.term().equals(latest.term())) {
                master.applyDecision(latest);
            } else if (latest.term().compareTo(log.bounds().lastTerm()) < 0) {
                // The decision's term is older than the last term in this log, so the controller
                // must have restarted from an outdated disk. Act as neither master nor slave until
                // the controller holds another election.
                switchRole(null);
            } else {
                switchRole(
                        new MasterRole(
                                context,
                                log,
                                defaultAckMode,
                                latest,
                                disconnectedNodes,
                                succession.isLossless(latest.term())));
            }
        } else {
            follow(latest);
        }
    }

    private void follow(GroupDecision latest) {
        NodeId master = latest.master();
        if (master == null) {
            switchRole(null);
            return;
        }
        // Do not cache the registration, because it can change while this replica runs. The replica
        // may have to register again if the controller receives a delayed report from its previous
        // incarnation.
        long registration = latest.registration(context.node());
        SlaveRole next =
                new SlaveRole(
                        context,
                        log,
                        master,
                        latest.term(),
                        registration,
                        defaultAckMode.overriddenBy(latest));
        if (!(role instanceof SlaveRole slave && slave.isEquivalentTo(next))) {
            switchRole(next);
        }
    }

    private void switchRole(@Nullable Role next) {
        if (role != null) {
            role.leave();
        }
        role = next;
        if (next != null) {
            next.start();
        }
    }

    private void run(Runnable action) {
        if (isClosed) {
            return;
        }
        try {
            action.run();
        } catch (WaystationException e) {
            if (e.category() != Category.FATAL) {
                throw e;
            }
            close();
            context.listener().onFailure(e);
        } finally {
            ticker.onEvent();
        }
    }
}
