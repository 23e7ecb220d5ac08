package io.waystation.raft.storage;

import io.waystation.spi.Check;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;

/**
 * Stores each command as the only entry of a batch record. Only one thread at a time may encode.
 */
public final class CommandCodec implements RecordCodec {
    private static final int INITIAL_BYTES = 4 << 10;
    private static final int VERSION = 1;

    private final BatchBuilder builder = new BatchBuilder(INITIAL_BYTES);

    @Override
    public ByteBuffer encode(ByteBuffer data, long position) {
        builder.begin(position, 0);
        builder.beginEntry(EntryKind.COMMAND, VERSION, data.remaining()).put(data.duplicate());
        builder.endEntry();
        ByteBuffer record = builder.finish().bytes();
        return ByteBuffer.allocate(record.remaining()).put(record).flip();
    }

    @Override
    public ByteBuffer decode(ByteBuffer record) {
        BatchRecord.Entries entries = BatchRecord.of(record).entries();
        Check.that(
                entries.next() && entries.kind() == EntryKind.COMMAND,
                "a record of a Raft group holds no command");
        return entries.body();
    }
}
