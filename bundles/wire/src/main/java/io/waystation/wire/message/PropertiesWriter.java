package io.waystation.wire.message;

import io.waystation.wire.CodedMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds a property block, usually from an existing one: call {@link #load}, then {@link #put} and
 * {@link #remove}. Reusable; not thread-safe.
 */
public final class PropertiesWriter {

    private byte[] bytes = new byte[256];
    private int length;

    /** Removes all properties. */
    public PropertiesWriter reset() {
        length = 0;
        return this;
    }

    /**
     * Replaces the content with the buffer's remaining bytes, without changing its position or
     * limit.
     */
    public PropertiesWriter load(ByteBuffer block) {
        length = 0;
        int count = block.remaining();
        ensure(count + 1);
        block.duplicate().get(bytes, 0, count);
        length = count;
        if (count > 0 && bytes[count - 1] != MessageProperties.VALUE_END) {
            bytes[length++] = MessageProperties.VALUE_END;
        }
        return this;
    }

    /**
     * Sets a property by removing any old value and appending the new one.
     *
     * @throws MessageFormatException if the name is empty, or if name or value contains U+0001 or
     *     U+0002
     */
    public PropertiesWriter put(String name, String value) {
        remove(name);
        return append(name, value);
    }

    /** Appends a property like {@link #put}, but requires that the name is not present yet. */
    public PropertiesWriter append(String name, String value) {
        byte[] nameBytes = checked(name);
        byte[] valueBytes = checked(value);
        if (nameBytes.length == 0) {
            throw new MessageFormatException(
                    CodedMessage.of("PROPERTY_NAME", "a property name must not be empty")
                            .at("userProperties"));
        }
        ensure(nameBytes.length + valueBytes.length + 2);
        add(nameBytes, MessageProperties.NAME_END);
        add(valueBytes, MessageProperties.VALUE_END);
        return this;
    }

    private static byte[] checked(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        for (byte b : utf8) {
            if (b == MessageProperties.NAME_END || b == MessageProperties.VALUE_END) {
                throw new MessageFormatException("\\u0001 or \\u0002 in a property");
            }
        }
        return utf8;
    }

    private void add(byte[] text, byte end) {
        System.arraycopy(text, 0, bytes, length, text.length);
        length += text.length;
        bytes[length++] = end;
    }

    /** Removes all properties with the given name. */
    public PropertiesWriter remove(String name) {
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        int entry = 0;
        while (entry < length) {
            int end = entry;
            while (bytes[end] != MessageProperties.VALUE_END) {
                end++;
            }
            if (startsWith(entry, end, nameBytes)) {
                System.arraycopy(bytes, end + 1, bytes, entry, length - end - 1);
                length -= end + 1 - entry;
            } else {
                entry = end + 1;
            }
        }
        return this;
    }

    private boolean startsWith(int entry, int end, byte[] name) {
        int nameEnd = entry + name.length;
        if (nameEnd >= end || bytes[nameEnd] != MessageProperties.NAME_END) {
            return false;
        }
        for (int i = 0; i < name.length; i++) {
            if (bytes[entry + i] != name[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the current size in bytes. A message allows at most 32767. */
    public int length() {
        return length;
    }

    /** Returns a view of the block, which is valid until this writer is used again. */
    public ByteBuffer view() {
        return ByteBuffer.wrap(bytes, 0, length).slice();
    }

    /** Returns a copy of the block. */
    public ByteBuffer toBuffer() {
        return ByteBuffer.wrap(Arrays.copyOf(bytes, length));
    }

    private void ensure(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(length + more, 2 * bytes.length));
        }
    }
}
