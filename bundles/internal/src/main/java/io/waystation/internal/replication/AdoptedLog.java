package io.waystation.internal.replication;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Marks a log as adopted, which means that it was copied from another site or restored from a
 * backup. All replicas of the group then restart with the same frames, all of which are committed,
 * and with no other {@link LogMeta} values. A strategy that chooses its own terms must use terms
 * above {@link #lastTerm}.
 */
public final class AdoptedLog {
    private static final String NAME = "adopted";

    private AdoptedLog() {}

    /**
     * Durably marks a log as adopted, that is, copied from another site or restored from a backup.
     *
     * @param localTerm the last term in the local log that the adopted log replaces
     */
    public static void mark(MessageLog log, Term localTerm) {
        long term = Math.max(localTerm.value(), log.bounds().lastTerm().value());
        log.meta().put(NAME, ByteBuffer.allocate(Long.BYTES).putLong(term).array());
    }

    /**
     * Returns the last term of the adopted log or of the log that it replaced, whichever is higher.
     * Returns empty if the log was not adopted.
     */
    public static Optional<Term> lastTerm(LogMeta meta) {
        return Optional.ofNullable(meta.get(NAME))
                .map(stored -> new Term(ByteBuffer.wrap(stored).getLong()));
    }
}
