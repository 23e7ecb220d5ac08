package io.waystation.raft.storage;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;

import io.waystation.internal.replication.AdoptedLog;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Stores a member's term and vote durably in the log's metadata. SOFAJRaft calls it under its own
 * lock.
 */
public final class LogMetaVotes implements RaftMetaStorage {
    private static final String NAME = "raft-vote";

    private final LogMeta meta;
    private @Nullable NodeImpl node;
    private long term;
    private PeerId vote = PeerId.emptyPeer();
    private Runnable changeCallback = () -> {};

    public LogMetaVotes(LogMeta meta) {
        this.meta = meta;
    }

    /** Sets the callback that runs, under SOFAJRaft's lock, after the term or vote has changed. */
    public void onChange(Runnable callback) {
        changeCallback = callback;
    }

    /** Returns whether a term has ever been stored for this log. */
    public boolean hasStoredTerm() {
        return meta.get(NAME) != null;
    }

    /**
     * Returns whether this member has seen an election. An initial member of a group that was
     * restored or seeded from existing data starts with that data's last term. That initial term
     * does not count as an election.
     */
    public boolean hasVoted() {
        boolean isFounderAtFirstTerm =
                MemberNumber.of(meta, Term.NONE).equals(OptionalInt.of(0))
                        && AdoptedLog.lastTerm(meta).equals(Optional.of(new Term(storedTerm())));
        return hasStoredTerm() && !isFounderAtFirstTerm;
    }

    /** Returns the stored term, or 0 if there is none. */
    long storedTerm() {
        byte[] stored = meta.get(NAME);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        byte[] stored = meta.get(NAME);
        if (stored == null) {
            return true;
        }
        ByteBuffer in = ByteBuffer.wrap(stored);
        term = in.getLong();
        return vote.parse(StandardCharsets.UTF_8.decode(in).toString());
    }

    /** Does nothing, because the log's owner closes it. */
    @Override
    public void shutdown() {
        // Nothing to close.
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId newVote) {
        byte[] name = newVote.toString().getBytes(StandardCharsets.UTF_8);
        byte[] bytes =
                ByteBuffer.allocate(Long.BYTES + name.length).putLong(newTerm).put(name).array();
        try {
            meta.put(NAME, bytes);
        } catch (RuntimeException failed) {
            fail(failed);
            throw failed;
        }
        term = newTerm;
        vote = newVote.copy();
        changeCallback.run();
        return true;
    }

    /**
     * Stops the member after its term or vote could not be stored, because it must not grant a vote
     * that a restart would lose. Returning false would not be enough, because SOFAJRaft ignores the
     * return value of the setters.
     */
    private void fail(RuntimeException cause) {
        NodeImpl failing = node;
        if (failing != null) {
            failing.onError(
                    new RaftException(
                            ErrorType.ERROR_TYPE_META,
                            RaftError.EIO,
                            "Failed to persist term and vote: %s",
                            cause.getMessage()));
        }
    }

    @Override
    public boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, vote);
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public boolean setVotedFor(PeerId newVote) {
        return setTermAndVotedFor(term, newVote);
    }

    @Override
    public PeerId getVotedFor() {
        return vote;
    }
}
