package io.waystation.drlink.net;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Decodes a packet from a {@link PacketWriter}. Malformed input causes a {@code
 * WaystationException} of category {@code ERROR}. Not thread-safe.
 */
public final class PacketReader {
    private final ByteBuffer buffer;
    private final int wireBytes;

    PacketReader(ByteBuffer buffer, int wireBytes) {
        this.buffer = buffer;
        this.wireBytes = wireBytes;
    }

    /** Returns the compressed size of the packet in bytes, as it was received. */
    public int wireBytes() {
        return wireBytes;
    }

    /** Reads an int64. */
    public long number() {
        require(buffer.remaining() >= Long.BYTES);
        return buffer.getLong();
    }

    /** Reads a number that must fit an int. */
    public int integer() {
        long value = number();
        require(value == (int) value);
        return (int) value;
    }

    /** Reads a boolean. */
    public boolean flag() {
        return number() != 0;
    }

    /** Reads bytes without copying them. */
    public ByteBuffer bytes() {
        int length = length();
        ByteBuffer slice = buffer.slice(buffer.position(), length);
        buffer.position(buffer.position() + length);
        return slice;
    }

    /** Reads a string. */
    public String text() {
        return StandardCharsets.UTF_8.decode(bytes()).toString();
    }

    /** Reads an enum constant that was encoded as its name. */
    public <T extends Enum<T>> T constant(Class<T> type) {
        try {
            return Enum.valueOf(type, text());
        } catch (IllegalArgumentException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "Unknown " + type.getSimpleName() + " in a link message: upgrade this node",
                    e);
        }
    }

    /** Reads a list. */
    public <T> List<T> list(Function<PacketReader, T> element) {
        List<T> values = new ArrayList<>();
        for (int left = length(); left > 0; left--) {
            values.add(element.apply(this));
        }
        return values;
    }

    /**
     * Returns whether unread fields remain. A later release may append fields to a message: earlier
     * releases ignore them, and a reader uses this method to check whether they were sent.
     */
    public boolean hasMore() {
        return buffer.hasRemaining();
    }

    /** Reads the codes of a wording that was read before. They are optional. */
    public Text withCodes(String english) {
        return Text.decode(english, hasMore() ? text() : "");
    }

    /** Reads a {@linkplain PacketWriter#section section}, whose unread fields are skipped. */
    public PacketReader section() {
        return new PacketReader(bytes(), 0);
    }

    private int length() {
        int length = integer();
        require(length >= 0 && length <= buffer.remaining());
        return length;
    }

    private static void require(boolean condition) {
        Check.input(condition, "Malformed link message");
    }
}
