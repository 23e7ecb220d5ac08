package io.waystation.raft;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.MessageLog;

import java.util.List;

/**
 * The options for a Raft member that runs on a log owned by the caller. The log may contain frames
 * from before the Raft group started. Those up to {@code committedIndex} are kept, and later ones
 * are truncated if they conflict with the leader's log.
 *
 * @param name the group name, as in {@link RaftGroupOptions}; it may equal the name of a {@link
 *     RaftGroup}
 * @param self this node's member, whose number must match {@link RaftLogs#memberNumber}. If the log
 *     has no member number yet, 0 bootstraps a new group and any other number joins an existing one
 * @param voters the initial voters; after the first start, the membership is read from the log
 * @param baseTerm the term after which the group's terms start, or {@link Term#NONE} if the log has
 *     been replicated with Raft from the beginning. Groups with different base terms are distinct,
 *     even if they have the same name
 * @param committedIndex the highest index that was known to be committed before the group started
 * @param log the log, which must fsync frames before it reports them as durable
 */
public record RaftLogOptions(
        String name,
        RaftMember self,
        List<NodeId> voters,
        Term baseTerm,
        long committedIndex,
        MessageLog log,
        RaftTimes times) {
    public RaftLogOptions {
        RaftGroupOptions.checkName(name);
        Check.input(!voters.isEmpty(), "Raft group %s has no voters", name);
        voters = List.copyOf(voters);
    }
}
