package io.waystation.raft.storage;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The codec for proposals that are already batch records with a position assigned by the leader.
 * Empty data, or a record that does not continue the log, becomes a no-op. All members reach the
 * same result, because their preceding logs are identical. A record that declares an offset gap may
 * start at any higher position.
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
