package io.waystation.raft;

import io.waystation.spi.Term;
import io.waystation.spi.log.MessageLog;

import org.osgi.annotation.versioning.ProviderType;

import java.util.OptionalInt;

/** Opens Raft members that replicate a message log owned by the caller. Thread-safe. */
@ProviderType
public interface RaftLogs {

    /**
     * Returns the {@linkplain RaftMember#number member number} that is stored with a log. It is
     * empty if the log has never been part of the group, and so has neither voted nor acknowledged
     * entries.
     *
     * @param baseTerm the group's base term, as in {@link RaftLogOptions}
     */
    OptionalInt memberNumber(MessageLog log, Term baseTerm);

    /**
     * Returns whether the Raft member that uses this log has ever voted or seen an election term.
     */
    boolean hasVoted(MessageLog log);

    /**
     * Opens and starts this node's member of a group. The member becomes the log's only writer.
     * Blocks on disk I/O. The caller must close the member before it closes the log.
     *
     * @throws io.waystation.spi.WaystationException {@code ERROR} if the log's existing content was
     *     not written by a Raft member
     */
    RaftLog open(RaftLogOptions options, RaftLogListener listener);
}
