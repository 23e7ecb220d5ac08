package io.waystation.raft.storage;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The codec for proposals that are already batch records, to which the leader has assigned a
 * position. Empty data, or a record that does not continue the log, becomes a no-op. All members
 * decide alike, because their preceding logs are identical. A record that declares an offset gap
 * continues the log at any higher position.
 */
public final class PositionedRecordCodec implements RecordCodec {

    @Override
    public @Nullable ByteBuffer encode(ByteBuffer data, long position) {
        return data.hasRemaining() && BatchRecord.of(data).follows(position)
                ? data.duplicate()
                : null;
    }

    @Override
    public ByteBuffer decode(ByteBuffer record) {
        return record.duplicate();
    }
}
