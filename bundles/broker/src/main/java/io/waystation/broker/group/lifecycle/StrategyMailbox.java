package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicaListener;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes a strategy's events from any thread to the group's executor.
 *
 * <p>Consecutive commit notifications are coalesced, but their order relative to other events is
 * preserved. The order matters after a change of master: a later commit may cover the new master's
 * records at positions where this node had written its own.
 *
 * <p>No event is lost if the executor's queue is full, because the engine also polls the mailbox
 * before each command and on its periodic tick.
 */
final class StrategyMailbox implements ReplicaListener {
    private final SerialExecutor executor;
    private final Receiver receiver;
    private final GroupAlarms.Scope alarms;
    private final AtomicLong committed = new AtomicLong();
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean hasPending = new AtomicBoolean();
    private final AtomicBoolean isQueued = new AtomicBoolean();

    /** The number of mastership changes that were reported but have not taken effect yet. */
    private final AtomicInteger pendingRoleChanges = new AtomicInteger();

    private volatile boolean isClosed;

    /**
     * A queued event.
     *
     * @param committedBefore the highest commit index reported before the event
     */
    private record Event(long committedBefore, Runnable change) {}

    /**
     * The engine's handler for the replication strategy's events, called on the group's executor.
     */
    interface Receiver {
        void committed(long index);

        void master(Term term);

        void slave(Term term, @Nullable NodeId master);

        void acknowledged(long position);

        void inDoubt(String reason);

        void rebuild(NodeId from);

        void inSync(Set<NodeId> replicas);

        void failed(WaystationException cause);
    }

    StrategyMailbox(SerialExecutor executor, Receiver receiver, GroupAlarms.Scope alarms) {
        this.executor = executor;
        this.receiver = receiver;
        this.alarms = alarms;
    }

    @Override
    public ReplicaAlarms alarms() {
        return isClosed ? ReplicaAlarms.NONE : alarms;
    }

    @Override
    public void onCommitted(long index) {
        if (committed.getAndAccumulate(index, Math::max) < index) {
            wake();
        }
    }

    @Override
    public void onMaster(Term term) {
        enqueueRoleChange(() -> receiver.master(term));
    }

    @Override
    public void onSlave(Term term, @Nullable NodeId master) {
        enqueueRoleChange(() -> receiver.slave(term, master));
    }

    @Override
    public boolean isMastershipKnown() {
        return pendingRoleChanges.get() == 0;
    }

    private void enqueueRoleChange(Runnable change) {
        pendingRoleChanges.incrementAndGet();
        enqueue(() -> {
            pendingRoleChanges.decrementAndGet();
            change.run();
        });
    }

    @Override
    public void onAcknowledged(long position) {
        enqueue(() -> receiver.acknowledged(position));
    }

    @Override
    public void onDoubt(String reason) {
        enqueue(() -> receiver.inDoubt(reason));
    }

    @Override
    public void onRebuild(NodeId from) {
        enqueue(() -> receiver.rebuild(from));
    }

    @Override
    public void onInSync(Set<NodeId> inSync) {
        enqueue(() -> receiver.inSync(inSync));
    }

    @Override
    public void onFailure(WaystationException cause) {
        enqueue(() -> receiver.failed(cause));
    }

    private void enqueue(Runnable change) {
        events.add(new Event(committed.get(), change));
        wake();
    }

    /** Delivers all queued commits and events in order. Must be called on the group's executor. */
    void drain() {
        if (!hasPending.getAndSet(false)) {
            return;
        }
        while (!isClosed) {
            // Read the commit index before polling the queue, so that a commit reported after an
            // event cannot overtake that event.
            long index = committed.get();
            Event event = events.poll();
            receiver.committed(event == null ? index : event.committedBefore);
            if (event == null) {
                return;
            }
            if (!isClosed) {
                event.change.run();
            }
        }
    }

    /** Returns whether {@link #drain} has anything to deliver. */
    boolean hasPending() {
        return hasPending.get();
    }

    /**
     * Stops delivering events and clears the strategy's alarms, because the replica is being
     * closed.
     */
    void close() {
        isClosed = true;
        alarms.clearAll();
    }

    private void wake() {
        hasPending.set(true);
        if (isQueued.compareAndSet(false, true)
                && !executor.execute(() -> {
                    isQueued.set(false);
                    drain();
                })) {
            isQueued.set(false);
        }
    }
}
