package io.waystation.controller.protocol;

import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads the fields that {@link Encoder} writes. Malformed input causes a {@link
 * WaystationException} of category {@code ERROR}.
 */
final class Decoder {
    private final ByteBuffer bytes;

    private Decoder(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /**
     * Decodes an entire buffer.
     *
     * @throws WaystationException ({@code ERROR}) if the buffer is truncated, has trailing bytes or
     *     contains an invalid value
     */
    static <T> T decodeFully(ByteBuffer bytes, Function<Decoder, T> read) {
        Decoder decoder = new Decoder(bytes.duplicate());
        T result = decoder.checked(read);
        Check.input(
                !decoder.bytes.hasRemaining(),
                "%s trailing bytes in a controller message",
                decoder.bytes.remaining());
        return result;
    }

    private <T> T checked(Function<Decoder, T> read) {
        try {
            return read.apply(this);
        } catch (BufferUnderflowException e) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, "A controller message is truncated", e);
        }
    }

    static WaystationException unknown(String type, int number) {
        return new WaystationException(
                WaystationException.Category.ERROR,
                "The controller does not know the " + type + " " + number);
    }

    boolean hasRemaining() {
        return bytes.hasRemaining();
    }

    int tag() {
        return Byte.toUnsignedInt(bytes.get());
    }

    boolean flag() {
        return tag() != 0;
    }

    long number() {
        return bytes.getLong();
    }

    String text() {
        byte[] utf8 = new byte[size()];
        bytes.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    Map<String, String> texts() {
        Map<String, String> texts = new HashMap<>();
        each(each -> texts.put(each.text(), each.text()));
        return texts;
    }

    GroupName group() {
        return new GroupName(text());
    }

    NodeId node() {
        return new NodeId(text());
    }

    @Nullable NodeId nullableNode() {
        String id = text();
        return id.isEmpty() ? null : new NodeId(id);
    }

    Term term() {
        long value = bytes.getLong();
        Check.input(value >= 0, "term %s", value);
        return new Term(value);
    }

    <T> List<T> each(Function<Decoder, T> read) {
        int size = size();
        List<T> items = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            items.add(read.apply(this));
        }
        return items;
    }

    <T> @Nullable T nullable(Function<Decoder, T> read) {
        return flag() ? read.apply(this) : null;
    }

    /**
     * Reads a length or an element count. It cannot exceed the remaining bytes, because each
     * element occupies at least one byte.
     */
    private int size() {
        int size = bytes.getInt();
        Check.input(
                size >= 0 && size <= bytes.remaining(),
                "a size of %s with %s bytes left",
                size,
                bytes.remaining());
        return size;
    }
}
