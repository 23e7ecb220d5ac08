package io.waystation.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The extension fields of a header, stored as offsets into one byte array and decoded lazily. A
 * received table points into the header's bytes, and added fields are appended after them. If a
 * name occurs twice, the last occurrence wins. Not thread-safe.
 */
final class FieldTable {

    /** The maximum number of fields per header. Clients send about 20. */
    static final int FIELDS_MAX = 512;

    private static final int SPAN = 5;
    private static final byte[] NO_BYTES = {};
    private static final int[] NO_SPANS = {};
    private static final int FIRST_BYTES = 192;
    private static final int FIRST_SPANS = 16 * SPAN;

    private byte[] bytes;
    private int end;

    /**
     * The location of each field in the byte array, as five consecutive ints: name offset, name
     * length, value offset, value length, and the {@link String#hashCode} of an ASCII name.
     */
    private int[] spans = NO_SPANS;

    private int count;

    FieldTable() {
        this(NO_BYTES);
    }

    /** Creates a table over a received header, and takes ownership of the array. */
    FieldTable(byte[] header) {
        bytes = header;
        end = header.length;
    }

    int count() {
        return count;
    }

    byte[] bytes() {
        return bytes;
    }

    int nameStart(int field) {
        return spans[field * SPAN];
    }

    int nameLength(int field) {
        return spans[field * SPAN + 1];
    }

    int valueStart(int field) {
        return spans[field * SPAN + 2];
    }

    int valueLength(int field) {
        return spans[field * SPAN + 3];
    }

    String name(int field) {
        return text(nameStart(field), nameLength(field));
    }

    String value(int field) {
        return text(valueStart(field), valueLength(field));
    }

    ByteBuffer valueBytes(int field) {
        return ByteBuffer.wrap(bytes, valueStart(field), valueLength(field)).slice();
    }

    private String text(int start, int length) {
        return new String(bytes, start, length, StandardCharsets.UTF_8);
    }

    /** Returns the index of the last field with the given ASCII name, or -1. */
    int find(String name) {
        int hash = name.hashCode();
        for (int field = count - 1; field >= 0; field--) {
            if (spans[field * SPAN + 4] == hash
                    && nameLength(field) == name.length()
                    && matches(nameStart(field), name)) {
                return field;
            }
        }
        return -1;
    }

    /** Returns the field indexes sorted by name, with only the last occurrence of each name. */
    int[] byName() {
        int[] sorted = new int[count];
        int names = 0;
        for (int field = count - 1; field >= 0; field--) {
            int from = 0;
            int to = names;
            while (from < to) {
                int middle = (from + to) >>> 1;
                if (compareNames(sorted[middle], field) < 0) {
                    from = middle + 1;
                } else {
                    to = middle;
                }
            }
            if (from == names || compareNames(sorted[from], field) != 0) {
                System.arraycopy(sorted, from, sorted, from + 1, names - from);
                sorted[from] = field;
                names++;
            }
        }
        return Arrays.copyOf(sorted, names);
    }

    private int compareNames(int one, int other) {
        int length = Math.min(nameLength(one), nameLength(other));
        for (int i = 0; i < length; i++) {
            int difference =
                    (bytes[nameStart(one) + i] & 0xff) - (bytes[nameStart(other) + i] & 0xff);
            if (difference != 0) {
                return difference;
            }
        }
        return nameLength(one) - nameLength(other);
    }

    private boolean matches(int start, String name) {
        for (int i = 0; i < name.length(); i++) {
            if (bytes[start + i] != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Adds a field whose name and value are already in the byte array. */
    void addSpan(int nameStart, int nameLength, int valueStart, int valueLength) {
        if (count == FIELDS_MAX) {
            throw new FrameException("more than " + FIELDS_MAX + " header fields");
        }
        int at = count * SPAN;
        if (at == spans.length) {
            spans = Arrays.copyOf(spans, Math.max(FIRST_SPANS, 2 * at));
        }
        spans[at] = nameStart;
        spans[at + 1] = nameLength;
        spans[at + 2] = valueStart;
        spans[at + 3] = valueLength;
        int hash = 0;
        for (int i = 0; i < nameLength; i++) {
            hash = 31 * hash + bytes[nameStart + i];
        }
        spans[at + 4] = hash;
        count++;
    }

    void add(String name, String value) {
        byte[] text = value.getBytes(StandardCharsets.UTF_8);
        int valueStart = putName(name, text.length);
        System.arraycopy(text, 0, bytes, valueStart, text.length);
        finish(name, valueStart, text.length);
    }

    void add(String name, long value) {
        int length = Decimal.length(value);
        int valueStart = putName(name, length);
        Decimal.put(value, bytes, valueStart, length);
        finish(name, valueStart, length);
    }

    void add(String name, ByteBuffer value) {
        int length = value.remaining();
        int valueStart = putName(name, length);
        value.duplicate().get(bytes, valueStart, length);
        finish(name, valueStart, length);
    }

    private int putName(String name, int valueLength) {
        int needed = end + name.length() + valueLength;
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.max(FIRST_BYTES, needed), 2 * end));
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c > 0x7f) {
                throw new IllegalArgumentException("field name is not ASCII: " + name);
            }
            bytes[end + i] = (byte) c;
        }
        return end + name.length();
    }

    private void finish(String name, int valueStart, int valueLength) {
        addSpan(end, name.length(), valueStart, valueLength);
        end = valueStart + valueLength;
    }

    void remove(String name) {
        for (int field = find(name); field >= 0; field = find(name)) {
            int from = (field + 1) * SPAN;
            System.arraycopy(spans, from, spans, from - SPAN, count * SPAN - from);
            count--;
        }
    }

    long longValue(int field, String name, String type, long min, long max) {
        int start = valueStart(field);
        int length = valueLength(field);
        long value = Decimal.parse(bytes, start, length);
        boolean valid = value != Decimal.INVALID || Decimal.isLongMin(bytes, start, length);
        if (!valid || value < min || value > max) {
            throw FieldException.illTyped(name, type, value(field));
        }
        return value;
    }

    boolean booleanValue(int field, String name) {
        int start = valueStart(field);
        int length = valueLength(field);
        if (Decimal.equalsIgnoreCase(bytes, start, length, "true")
                || Decimal.equalsIgnoreCase(bytes, start, length, "1")) {
            return true;
        }
        if (Decimal.equalsIgnoreCase(bytes, start, length, "false")
                || Decimal.equalsIgnoreCase(bytes, start, length, "0")) {
            return false;
        }
        throw FieldException.illTyped(name, "true or false", value(field));
    }
}
