package io.waystation.spi.replication;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Marks a log that was copied from another site or restored from a backup. All replicas of the
 * group restart with the same frames, all of them committed, and without any other {@link LogMeta}.
 * A strategy that chooses its own terms must continue above {@link #lastTerm}.
 */
public final class AdoptedLog {
    private static final String NAME = "adopted";

    private AdoptedLog() {}

    /**
     * Durably marks a log as adopted.
     *
     * @param localTerm the last term of the replica whose data this log replaces
     */
    public static void mark(MessageLog log, Term localTerm) {
        long term = Math.max(localTerm.value(), log.bounds().lastTerm().value());
        log.meta().put(NAME, ByteBuffer.allocate(Long.BYTES).putLong(term).array());
    }

    /** Returns the highest term of either site at the adoption, or nothing for any other log. */
    public static Optional<Term> lastTerm(LogMeta meta) {
        return Optional.ofNullable(meta.get(NAME))
                .map(stored -> new Term(ByteBuffer.wrap(stored).getLong()));
    }
}
