package io.waystation.broker.group.format;

import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;

/**
 * Encodes and decodes the JMS log entries. They record the master's decisions as puts and deletes
 * in the state table, so applying them needs neither message selectors nor a clock. The layouts are
 * part of the disk format.
 *
 * <p>A {@code JMS_PAYLOAD} entry holds a JMS message or a chunk of one, and is addressed by its log
 * position. A {@code JMS_STATE} entry repeats the following fields for each change:
 *
 * <pre>
 * int8   operation: 0 = delete, 1 = put, 2 = put of a key that does not exist yet
 * int16  key length
 * bytes  key
 * int32  value length (omitted for a delete)
 * bytes  value (omitted for a delete)
 * </pre>
 */
public final class JmsEntries {
    /** The first byte of every JMS key in the state table. */
    public static final byte KEY_PREFIX = 'J';

    private static final byte DELETE = 0;
    private static final byte PUT = 1;
    private static final byte INSERT = 2;

    private JmsEntries() {}

    /**
     * Returns an upper bound on the body size of a {@code JMS_STATE} entry with the given changes.
     */
    public static int lengthMax(StateChanges changes) {
        int[] length = {0};
        changes.forEach((key, value) ->
                length[0] +=
                        1
                                + Short.BYTES
                                + key.length
                                + Integer.BYTES
                                + (value == null ? 0 : value.length));
        return length[0];
    }

    public static void write(BatchBuilder batch, StateChanges changes, int lengthMax) {
        ByteBuffer out = batch.beginEntry(EntryKind.JMS_STATE, EntryCodec.VERSION, lengthMax);
        changes.visit((key, value, isNew) -> {
            out.put(value == null ? DELETE : isNew ? INSERT : PUT);
            out.putShort((short) key.length).put(key);
            if (value != null) {
                out.putInt(value.length).put(value);
            }
        });
        batch.endEntry();
    }

    public static void apply(ByteBuffer body, StateChanges changes) {
        while (body.hasRemaining()) {
            byte operation = body.get();
            byte[] key = read(body, body.getShort());
            Check.that(key[0] == KEY_PREFIX, "a JMS entry changes key prefix %s", key[0]);
            switch (operation) {
                case DELETE -> changes.delete(key);
                case PUT -> changes.put(key, read(body, body.getInt()));
                case INSERT -> changes.putNew(key, read(body, body.getInt()));
                default ->
                        throw new WaystationException(
                                WaystationException.Category.FATAL,
                                "Unknown JMS row operation " + operation);
            }
        }
    }

    private static byte[] read(ByteBuffer body, int length) {
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }

    /** Decodes the body of a {@code JMS_STATE} entry. */
    public static StateChanges changesOf(ByteBuffer body) {
        StateChanges changes = new StateChanges();
        apply(body, changes);
        return changes;
    }
}
