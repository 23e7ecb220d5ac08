package io.waystation.controller.protocol;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Writes big-endian fields sequentially into a buffer that grows as needed. {@link Decoder} reads
 * them.
 */
final class Encoder {
    private static final int INITIAL_BYTES = 256;

    private ByteBuffer bytes = ByteBuffer.allocate(INITIAL_BYTES);

    /** Returns the encoded bytes. The encoder must not be used afterwards. */
    ByteBuffer finish() {
        return bytes.flip();
    }

    Encoder tag(int unsignedByte) {
        ensureCapacity(Byte.BYTES).put((byte) unsignedByte);
        return this;
    }

    Encoder flag(boolean flag) {
        return tag(flag ? 1 : 0);
    }

    Encoder number(long number) {
        ensureCapacity(Long.BYTES).putLong(number);
        return this;
    }

    Encoder text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        ensureCapacity(Integer.BYTES + utf8.length).putInt(utf8.length).put(utf8);
        return this;
    }

    Encoder texts(Map<String, String> texts) {
        return each(
                texts.entrySet(), (each, text) -> each.text(text.getKey()).text(text.getValue()));
    }

    Encoder group(GroupName group) {
        return text(group.value());
    }

    Encoder node(NodeId node) {
        return text(node.value());
    }

    /**
     * Writes a node id, or an empty string for null. This is unambiguous because ids are never
     * empty.
     */
    Encoder nullableNode(@Nullable NodeId node) {
        return text(node == null ? "" : node.value());
    }

    Encoder term(Term term) {
        return number(term.value());
    }

    <T> Encoder each(Collection<T> items, BiConsumer<Encoder, T> write) {
        ensureCapacity(Integer.BYTES).putInt(items.size());
        items.forEach(item -> write.accept(this, item));
        return this;
    }

    <T> Encoder nullable(@Nullable T item, BiConsumer<Encoder, T> write) {
        flag(item != null);
        if (item != null) {
            write.accept(this, item);
        }
        return this;
    }

    private ByteBuffer ensureCapacity(int length) {
        if (bytes.remaining() < length) {
            int capacity = Math.max(2 * bytes.capacity(), bytes.position() + length);
            bytes = ByteBuffer.allocate(capacity).put(bytes.flip());
        }
        return bytes;
    }
}
