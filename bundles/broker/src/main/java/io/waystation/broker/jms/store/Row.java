package io.waystation.broker.jms.store;

import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A row of the state table. The fields of its value can be read only once, in the order in which
 * {@link RowWriter} wrote them.
 */
public final class Row {
    private final byte[] key;
    private final byte[] value;
    private int offset;

    public Row(byte[] key, byte[] value) {
        this.key = key;
        this.value = value;
    }

    /** Returns the committed row with the given key, or null if there is none. */
    public static @Nullable Row find(StateTable committed, byte[] key) {
        byte[] value = committed.get(key);
        return value == null ? null : new Row(key, value);
    }

    public byte[] key() {
        return key;
    }

    /** Returns a numeric part of the key, counted from 0. */
    public long keyPart(int index) {
        return Table.part(key, index);
    }

    /** Returns whether the value has more fields, such as those that a later format appended. */
    public boolean hasMore() {
        return offset < value.length;
    }

    public long number() {
        long result = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = value[offset++];
            result |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return result;
            }
        }
    }

    /** Reads what {@link RowWriter#difference} wrote. */
    public long difference(long previous) {
        long zigzag = number();
        return previous + ((zigzag >>> 1) ^ -(zigzag & 1));
    }

    public int integer() {
        return Math.toIntExact(number());
    }

    public boolean flag() {
        return number() != 0;
    }

    public List<Long> numbers() {
        Long[] values = new Long[integer()];
        Arrays.setAll(values, index -> number());
        return List.of(values);
    }

    public String text() {
        int length = integer();
        offset += length;
        return new String(value, offset - length, length, StandardCharsets.UTF_8);
    }
}
