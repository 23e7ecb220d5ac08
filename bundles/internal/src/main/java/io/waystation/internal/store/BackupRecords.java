package io.waystation.internal.store;

import io.waystation.spi.log.BatchRecord;

import org.osgi.annotation.versioning.ProviderType;

import java.util.function.Consumer;

/**
 * What a restore would put into a group's store: a snapshot, and the records after it. Not
 * thread-safe. The methods block, and throw a {@link io.waystation.spi.WaystationException} ({@code
 * ERROR}) if a file is damaged. A callback's argument is valid only during its call.
 */
@ProviderType
public interface BackupRecords {
    /** Passes the snapshot's state to a reader, unless the restore starts from an empty log. */
    void readState(Consumer<StateTable> reader);

    /** Visits the records that the snapshot's state does not reflect, in order. */
    void visitChanges(Consumer<BatchRecord> visitor);

    /**
     * Reads and verifies the whole log, and visits one topic's message entries in order. It omits
     * those that the snapshot has deleted, but not those that the later records delete.
     */
    void visitMessages(int topicNumber, Consumer<BatchRecord.Entries> visitor);
}
