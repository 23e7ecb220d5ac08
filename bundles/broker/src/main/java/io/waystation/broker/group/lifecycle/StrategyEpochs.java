package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.StrategyBarrier;
import io.waystation.broker.group.site.SiteFence;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.mastership.ReplicaEra;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.replication.ReplicationStrategy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Tracks the strategy epoch of this replica's log: the strategy that writes the log, and the
 * position at which the previous strategy ended. Confined to the group's executor, except that
 * {@link #current} is thread-safe.
 */
public final class StrategyEpochs {
    private final MessageLog log;
    private final GroupState state;
    private final SiteFence site;
    private volatile ReplicaEra current;
    private int masterPromotion;

    /**
     * The log position of the last barrier that was found to predate a restore from backup, or -1.
     * Caches the result of {@link #precedesRestore}.
     */
    private long restoredBarrier = -1;

    public StrategyEpochs(MessageLog log, GroupState state, SiteFence site) {
        this.site = site;
        this.log = log;
        this.state = state;
        this.current = ReplicaEra.of(log.meta());
    }

    ReplicaEra current() {
        return current;
    }

    /**
     * Returns whether the barrier record that ends the current strategy epoch has been applied. Any
     * later records of this epoch are invalid.
     */
    public boolean hasEnded() {
        StrategyBarrier end = state.barrier();
        // A barrier written by the other disaster-recovery site does not end this site's strategy
        // epoch.
        return end != null
                && end.epoch().equals(current.since())
                && site.hasWritten(end.position())
                && !precedesRestore(end);
    }

    /**
     * Records the master's term, which may not be in the log yet while this replica is catching up.
     */
    void follow(Term term) {
        masterPromotion = term.promotion();
    }

    /**
     * Returns the controller's decision with its log position limits adjusted to this site's
     * disaster-recovery role; see {@link SiteFence#localize}. Thread-safe.
     */
    GroupDecision localize(GroupDecision decision) {
        return decision.withReach(site.localize(decision.reach()));
    }

    /**
     * Returns whether a barrier was written before the group was restored from a backup. A restored
     * group restarts in the first epoch, and a barrier from the original cluster must not end that
     * epoch.
     */
    private boolean precedesRestore(StrategyBarrier end) {
        if (end.position() != restoredBarrier) {
            int promotion = Math.max(masterPromotion, log.bounds().lastTerm().promotion());
            long index = log.indexOf(end.position());
            LogFrame barrier = index < 0 ? null : log.read(index);
            if (promotion > (barrier == null ? 0 : barrier.term().promotion())) {
                restoredBarrier = end.position();
            }
        }
        return end.position() == restoredBarrier;
    }

    /** Writes the barrier, the final entry of the current strategy epoch, into the open batch. */
    public void writeBarrier(BatchPipeline pipeline, ReplicationStrategy next) {
        int length = EntryCodec.SETTINGS_LENGTH_MAX + 3 * next.name().length();
        BatchBuilder batch = pipeline.open(length);
        ByteBuffer body = batch.beginEntry(EntryKind.STRATEGY, EntryCodec.VERSION, length);
        EntryCodec.putBarrier(body, current.since(), next.name(), next.isSelfElected());
        batch.endEntry();
    }

    /**
     * Returns the last valid frame of this epoch. Call it only after the epoch {@linkplain
     * #hasEnded has ended}.
     */
    LogEnd end() {
        StrategyBarrier end = Objects.requireNonNull(state.barrier());
        LogFrame frame = Objects.requireNonNull(log.read(log.indexOf(end.position())));
        long position = BatchRecord.of(frame.payload()).endPosition();
        return new LogEnd(frame.index(), frame.term(), position);
    }

    /**
     * Builds the request to the controller for the next epoch. Call it only after this epoch has
     * ended.
     *
     * @param term the term of the requesting master
     * @param holders the replicas that have the log up to the barrier
     */
    NextEra nextEpochRequest(Term term, Set<NodeId> holders) {
        StrategyBarrier end = Objects.requireNonNull(state.barrier());
        return new NextEra(current.since(), term, end(), holders, end.next(), end.isSelfElected());
    }

    /**
     * Switches to a new strategy epoch and stores it durably before returning. Call it only while
     * no strategy is attached.
     */
    void enter(Era next, boolean isFounder, long appliedIndex) {
        ReplicaEra entered =
                new ReplicaEra(
                        next.strategy(),
                        next.since(),
                        next.start(),
                        List.copyOf(next.founders().keySet()),
                        isFounder,
                        appliedIndex);
        entered.keep(log.meta());
        current = entered;
    }

    /**
     * Truncates the invalid frames that the previous strategy wrote after its barrier. Call it
     * before starting a strategy.
     */
    void truncateVoidFrames() {
        LogEnd start = current.start();
        LogFrame last = log.read(start.index());
        LogFrame following = log.read(start.index() + 1);
        if (last != null
                && last.term().equals(start.term())
                && following != null
                && following.term().compareTo(current.since()) <= 0) {
            log.truncateSuffix(start.index());
        }
    }
}
