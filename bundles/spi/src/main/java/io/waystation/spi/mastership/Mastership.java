package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A replica's interface to the controller. Thread-safe; never blocks or throws. Each request is
 * retried until it reaches the controller or {@link #leave} is called.
 */
@ProviderType
public interface Mastership {

    /**
     * Registers this replica with the controller and subscribes to its decisions. Call it once each
     * time the replica starts. The controller elects only among replicas that have joined.
     *
     * @param end the end of the replica's log
     * @param decisions receives the decisions in ascending version order, possibly skipping some.
     *     It is called serially on any thread and must not block. It receives only decisions that
     *     reflect this registration, and the replica must not take part in replication before the
     *     first one
     */
    void join(LogEnd end, Consumer<GroupDecision> decisions);

    /**
     * Reports to the controller whether this replica's log is verified. Verification guards against
     * a disk that was rolled back to an older state. A log is verified once a comparison with a
     * master's log, made since the replica started, shows that it has all of that master's
     * committed records.
     *
     * <p>The controller elects an unverified replica only after every in-sync replica has reported,
     * or after a timeout. Call this method with false before {@link #join}. A replica that never
     * calls it counts as verified.
     */
    void setVerified(boolean isVerified);

    /**
     * Subscribes to the desired state of a group whose replicas elect their master themselves. Such
     * a replica calls this method instead of {@link #join}, once each time it starts.
     */
    void takeOrders(SelfElectedReplica replica);

    /**
     * Asks the controller to change the in-sync set, provided that its current decision is still
     * {@code expected}. Called by the master. The request is pending until a decision with a higher
     * version shows the outcome. Idempotent.
     *
     * @param inSync the new in-sync set, including the master
     */
    void alterInSync(GroupDecision expected, Set<NodeId> inSync);

    /**
     * Returns the time at which this master's lease expires. No other master can be elected before
     * that time.
     *
     * @return a time in nanoseconds on this node's monotonic clock. After a clock jump it is in the
     *     past, and without a lease it is {@link Long#MIN_VALUE}
     */
    long leaseUntilNs(Term term);

    /**
     * Returns whether the given log end position is within the limit that the controller has
     * reserved for this master. If it is not, the master must not acknowledge or commit records. A
     * limit applies only once a majority of the controller's voters knows it. The controller uses
     * the limit to estimate the data loss of an unclean election. Do not cache the result.
     */
    boolean covers(Term term, long position);

    /**
     * Starts transferring the master role to an in-sync replica. A new {@link GroupDecision}
     * signals success. If none arrives within two seconds, this replica remains master. In a group
     * that {@linkplain #takeOrders elects its own master}, the request is passed to {@link
     * SelfElectedReplica#handOver} instead.
     *
     * @return false if the controller elects this group's master and this replica is not the master
     */
    boolean handOver();

    /**
     * Like {@link #handOver}, for a master that keeps running and has chosen its successor. If that
     * replica is drained, another in-sync replica takes over.
     */
    void handOverTo(NodeId successor);

    /**
     * Like {@link #handOver}, for a master that does not serve its clients. The election history
     * records the fault.
     *
     * @param candidates in-sync replicas, of which the first that is not drained is chosen. Without
     *     one, the call has no effect
     */
    void resign(List<NodeId> candidates, MasterFault fault);

    /**
     * Returns whether a peer's disk is so much slower than this node's that the peer should be
     * outside the in-sync set, if the group can spare it.
     */
    boolean isSlow(NodeId peer);

    /**
     * Returns whether this master has just requested a hand-over. Writes should wait during that
     * time, because the successor might not receive records that are appended now. The result is
     * true for at most 1.5 s at a time.
     */
    boolean isHandingOver();

    /**
     * Sets the test for writes that are proposed but not committed, for which a planned hand-over
     * waits.
     *
     * @param areInFlight must be thread-safe and must not block
     */
    void watchWrites(BooleanSupplier areInFlight);

    /**
     * Pauses new writes in a group that elects its own master, and starts a leadership transfer
     * once those in flight have committed, or after 500 ms.
     *
     * @param transfer runs on any thread and must not block; dropped if another transfer is waiting
     */
    void drainWrites(Runnable transfer);

    /**
     * Starts transferring the master role to an in-sync replica whose log is ahead of this master's
     * and contains all of its records. A new {@link GroupDecision} signals success. If none arrives
     * within two seconds, this replica remains master. Idempotent.
     *
     * @param common the last frame that both logs have; this master's log must have no record after
     *     it
     */
    void yieldTo(GroupDecision expected, NodeId successor, LogEnd common);

    /**
     * Asks the controller to switch the group to the next replication strategy. The master calls
     * this after the current strategy has written its final frame. The request is retried until the
     * controller announces a new {@link Era}.
     */
    void changeStrategy(NextEra next);

    /**
     * Records in the controller's election history that this master has started to accept messages.
     */
    void serves(Term term);

    /**
     * Notes that another replica has taken over from this one as master of the given term, so that
     * the election history can say why.
     */
    void succeeded(Term term);

    /**
     * Replaces some of the options that the replica reports where the configuration document sets
     * none. An empty value removes an option.
     */
    void updateOwnOptions(Map<String, String> changed);

    /**
     * Records in the controller's election history that a term began because this disaster-recovery
     * mirror was seeded, and not because its master failed.
     */
    void seeded(Term term);

    /**
     * Records in the controller's election history how many messages this replica truncated from
     * its log in order to follow the master of the given term.
     */
    void cutOff(Term term, long messages);

    /**
     * Disconnects this replica from the controller. No further requests are sent and no further
     * decisions are delivered.
     */
    void leave();
}
