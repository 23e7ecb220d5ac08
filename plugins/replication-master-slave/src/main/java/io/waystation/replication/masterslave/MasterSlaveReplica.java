package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor.Scheduled;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One life of a replica: what the controller decides makes it master or slave, or neither while
 * there is no master. Everything happens on the group's executor; what comes from other threads is
 * left where it is found there, also when the executor's queue is full.
 */
final class MasterSlaveReplica implements Replica {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ReplicaContext context;
    private final Promise promise;
    private final LocalLog log;
    private final Succession succession;
    private final Set<NodeId> gone = new TreeSet<>();
    private final AtomicReference<@Nullable GroupDecision> news = new AtomicReference<>();
    private final AtomicBoolean isDurableDue = new AtomicBoolean();
    private @Nullable GroupDecision decision;
    private @Nullable Role role;
    private @Nullable Scheduled nextTick;
    private boolean isClosed;

    MasterSlaveReplica(ReplicaContext context, Promise promise) {
        this.context = context;
        this.promise = promise;
        this.succession = new Succession(context.node(), promise);
        this.log =
                new LocalLog(
                        context.log(),
                        this::durableSomewhere,
                        () -> context.ports().mastership().setVerified(true));
    }

    @Override
    public void start() {
        log.askForDurability();
        context.ports().mastership().setVerified(false);
        context.ports().mastership().join(LogEnd.of(log.bounds()), this::decidedSomewhere);
        nextTick = context.executor().schedule(TICK_NS, this::tick);
    }

    @Override
    public void propose(Term term, BatchRecord record) {
        master(term).propose(term, record);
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
        gone.remove(from);
        run(
                () -> {
                    // What was decided before it came goes before it.
                    takeNews();
                    if (role != null) {
                        role.receive(from, Message.decode(message));
                    }
                });
    }

    @Override
    public void disconnected(NodeId peer) {
        gone.add(peer);
        Role now = role;
        if (now != null) {
            run(() -> now.disconnected(peer));
        }
    }

    @Override
    public Map<NodeId, Long> followers() {
        return role instanceof MasterRole master ? master.following() : Map.of();
    }

    @Override
    public void close() {
        isClosed = true;
        context.ports().mastership().leave();
        if (nextTick != null) {
            nextTick.cancel();
        }
        if (role != null) {
            role.leave();
            role = null;
        }
    }

    private void tick() {
        nextTick = context.executor().schedule(TICK_NS, this::tick);
        run(
                () -> {
                    log.askForDurability();
                    takeNews();
                    if (role != null) {
                        role.tick();
                    }
                });
    }

    private void durableSomewhere() {
        if (isDurableDue.compareAndSet(false, true)) {
            context.executor().execute(() -> run(this::takeNews));
        }
    }

    private void decidedSomewhere(GroupDecision latest) {
        news.set(latest);
        context.executor().execute(() -> run(this::takeNews));
    }

    private void takeNews() {
        GroupDecision latest = news.getAndSet(null);
        if (latest != null) {
            decided(latest);
        }
        if (isDurableDue.getAndSet(false) && role != null) {
            role.durable();
        }
    }

    private void decided(GroupDecision latest) {
        GroupDecision last = decision;
        if (last != null && last.version() >= latest.version()) {
            return;
        }
        decision = latest;
        succession.decided(latest, log.isVerified());
        if (latest.isMaster(context.node())) {
            if (role instanceof MasterRole master && master.term().equals(latest.term())) {
                master.decided(latest);
            } else if (latest.term().compareTo(log.bounds().lastTerm()) < 0) {
                // The controller has returned with an older disk, and will elect again.
                enter(null);
            } else {
                enter(
                        new MasterRole(
                                context,
                                log,
                                promise,
                                latest,
                                gone,
                                succession.isLossless(latest.term())));
            }
        } else {
            follow(latest);
        }
    }

    private void follow(GroupDecision latest) {
        NodeId master = latest.master();
        if (master == null) {
            enter(null);
            return;
        }
        // A late report of an earlier life may have made this one report again.
        long registration = latest.registration(context.node());
        SlaveRole next =
                new SlaveRole(
                        context,
                        log,
                        master,
                        latest.term(),
                        registration,
                        promise.unlessNamed(latest));
        if (!(role instanceof SlaveRole slave && slave.isLike(next))) {
            enter(next);
        }
    }

    private void enter(@Nullable Role next) {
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
        }
    }
}
