package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.WaystationException;

import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.LongSupplier;

/**
 * A read-only view of this replica's role and progress. Thread-safe except for {@link #claim};
 * never blocks.
 */
public final class ReplicaView {
    private final ReplicaLifecycle lifecycle;
    private final StrategyEpochs epochs;
    private final SiteGate site;
    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final LongSupplier queuedBytes;

    public ReplicaView(
            ReplicaLifecycle lifecycle,
            StrategyEpochs epochs,
            SiteGate site,
            GroupStore store,
            BatchPipeline pipeline,
            LongSupplier queuedBytes) {
        this.lifecycle = lifecycle;
        this.epochs = epochs;
        this.site = site;
        this.store = store;
        this.pipeline = pipeline;
        this.queuedBytes = queuedBytes;
    }

    /** Returns whether this node is master and its disaster-recovery site may write. */
    public boolean isMaster() {
        return lifecycle.isMaster() && !site.isStandby();
    }

    /**
     * Returns whether a mastership hand-over is in progress. Writes wait meanwhile, so that the
     * next master can catch up with the whole log.
     */
    public boolean isHandingOver() {
        AttachedReplica attached = lifecycle.attached();
        return attached != null
                && (attached.decisions().isHandingOver() || lifecycle.isSuperseded());
    }

    /**
     * Returns whether this node is master, but has not applied its whole log because the mirror
     * site has not confirmed it.
     */
    public boolean isReadOnly() {
        return site.isReadOnly();
    }

    /** Returns whether this replica's data is about to be replaced by the other site's. */
    public boolean isObsolete() {
        return site.state().isObsolete();
    }

    public GroupStatus status() {
        return new GroupStatus(
                lifecycle.role(),
                lifecycle.term(),
                lifecycle.master(),
                lifecycle.inSync(),
                store.appliedPosition(),
                store.log().bounds().endPosition(),
                pipeline.uncommittedBatches(),
                queuedBytes.getAsLong());
    }

    /**
     * Returns the name of the strategy that writes the log.
     *
     * @param initial the group's initial strategy from the node's settings, returned if the
     *     strategy has never changed
     */
    public String strategy(String initial) {
        return epochs.current().isFirst() ? initial : epochs.current().strategy();
    }

    /**
     * Returns the group's options from the cluster's configuration document, or an empty map until
     * they have been received.
     */
    public Map<String, String> options() {
        return Objects.requireNonNullElse(lifecycle.options(), Map.of());
    }

    /** Returns the majority of a group that elects its own master; empty for any other group. */
    public OptionalInt majority() {
        AttachedReplica attached = lifecycle.attached();
        return attached != null && attached.strategy().isSelfElected()
                ? OptionalInt.of(
                        Math.max(attached.desiredMembers().size(), lifecycle.inSync().size()) / 2
                                + 1)
                : OptionalInt.empty();
    }

    /** Returns whether the controller has responded to this replica since its store was opened. */
    public boolean hasReachedController() {
        return lifecycle.hasReachedController();
    }

    /**
     * Returns the level of assurance that this replica is the only master. Call it on the group's
     * executor.
     */
    public MasterClaim claim(long nowNs) {
        AttachedReplica attached = lifecycle.attached();
        if (attached == null || !lifecycle.isMaster()) {
            return MasterClaim.NONE;
        }
        if (attached.isConfirmed(lifecycle.term(), nowNs)) {
            return MasterClaim.CONFIRMED;
        }
        try {
            attached.replica().checkWritable(lifecycle.term());
            return MasterClaim.UNCONFIRMED;
        } catch (WaystationException fenced) {
            return MasterClaim.NONE;
        }
    }
}
