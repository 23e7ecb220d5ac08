package io.waystation.simulation.replication;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

/** Supplies the records that a master on another node would write. */
@FunctionalInterface
public interface OtherMaster {

    /** A simulated master that never writes a record. */
    OtherMaster NONE = position -> null;

    /**
     * Builds a record that follows the committed log.
     *
     * @param position the end position of the log
     * @return the record, or null if there is nothing to write
     */
    @Nullable BatchRecord write(long position);
}
