package io.waystation.spi.replication;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;

/**
 * What a strategy tells the broker about its replica. May be called from any thread, also from
 * within a call to the replica; takes effect on the group's executor, in the order of the calls.
 * Never throws, never blocks.
 */
@ProviderType
public interface ReplicaListener {

    /** Frames up to an index are committed. Never goes back; a call with a lower one is ignored. */
    void onCommitted(long index);

    /**
     * Producers of records that end at or before a position may be answered, though not all of them
     * are committed: for a strategy whose promise is less than that. Everything else waits for the
     * commit. Only while master.
     */
    void onAcknowledged(long position);

    /**
     * What is proposed and not committed stays in the log and may commit, but not as its producers
     * were promised: they get a retryable error now. Only while master.
     *
     * @param why for the person who reads the client's error
     */
    void onDoubt(String why);

    /**
     * This replica is master. Its whole log is committed under this term, and {@link #onCommitted}
     * was called for all of it.
     */
    void onMaster(Term term);

    /**
     * This replica is not, or no longer, master. What was proposed and is not committed may be cut
     * off or commit later; its producers get a retryable error.
     *
     * @param master if it is known
     */
    void onSlave(Term term, @Nullable NodeId master);

    /**
     * Whether all that was told by {@link #onMaster} and {@link #onSlave} has taken effect. What is
     * proposed before that belongs to a mastership that is over, though the next one may be of the
     * same term.
     */
    boolean isMastershipKnown();

    /**
     * This replica cannot follow: what its log lacks is no longer kept anywhere as frames. The
     * broker copies another replica's store beside its own, and puts it in the place of its own if
     * this replica still has to be rebuilt by then: it keeps what was not applied in quarantine,
     * closes the replica and makes another, which is a new one for the controller. Only while
     * slave; told again, as long as it holds, when that has failed.
     *
     * @param from node whose store is to be copied
     */
    void onRebuild(NodeId from);

    /**
     * Which replicas follow so closely that each could take over, as this master knows: to be
     * shown, nothing else. For a strategy that has not joined {@link
     * io.waystation.spi.mastership.Mastership}, whose decisions say so.
     */
    void onInSync(Set<NodeId> inSync);

    /** The replica cannot go on; the group stops on this node and says why. */
    void onFailure(WaystationException cause);

    /** Returns where the strategy raises alarms. They are cleared when the replica is closed. */
    default ReplicaAlarms alarms() {
        return ReplicaAlarms.NONE;
    }
}
