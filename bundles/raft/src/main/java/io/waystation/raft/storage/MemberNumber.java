package io.waystation.raft.storage;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;

import java.nio.ByteBuffer;
import java.util.OptionalInt;

/**
 * Stores a Raft member's number and its group's base term in a log's metadata. Earlier releases did
 * not store this entry for a group's initial members. A log that has a vote but no such entry
 * therefore belongs to an initial member.
 */
public final class MemberNumber {
    private static final String NAME = "raft-member";

    private MemberNumber() {}

    /**
     * Returns the stored member number, or empty if the log has none for this base term.
     *
     * @param baseTerm the group's base term, as in {@link io.waystation.raft.RaftLogOptions}
     */
    public static OptionalInt of(LogMeta meta, Term baseTerm) {
        byte[] stored = meta.get(NAME);
        if (stored == null) {
            boolean isFounder =
                    baseTerm.equals(Term.NONE) && new LogMetaVotes(meta).storedTerm() > 0;
            return isFounder ? OptionalInt.of(0) : OptionalInt.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(stored);
        int number = in.getInt();
        Term storedBaseTerm = in.hasRemaining() ? new Term(in.getLong()) : Term.NONE;
        return storedBaseTerm.equals(baseTerm) ? OptionalInt.of(number) : OptionalInt.empty();
    }

    /** Stores the member number durably. */
    public static void save(LogMeta meta, Term baseTerm, int number) {
        byte[] bytes =
                ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                        .putInt(number)
                        .putLong(baseTerm.value())
                        .array();
        meta.put(NAME, bytes);
    }
}
