package io.waystation.raft.storage;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The codec for proposals that are already batch records, with a log position assigned by the
 * leader. A record must start at the end of the log, or at any higher position if it declares an
 * offset gap. Any other record, and empty data, is stored as a no-op. All members make the same
 * decision, because their logs are identical up to that point.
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
