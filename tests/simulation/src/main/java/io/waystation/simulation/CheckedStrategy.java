package io.waystation.simulation;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * Wraps a replication strategy so that invariants are checked on each replica's log operations and
 * listener callbacks. For a callback, the checks run before it is forwarded to the broker.
 */
final class CheckedStrategy implements ReplicationStrategy {
    private final ReplicationStrategy real;
    private final ClusterNode node;
    private final ClusterCheck check;

    CheckedStrategy(ReplicationStrategy real, ClusterNode node, ClusterCheck check) {
        this.real = real;
        this.node = node;
        this.check = check;
    }

    @Override
    public String name() {
        return real.name();
    }

    @Override
    public Replica open(ReplicaContext context) {
        SyncStrategyObserver strategy =
                new SyncStrategyObserver(
                        context.ports().mastership(), context.executor(), real.name());
        return real.open(
                new ReplicaContext(
                        context.group(),
                        context.node(),
                        context.members(),
                        context.environment(),
                        context.executor(),
                        new CheckedLog(context.log(), strategy),
                        context.forcesToDevice(),
                        context.ports().with(strategy),
                        new CheckedListener(context.listener(), context.log(), strategy)));
    }

    private final class CheckedLog implements MessageLog {
        private final MessageLog log;
        private final SyncStrategyObserver strategy;

        CheckedLog(MessageLog log, SyncStrategyObserver strategy) {
            this.log = log;
            this.strategy = strategy;
        }

        @Override
        public LogBounds bounds() {
            return log.bounds();
        }

        @Override
        public void append(List<LogFrame> frames) {
            log.append(frames);
            if (strategy.isSync()) {
                frames.forEach(frame -> check.appendedUnderSync(node, frame));
            }
        }

        @Override
        public void force(Runnable durable) {
            log.force(durable);
        }

        @Override
        public long appliedIndex() {
            return log.appliedIndex();
        }

        @Override
        public void truncateSuffix(long lastIndexKept) {
            check.checkTruncation(node, log, lastIndexKept);
            log.truncateSuffix(lastIndexKept);
        }

        @Override
        public void truncatePrefix(long firstIndexKept) {
            log.truncatePrefix(firstIndexKept);
        }

        @Override
        public void reset(long nextIndex, long nextPosition) {
            check.checkTruncation(node, log, 0);
            log.reset(nextIndex, nextPosition);
        }

        @Override
        public @Nullable LogFrame read(long index) {
            return log.read(index);
        }

        @Override
        public long indexOf(long position) {
            return log.indexOf(position);
        }

        @Override
        public LogMeta meta() {
            return log.meta();
        }
    }

    private final class CheckedListener implements ReplicaListener {
        private final ReplicaListener listener;
        private final MessageLog log;
        private final SyncStrategyObserver strategy;
        private long checkedIndex;

        CheckedListener(ReplicaListener listener, MessageLog log, SyncStrategyObserver strategy) {
            this.listener = listener;
            this.log = log;
            this.strategy = strategy;
        }

        @Override
        public void onCommitted(long index) {
            check.committed(node, log, checkedIndex, index);
            checkedIndex = Math.max(checkedIndex, index);
            listener.onCommitted(index);
        }

        @Override
        public void onMaster(Term term) {
            check.checkSingleMaster(this, term);
            listener.onMaster(term);
        }

        @Override
        public void onSlave(Term term, @Nullable NodeId master) {
            listener.onSlave(term, master);
        }

        @Override
        public void onAcknowledged(long position) {
            check.checkEarlyAcknowledgement(node, log, position, strategy.isSync());
            listener.onAcknowledged(position);
        }

        @Override
        public void onDoubt(String reason) {
            listener.onDoubt(reason);
        }

        @Override
        public boolean isMastershipKnown() {
            return listener.isMastershipKnown();
        }

        @Override
        public void onRebuild(NodeId from) {
            listener.onRebuild(from);
        }

        @Override
        public void onInSync(Set<NodeId> inSync) {
            listener.onInSync(inSync);
        }

        @Override
        public void onFailure(WaystationException cause) {
            listener.onFailure(cause);
        }

        @Override
        public ReplicaAlarms alarms() {
            return listener.alarms();
        }
    }
}
