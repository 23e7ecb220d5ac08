package io.waystation.raft.storage;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.replication.AdoptedLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;

/** Term and vote, durable beside the log. For SOFAJRaft, which calls it under its lock. */
public final class LogMetaVotes implements RaftMetaStorage {
    private static final String NAME = "raft-vote";

    private final LogMeta meta;
    private @Nullable NodeImpl node;
    private long term;
    private PeerId vote = PeerId.emptyPeer();
    private Runnable whenChanged = () -> {};

    public LogMetaVotes(LogMeta meta) {
        this.meta = meta;
    }

    /**
     * @param callback called under SOFAJRaft's lock when term or vote have changed
     */
    public void onChange(Runnable callback) {
        whenChanged = callback;
    }

    /** Whether a member has ever kept a term beside this log. */
    public boolean isKnown() {
        return meta.get(NAME) != null;
    }

    /**
     * Returns whether the group has begun, as far as this member knows. A founder of a restored or
     * seeded group starts with the term of its adopted log, which is not a vote.
     */
    public boolean hasVoted() {
        boolean isFounderAtFirstTerm =
                MemberNumber.of(meta, Term.NONE).equals(OptionalInt.of(0))
                        && AdoptedLog.lastTerm(meta).equals(Optional.of(new Term(keptTerm())));
        return isKnown() && !isFounderAtFirstTerm;
    }

    /** The term that is kept beside this log; 0 before the first vote. */
    long keptTerm() {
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

    /** Whoever opened the log closes it. */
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
        whenChanged.run();
        return true;
    }

    /** A vote that a restart forgets must not be given: what is returned here is not looked at. */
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
