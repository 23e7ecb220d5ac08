package io.waystation.broker.group;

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
 * Takes what a strategy tells, on any thread, to the group's executor. Commits are merged, but not
 * across anything else that is told, which takes effect after the commits told before it and before
 * those told after it: they may be another master's, at positions where this one had written.
 * Nothing is lost when the executor's queue is full: the engine also looks in before each command
 * and on its timer.
 */
final class StrategyMailbox implements ReplicaListener {
    private final SerialExecutor executor;
    private final Receiver receiver;
    private final GroupAlarms.Scope alarms;
    private final AtomicLong committed = new AtomicLong();
    private final Queue<News> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isDue = new AtomicBoolean();
    private final AtomicBoolean isQueued = new AtomicBoolean();

    /** Changes of mastership that were told and have not taken effect. */
    private final AtomicInteger masterships = new AtomicInteger();

    private volatile boolean isClosed;

    /**
     * @param committedBefore what was told to be committed before it
     */
    private record News(long committedBefore, Runnable change) {}

    /** The engine's end, on its executor. */
    interface Receiver {
        void committed(long index);

        void master(Term term);

        void slave(Term term, @Nullable NodeId master);

        void acknowledged(long position);

        void doubt(String why);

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
        tellMastership(() -> receiver.master(term));
    }

    @Override
    public void onSlave(Term term, @Nullable NodeId master) {
        tellMastership(() -> receiver.slave(term, master));
    }

    @Override
    public boolean isMastershipKnown() {
        return masterships.get() == 0;
    }

    private void tellMastership(Runnable change) {
        masterships.incrementAndGet();
        tell(
                () -> {
                    masterships.decrementAndGet();
                    change.run();
                });
    }

    @Override
    public void onAcknowledged(long position) {
        tell(() -> receiver.acknowledged(position));
    }

    @Override
    public void onDoubt(String why) {
        tell(() -> receiver.doubt(why));
    }

    @Override
    public void onRebuild(NodeId from) {
        tell(() -> receiver.rebuild(from));
    }

    @Override
    public void onInSync(Set<NodeId> inSync) {
        tell(() -> receiver.inSync(inSync));
    }

    @Override
    public void onFailure(WaystationException cause) {
        tell(() -> receiver.failed(cause));
    }

    private void tell(Runnable change) {
        waiting.add(new News(committed.get(), change));
        wake();
    }

    /** Takes what has come; on the executor. */
    void drain() {
        if (!isDue.getAndSet(false)) {
            return;
        }
        while (!isClosed) {
            // Read before the look into the queue: what is told after a change stays behind it.
            long index = committed.get();
            News news = waiting.poll();
            receiver.committed(news == null ? index : news.committedBefore);
            if (news == null) {
                return;
            }
            if (!isClosed) {
                news.change.run();
            }
        }
    }

    /** Whether {@link #drain} has something to do. */
    boolean isDue() {
        return isDue.get();
    }

    /** Delivers nothing more: the replica is closed. */
    void close() {
        isClosed = true;
        alarms.clearAll();
    }

    private void wake() {
        isDue.set(true);
        if (isQueued.compareAndSet(false, true)
                && !executor.execute(
                        () -> {
                            isQueued.set(false);
                            drain();
                        })) {
            isQueued.set(false);
        }
    }
}
