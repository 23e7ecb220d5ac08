package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A request, response or message envelope: a set of typed fields. Each is encoded as an int8 tag, a
 * big-endian int32 length and the value. Values are not copied. Not thread-safe.
 */
public final class JmsFields {
    /** The first {@link #used} elements are fields, each followed by its value. */
    private Object[] slots = new Object[12];

    private int used;

    /** Creates an empty set. */
    public JmsFields() {}

    /**
     * Decodes fields and skips those with unknown tags.
     *
     * @throws io.waystation.wire.WireException if the bytes are malformed
     */
    public static JmsFields decode(byte[] bytes) {
        return decodeFrom(ByteBuffer.wrap(bytes));
    }

    /**
     * Decodes the remaining bytes of a buffer like {@link #decode}. The result does not refer to
     * the buffer.
     */
    public static JmsFields decodeFrom(ByteBuffer in) {
        return decodeWithout(null, in);
    }

    /** Decodes like {@link #decodeFrom}, but leaves one field out, and so does not copy it. */
    public static JmsFields decodeWithout(@Nullable JmsField<?> omitted, ByteBuffer in) {
        try {
            return read(in, false, omitted);
        } catch (BufferUnderflowException e) {
            throw JmsError.INVALID_REQUEST.exception("A JMS field is truncated");
        }
    }

    /**
     * Decodes one field without copying the others, or returns null if it is absent.
     *
     * @throws io.waystation.wire.WireException if the bytes up to that field's end are malformed
     */
    public static <T> @Nullable T peek(byte[] bytes, JmsField<T> field) {
        try {
            for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
                int tag = in.get() & 0xFF;
                int end = FieldType.endOfSized(in);
                if (tag == field.tag) {
                    return field.type.decodeBefore(end, in);
                }
                in.position(end);
            }
            return null;
        } catch (BufferUnderflowException e) {
            throw JmsError.INVALID_REQUEST.exception("A JMS field is truncated");
        }
    }

    static JmsFields read(ByteBuffer in, boolean isNested, @Nullable JmsField<?> omitted) {
        JmsFields result = new JmsFields();
        while (in.hasRemaining()) {
            JmsField<?> field = JmsField.of(in.get() & 0xFF);
            int end = FieldType.endOfSized(in);
            if (field == null || field == omitted) {
                in.position(end);
                continue;
            }
            if (result.has(field) || (isNested && field.type.equals(FieldType.RECORDS))) {
                throw JmsError.INVALID_REQUEST.exception(
                        "Field " + field + " is repeated or nested");
            }
            result.append(field, field.type.decodeBefore(end, in));
            if (in.position() < end) {
                throw JmsError.INVALID_REQUEST.exception("Field " + field + " is too long");
            }
        }
        return result;
    }

    /** Sets a field, or removes it if the value is null, and returns this object. */
    public <T> JmsFields with(JmsField<T> field, @Nullable T value) {
        int index = indexOf(field);
        if (index >= 0) {
            used -= 2;
            System.arraycopy(slots, index + 2, slots, index, used - index);
            Arrays.fill(slots, used, used + 2, null);
        }
        if (value != null) {
            append(field, value);
        }
        return this;
    }

    private void append(JmsField<?> field, Object value) {
        if (used == slots.length) {
            slots = Arrays.copyOf(slots, 2 * used);
        }
        slots[used++] = field;
        slots[used++] = value;
    }

    private int indexOf(JmsField<?> field) {
        for (int i = 0; i < used; i += 2) {
            if (slots[i] == field) {
                return i;
            }
        }
        return -1;
    }

    public boolean has(JmsField<?> field) {
        return indexOf(field) >= 0;
    }

    /** Returns a field's value, or null if it is absent. */
    @SuppressWarnings("unchecked") // The cast is safe, because a value is only ever stored under a
    // field of its own type.
    public <T> @Nullable T find(JmsField<T> field) {
        int index = indexOf(field);
        return index < 0 ? null : (T) slots[index + 1];
    }

    /**
     * Returns a required field's value.
     *
     * @throws io.waystation.wire.WireException if it is absent
     */
    public <T> T get(JmsField<T> field) {
        T value = find(field);
        if (value == null) {
            throw JmsError.INVALID_REQUEST.exception("Field " + field + " is missing");
        }
        return value;
    }

    /** Returns an optional field's value. */
    public <T> T get(JmsField<T> field, T ifAbsent) {
        T value = find(field);
        return value == null ? ifAbsent : value;
    }

    /** Returns whether a flag is present and true. */
    public boolean is(JmsField<Boolean> flag) {
        return get(flag, false);
    }

    /** Encodes the fields in the order in which they were set. */
    public byte[] encode() {
        Encoding out = new Encoding();
        encodeTo(out);
        return out.toBytes();
    }

    void encodeTo(Encoding out) {
        for (int i = 0; i < used; i += 2) {
            encodeField((JmsField<?>) slots[i], out);
        }
    }

    private <T> void encodeField(JmsField<T> field, Encoding out) {
        out.room(1).put((byte) field.tag);
        out.addSized(field.type, get(field));
    }

    @Override
    public String toString() {
        List<Object> fields = new ArrayList<>();
        for (int i = 0; i < used; i += 2) {
            fields.add(slots[i]);
        }
        return fields.toString();
    }
}
