package io.waystation.controller.admin;

import io.waystation.controller.Election;
import io.waystation.controller.GroupRecord;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * Administrative operations on the controller. The service exists on every cluster node, but not on
 * a standalone node. Thread-safe and non-blocking.
 *
 * <p>Stages complete within ten seconds on a controller thread, which must not be blocked. They
 * fail with a {@link io.waystation.spi.WaystationException}.
 */
@ProviderType
public interface MastershipAdmin {

    /**
     * Returns the controller leader's state. Fails with {@code RETRY} if no leader is reachable.
     */
    CompletionStage<ControllerView> view();

    /**
     * Returns the controller leader's state, together with the last replica reports from a majority
     * of the voters.
     */
    CompletionStage<ControllerView> quorumView();

    /**
     * Elects a replica that may lack committed entries, if no other replica is electable. Entries
     * that only other replicas have are lost, or quarantined when those replicas return.
     *
     * @param expectedVersion the group version at which the operator accepted the loss
     * @return the group once the candidate is master. Fails with {@code ERROR} if the group has
     *     changed, or with {@code RETRY} if the election did not complete
     */
    CompletionStage<GroupRecord> electUnclean(
            GroupName group, long expectedVersion, NodeId candidate);

    /**
     * Transfers a group's mastership to another replica. The master first releases its lease, and
     * the candidate is elected once it has the master's whole log. If that takes more than two
     * seconds, the master resumes.
     *
     * @return the group once the candidate is master. Fails with {@code ERROR} if the candidate is
     *     not in sync, or with {@code RETRY} if the hand-over did not complete
     */
    CompletionStage<GroupRecord> handOver(GroupName group, NodeId candidate);

    /**
     * Requests that the master hand over to another replica, in a group that elects its own master.
     * The controller does not learn the outcome; query the replicas for it.
     */
    void requestHandOver(GroupName group, NodeId master, NodeId candidate);

    /** Records the cause of a term's election in the group's election history. */
    void recordCause(GroupName group, Term term, Election.Cause cause);
}
