package io.waystation.raft.storage;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * What is proposed is a record, stamped with its position by the leader. One that does not continue
 * the log is void, on every member alike: the log before it is the same. So is no data. A record
 * that declares an offset gap continues the log at any higher position.
 */
public final class StampedForm implements RecordForm {

    @Override
    public @Nullable ByteBuffer record(ByteBuffer data, long position) {
        return data.hasRemaining() && BatchRecord.of(data).follows(position)
                ? data.duplicate()
                : null;
    }

    @Override
    public ByteBuffer data(ByteBuffer record) {
        return record.duplicate();
    }
}
