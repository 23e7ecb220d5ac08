package io.waystation.broker.group.format;

import io.waystation.internal.store.PinLists;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Names the state rows that pin log entries. A pinned entry belongs to no queue, and keeps its
 * position while the store reclaims the space around it. The rows are replicated, so every replica
 * keeps the same entries without running the feature that wrote them.
 *
 * <p>A row may follow its entry in a later record, but must be appended by the same task of the
 * group's executor. It then precedes every reclaim position beyond the entry.
 */
public final class Pins {
    /** The letter of the JMS table that has a row for each referenced payload. */
    public static final char JMS_PAYLOAD_TABLE = 'b';

    /** The letter of the JMS table whose rows list several payloads. */
    public static final char JMS_PAYLOAD_LIST_TABLE = 'G';

    private Pins() {}

    /** Returns the prefixes of the rows' keys. The rest of a key is the entry's int64 position. */
    public static List<byte[]> prefixes() {
        return List.of(pendingPrefix(), new byte[] {JmsEntries.KEY_PREFIX, JMS_PAYLOAD_TABLE});
    }

    /** Returns the prefix of the rows that pin scheduled and half messages. */
    public static byte[] pendingPrefix() {
        return new byte[] {StateKeys.RETAINED, 0};
    }

    /** Returns the rows that pin several entries each. */
    public static List<PinLists> lists() {
        return List.of(new JmsPayloadLists());
    }

    /** A value starts with LEB128 numbers: a position, a count, and the steps to the payloads. */
    private static final class JmsPayloadLists implements PinLists {
        @Override
        public byte[] prefix() {
            return new byte[] {JmsEntries.KEY_PREFIX, JMS_PAYLOAD_LIST_TABLE};
        }

        @Override
        public long[] positions(byte[] value) {
            ByteBuffer row = ByteBuffer.wrap(value);
            long position = number(row);
            long[] positions = new long[Math.toIntExact(number(row))];
            for (int i = 0; i < positions.length; i++) {
                position += number(row);
                positions[i] = position;
            }
            return positions;
        }

        private static long number(ByteBuffer row) {
            long result = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = row.get();
                result |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return result;
                }
            }
        }
    }
}
