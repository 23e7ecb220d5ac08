package io.waystation.raft;

import io.waystation.spi.NodeId;
import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.Set;

/** This node's member of a group whose log is a log of batch records. Thread-safe. */
@ProviderType
public interface RaftLog extends AutoCloseable {

    /**
     * Asks the group to commit a record; only its leader can. Never blocks. Records of one term
     * commit in the order of the calls, and none behind one that does not.
     *
     * @param term as {@link RaftLogListener#leaderStarted} gave it: proposed in another, nothing
     *     happens
     * @param record starts where the one before ends; copied before this returns
     * @throws io.waystation.spi.WaystationException {@code RETRY} when it was not taken: nothing
     *     was appended
     */
    void propose(long term, BatchRecord record);

    /** The member that leads, as far as this one knows; null while it hears of none. */
    @Nullable NodeId leader();

    /**
     * Voters that can be reached and are known to have the log up to an index, this one among them;
     * nobody while this one does not lead.
     */
    Set<NodeId> holding(long index);

    /**
     * Up to which index each other member that can be reached is known to have the log, learners
     * too; nobody while this one does not lead.
     */
    Map<NodeId, Long> followers();

    /**
     * Returns the voters that this member waited for in vain after its restart, until they connect.
     */
    Set<NodeId> missingAtElection();

    /** Who belongs to the group; null while that changes, and while this one does not lead. */
    @Nullable RaftMembers members();

    /**
     * As leader, asks the group for other members; {@link #members} tells whether it came about.
     * Does nothing while they change.
     *
     * @param members one more or less than now, or one with a vote that had none
     */
    void change(RaftMembers members);

    /**
     * Lets another member lead, once it has the whole log of this one, which proposes nothing
     * meanwhile; if it does not within the time of an election, this one goes on in the same term.
     * The listener is told of each. Does nothing unless this one leads.
     *
     * @param to the member; null for the one that has the most
     * @return whether it is tried
     */
    boolean handOver(@Nullable NodeId to);

    /**
     * Whether this member stands for election when there is no leader. It does at first. To be
     * handed over to is another matter.
     */
    void stand(boolean isStanding);

    /** Takes no more part; the listener is not called any more on return. Blocks for the disk. */
    @Override
    void close();
}
