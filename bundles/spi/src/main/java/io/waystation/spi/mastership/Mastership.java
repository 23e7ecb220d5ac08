package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;
import java.util.function.Consumer;

/**
 * A replica's interface to the controller. Thread-safe; never blocks or throws. Requests are
 * retried until they arrive or until {@link #leave}.
 */
@ProviderType
public interface Mastership {

    /** A no-op implementation for a group without a controller. It never delivers a decision. */
    Mastership NONE =
            new Mastership() {
                @Override
                public void join(LogEnd end, Consumer<GroupDecision> decisions) {
                    // There is no controller to register with.
                }

                @Override
                public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
                    // There is no controller to change the in-sync set.
                }

                @Override
                public long leaseUntilNs(Term term) {
                    return Long.MIN_VALUE;
                }

                @Override
                public void leave() {
                    // There is no registration to end.
                }
            };

    /**
     * Registers this replica and subscribes to decisions. Call once per incarnation. The controller
     * elects only among replicas that have joined.
     *
     * @param end the end of the replica's log
     * @param decisions called serially on any thread, in ascending versions, possibly skipping
     *     some; must not block. It receives only decisions that reflect this registration, and the
     *     replica must not participate before the first
     */
    void join(LogEnd end, Consumer<GroupDecision> decisions);

    /**
     * Reports whether this incarnation has been compared with a master's log and has all of that
     * master's committed records. A disk can be rolled back to an older state, so the controller
     * elects among unverified replicas only when the whole in-sync set has reported, or after a
     * bounded wait. Pass false before {@link #join}; a replica that never calls this counts as
     * verified.
     */
    default void setVerified(boolean isVerified) {
        // The default implementation has no controller to notify.
    }

    /**
     * Subscribes a self-electing replica to its desired state, instead of {@link #join}. Call once
     * per incarnation.
     */
    default void takeOrders(SelfElectedReplica replica) {
        // The default implementation has no controller that supplies a desired state.
    }

    /**
     * Requests, as master, a new in-sync set, provided that the controller's decision is still the
     * expected one. The request is pending until a decision with a higher version shows the
     * outcome. Idempotent.
     *
     * @param inSync members, including the master
     */
    void alterInSync(GroupDecision expected, Set<NodeId> inSync);

    /**
     * Returns when this master's lease expires; no other master can be elected before.
     *
     * @return monotonic nanoseconds of this node's clock, already expired after a clock jump;
     *     {@link Long#MIN_VALUE} without a lease
     */
    long leaseUntilNs(Term term);

    /**
     * Returns whether this master may acknowledge or commit with its log ending at a position. A
     * majority of the voters must know an upper bound, to estimate the loss in an unclean election.
     * Do not cache the result.
     */
    default boolean covers(Term term, long position) {
        return true;
    }

    /**
     * Starts a hand-over to an in-sync replica. A decision reports success; otherwise this master
     * resumes after two seconds. A {@linkplain #takeOrders self-electing} replica is instructed to
     * perform the hand-over itself.
     *
     * @return false if this replica is neither a controller-elected master nor self-electing
     */
    default boolean handOver() {
        return false;
    }

    /**
     * Returns whether this master has just requested a hand-over. The successor need not have the
     * records that it appends now, so writes should wait. True for at most a second at a time.
     */
    default boolean isHandingOver() {
        return false;
    }

    /**
     * Starts a hand-over to an in-sync replica that has all of this master's records and more. A
     * decision reports success; otherwise this master resumes after two seconds. Idempotent.
     *
     * @param common the last frame that both logs have; this log must have no record after it
     */
    default void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
        // The default implementation has no controller to notify.
    }

    /**
     * Requests, as master, the next strategy after the current one has written its final frame.
     * Retried until the controller announces a new {@link Era}.
     */
    default void changeStrategy(NextEra next) {
        // The default implementation has no controller to notify.
    }

    /** Records in the election history that this master accepts messages. */
    default void serves(Term term) {
        // The default implementation keeps no election history.
    }

    /**
     * Records in the election history that this replica truncated messages to follow the master of
     * a term.
     */
    default void cutOff(Term term, long messages) {
        // The default implementation keeps no election history.
    }

    /** Ends participation; nothing more is sent or delivered for this replica. */
    void leave();
}
