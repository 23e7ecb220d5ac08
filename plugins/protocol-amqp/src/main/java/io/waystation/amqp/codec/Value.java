package io.waystation.amqp.codec;

import io.netty.buffer.ByteBuf;
import io.waystation.spi.protocol.ProtocolException;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/**
 * A well-formed value in its encoded bytes, which must not change. Methods that expect another type
 * throw a {@link ProtocolException}. Immutable.
 */
public final class Value {
    /** The value of an absent field. */
    public static final Value NULL = new Value(new byte[] {0x40}, 0, 1);

    private final byte[] bytes;
    private final int start;
    private final int end;

    /** The families of types that the plugin distinguishes. */
    public enum Type {
        NULL,
        STRING,
        BINARY,
        LIST,
        MAP,
        ULONG,
        UUID,
        /** The other types that JMS has too. */
        PRIMITIVE,
        /** Symbols, timestamps, small unsigned numbers, decimals, arrays and described types. */
        OTHER
    }

    private Value(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
    }

    /** Checks and returns the value that begins at an index, and ends at the limit or earlier. */
    public static Value at(byte[] bytes, int start, int limit) {
        return new Value(bytes, start, new Syntax(bytes, start).check(limit));
    }

    /** Returns the index after the value. */
    public int end() {
        return end;
    }

    /** Returns the number of encoded bytes. */
    public int length() {
        return end - start;
    }

    public Type type() {
        return switch (code()) {
            case 0x40 -> Type.NULL;
            case 0xa1, 0xb1 -> Type.STRING;
            case 0xa0, 0xb0 -> Type.BINARY;
            case 0x45, 0xc0, 0xd0 -> Type.LIST;
            case 0xc1, 0xd1 -> Type.MAP;
            case 0x44, 0x53, 0x80 -> Type.ULONG;
            case 0x98 -> Type.UUID;
            case 0x41, 0x42, 0x56, 0x51, 0x61, 0x54, 0x71, 0x55, 0x81, 0x72, 0x82 -> Type.PRIMITIVE;
            case 0x73 -> data() <= Character.MAX_VALUE ? Type.PRIMITIVE : Type.OTHER;
            default -> Type.OTHER;
        };
    }

    public boolean isNull() {
        return code() == 0x40;
    }

    /** Returns whether {@link #toSimple} keeps the type. */
    public boolean isSimple() {
        return switch (type()) {
            case NULL, STRING, BINARY, PRIMITIVE -> true;
            default -> false;
        };
    }

    /**
     * Returns the nearest simple value of JMS. Unsigned numbers and timestamps become longs, and
     * symbols and UUIDs strings. It is null for decimals, collections and described types.
     */
    public @Nullable Object toSimple() {
        return switch (code()) {
            case 0x41 -> true;
            case 0x42 -> false;
            case 0x56 -> Boolean.valueOf(data() != 0);
            case 0x51 -> Byte.valueOf((byte) data());
            case 0x61 -> Short.valueOf((short) data());
            case 0x54 -> Integer.valueOf((byte) data());
            case 0x71 -> Integer.valueOf((int) data());
            case 0x55 -> Long.valueOf((byte) data());
            case 0x43, 0x44, 0x50, 0x52, 0x53, 0x60, 0x70, 0x80, 0x81, 0x83 -> Long.valueOf(data());
            case 0x72 -> Float.valueOf(Float.intBitsToFloat((int) data()));
            case 0x82 -> Double.valueOf(Double.longBitsToDouble(data()));
            case 0x73 -> isSimple() ? Character.valueOf((char) data()) : null;
            case 0x98 ->
                    new UUID(unsigned(bytes, start + 1, 8), unsigned(bytes, start + 9, 8))
                            .toString();
            case 0xa0, 0xb0 -> binary();
            case 0xa1, 0xb1, 0xa3, 0xb3 ->
                    new String(bytes, content(), end - content(), StandardCharsets.UTF_8);
            default -> null;
        };
    }

    /** Returns a string or a symbol, or null for null. */
    public @Nullable String text() {
        Object value = toSimple();
        require(isNull() || value instanceof String, "a string");
        return (String) value;
    }

    /** Returns a whole number or a timestamp, or the default for null. */
    public long number(long absent) {
        if (isNull()) {
            return absent;
        } else if (toSimple() instanceof Number number) {
            return number.longValue();
        }
        throw Syntax.malformed("a number was expected");
    }

    public boolean isTrue() {
        return toSimple() instanceof Boolean flag && flag;
    }

    public byte[] binary() {
        require(type() == Type.BINARY, "a binary");
        return Arrays.copyOfRange(bytes, content(), end);
    }

    public Descriptor descriptor() {
        return code() == 0 ? Descriptor.of(following(start + 1).toSimple()) : Descriptor.OTHER;
    }

    /** Returns the value that a described type wraps. */
    public Value described() {
        require(code() == 0, "a described type");
        return following(following(start + 1).end);
    }

    /** Returns the number of a list's elements, or of a map's keys and values; 0 for null. */
    public int count() {
        require(isNull() || type() == Type.LIST || type() == Type.MAP, "a list or a map");
        return (int) unsigned(bytes, content(), Syntax.widthOf(code()));
    }

    /** Returns the first elements of a list, with {@link #NULL} for those that it lacks. */
    public Value[] fields(int wanted) {
        Value[] fields = new Value[wanted];
        int count = count();
        int position = content() + Syntax.widthOf(code());
        for (int i = 0; i < wanted; i++) {
            fields[i] = i < count ? following(position) : NULL;
            position = fields[i].end;
        }
        return fields;
    }

    /** Returns a map's keys and values in turn; none for null. */
    public Value[] entries() {
        require(isNull() || type() == Type.MAP, "a map");
        return fields(count());
    }

    void writeTo(ByteBuf out) {
        out.writeBytes(bytes, start, length());
    }

    static long unsigned(byte[] bytes, int position, int width) {
        long number = 0;
        for (int i = 0; i < width; i++) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(bytes[position + i]);
        }
        return number;
    }

    private int code() {
        return Byte.toUnsignedInt(bytes[start]);
    }

    private long data() {
        return unsigned(bytes, start + 1, length() - 1);
    }

    private int content() {
        return start + 1 + Syntax.widthOf(code());
    }

    private Value following(int position) {
        int code = Byte.toUnsignedInt(bytes[position]);
        if (code == 0) {
            return new Value(bytes, position, following(following(position + 1).end).end);
        }
        int width = Syntax.widthOf(code);
        int size = Syntax.isSized(code) ? (int) unsigned(bytes, position + 1, width) : 0;
        return new Value(bytes, position, position + 1 + width + size);
    }

    private static void require(boolean holds, String expected) {
        if (!holds) {
            throw Syntax.malformed(expected + " was expected");
        }
    }
}
