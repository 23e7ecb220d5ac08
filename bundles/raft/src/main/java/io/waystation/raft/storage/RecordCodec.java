package io.waystation.raft.storage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Converts between proposed data and the batch record that stores it in the log. May be called on
 * any thread.
 */
public interface RecordCodec {

    /**
     * Encodes proposed data as a record. The returned buffer is never modified afterwards.
     *
     * @param position the current end position of the log
     * @return null if the data is not valid at that position, in which case a no-op is stored
     */
    @Nullable ByteBuffer encode(ByteBuffer data, long position);

    /** Returns the proposed data that a record contains. */
    ByteBuffer decode(ByteBuffer record);
}
