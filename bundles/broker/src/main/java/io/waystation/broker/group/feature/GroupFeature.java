package io.waystation.broker.group.feature;

import io.waystation.broker.group.command.Refusal;

/**
 * A part of a group that reacts to changes of mastership, to applied records or to the passing of
 * time. A feature overrides only the methods that it needs. All are called on the group's executor
 * and must not block.
 */
public interface GroupFeature {
    /**
     * Called when this node becomes master. The state is current, and the pipeline accepts entries.
     */
    default void start() {}

    /**
     * Called when this node stops being master, after the write pipeline has stopped. It may be
     * called without a preceding {@link #start}, for example at a standby disaster-recovery site.
     *
     * @param refusal the refusal with which to fail the commands that are still waiting in this
     *     feature
     */
    default void stop(Refusal refusal) {}

    /**
     * Refuses the commands that are waiting for capacity in the write pipeline. Called when the
     * master is temporarily unable to commit, or is about to change its replication strategy.
     */
    default void refuseWaiting(Refusal refusal) {}

    /**
     * Called on masters and slaves for each queue to which an applied record has added messages.
     * This is on the send path, so it must be cheap.
     */
    default void arrived(long queue) {}

    /**
     * Called on masters and slaves after all newly committed records are applied. This is on the
     * send path, so it must be cheap. An exception stops the group.
     */
    default void applied() {}

    /**
     * Called on masters and slaves about once a second. If it throws, the remaining features are
     * skipped for this tick.
     */
    default void tick() {}
}
