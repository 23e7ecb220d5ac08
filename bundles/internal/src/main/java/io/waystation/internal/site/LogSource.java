package io.waystation.internal.site;

import io.waystation.internal.log.Lineage;
import io.waystation.spi.log.BatchRecord;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the committed log of a replica. Methods may block on the disk. */
@ProviderType
public interface LogSource {
    /** How the log of a mirror site relates to this replica's log. */
    enum Match {
        /** The mirror's log is a prefix of this log. */
        PREFIX,
        /** The records that the mirror needs are not available, so it needs a snapshot. */
        UNAVAILABLE,
        /** The mirror's log ends in a record that this log does not contain. */
        DIVERGED
    }

    /**
     * The result of reading log records for a mirror site.
     *
     * @param records consecutive records; empty unless {@code match} is {@code PREFIX}
     */
    record Read(Match match, List<BatchRecord> records) {}

    /**
     * A digest of a replica's data. It is equal on replicas that have applied the same records.
     *
     * @param position the log position up to which records have been applied
     * @param queues the number of queues of all topics
     * @param offsets SHA-256 of the next offset of every queue, in hexadecimal
     * @param state SHA-256 of topics, consumer offsets and all other state, in hexadecimal
     */
    record Digest(long position, long queues, String offsets, String state) {}

    /**
     * Reads the records that follow the log position {@code after}.
     *
     * @param bytesMax the size limit; the record that reaches it is the last one returned
     * @param waitMs how long to wait if there is no record yet
     */
    Read read(LogPoint after, int bytesMax, long waitMs);

    /** Returns the lineage (history of epochs) of the committed log. Does not block. */
    Lineage lineage();

    /**
     * Finds the last committed record that ends at or before a position. Returns its end position
     * and checksum, without the running totals, or empty if the log no longer has such a record.
     */
    Optional<LogPoint> pointAtOrBefore(long position);

    /**
     * Computes the digest of this replica's data. Fails with {@code RETRY} if the log grows during
     * the computation.
     */
    Digest digest();

    /**
     * Prevents retention from deleting the records after the given log position, unless the disk is
     * short of space.
     */
    void retain(LogPoint after);

    /** Writes a snapshot of the store, replacing the previous one, and returns its directory. */
    Path createSnapshot();

    /** Deletes the snapshot that {@link #createSnapshot} wrote, if there is one. */
    void deleteSnapshot();
}
