package io.waystation.broker.group;

import io.waystation.broker.group.site.SiteFence;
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
import io.waystation.spi.mastership.ReplicaEra;
import io.waystation.spi.replication.ReplicationStrategy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Which strategy writes this replica's log, and where the one before has ended. For the executor;
 * which era it is may be asked on any thread.
 */
final class LogEras {
    private final MessageLog log;
    private final GroupState state;
    private final SiteFence site;
    private volatile ReplicaEra now;
    private int masterPromotion;

    /** The position of the last barrier that was found to be older than a restore. */
    private long restoredBarrier = -1;

    LogEras(MessageLog log, GroupState state, SiteFence site) {
        this.site = site;
        this.log = log;
        this.state = state;
        this.now = ReplicaEra.of(log.meta());
    }

    ReplicaEra now() {
        return now;
    }

    /** Whether the last record that counts is applied: what follows in this era is void. */
    boolean isOver() {
        StrategyEnd end = state.strategyEnd();
        // A barrier that the other site wrote ends nothing here.
        return end != null
                && end.era().equals(now.since())
                && site.hasWritten(end.position())
                && !precedesRestore(end);
    }

    /** Notes the master's term, which a replica that is still catching up lacks in its log. */
    void follow(Term term) {
        masterPromotion = term.promotion();
    }

    /** Returns a decision as this site's strategy must see it. Thread-safe. */
    GroupDecision localize(GroupDecision decision) {
        return decision.withReach(site.localize(decision.reach()));
    }

    /**
     * A restored group starts in the first era again, so the old cluster's barriers end nothing.
     */
    private boolean precedesRestore(StrategyEnd end) {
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

    /** Writes the last entry of this era into the open batch. */
    void writeEnd(BatchPipeline pipeline, ReplicationStrategy next) {
        int length = EntryCodec.SETTINGS_LENGTH_MAX + 3 * next.name().length();
        BatchBuilder batch = pipeline.open(length);
        ByteBuffer body = batch.beginEntry(EntryKind.STRATEGY, EntryCodec.VERSION, length);
        EntryCodec.putStrategyEnd(body, now.since(), next.name(), next.isSelfElected());
        batch.endEntry();
    }

    /** The last frame that counts; only when the era {@linkplain #isOver is over}. */
    LogEnd end() {
        StrategyEnd end = Objects.requireNonNull(state.strategyEnd());
        LogFrame frame = Objects.requireNonNull(log.read(log.indexOf(end.position())));
        long position = BatchRecord.of(frame.payload()).endPosition();
        return new LogEnd(frame.index(), frame.term(), position);
    }

    /**
     * What the controller is asked for when the era is over.
     *
     * @param term of the mastership that asks
     * @param holders replicas that have the log up to its end
     */
    NextEra next(Term term, Set<NodeId> holders) {
        StrategyEnd end = Objects.requireNonNull(state.strategyEnd());
        return new NextEra(now.since(), term, end(), holders, end.next(), end.isSelfElected());
    }

    /** Begins another era; durable on return. No strategy is there. */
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
        now = entered;
    }

    /** Cuts off what the strategy before has left behind its end; before a strategy starts. */
    void cutVoid() {
        LogEnd start = now.start();
        LogFrame last = log.read(start.index());
        LogFrame behind = log.read(start.index() + 1);
        if (last != null
                && last.term().equals(start.term())
                && behind != null
                && behind.term().compareTo(now.since()) <= 0) {
            log.truncateSuffix(start.index());
        }
    }
}
