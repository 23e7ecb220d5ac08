package io.waystation.wire.message;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * A reusable view of one message in a buffer; see {@link #wrap}. It reads fields in place and
 * allocates only for getters that return objects. It never changes the buffer's position or limit.
 * Not thread-safe.
 */
public final class StoredMessage {

    static final HostAddress NO_HOST =
            HostAddress.read(ByteBuffer.allocate(HostAddress.V4_BYTES), 0, false);

    /** The minimum size of an encoded message. */
    public static final int BYTES_MIN = Layout.FIXED_BYTES + 2 * HostAddress.V4_BYTES + Byte.BYTES;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int start;
    private int totalSize;
    private int storeTimestampAt;
    private int tail;
    private int bodyLength;
    private int topicAt;
    private int topicLength;
    private int propertiesAt;
    private int propertiesLength;

    /**
     * Wraps the message that starts at the given buffer index, and validates its length fields. It
     * does not verify the body's checksum; see {@link #bodyIsIntact}.
     *
     * @throws MessageFormatException if there is no complete message before the buffer's limit
     */
    public StoredMessage wrap(ByteBuffer in, int at) {
        int available = in.limit() - at;
        if (at < 0 || available < BYTES_MIN) {
            throw malformed("no room for a message", available);
        }
        buffer = in;
        start = at;
        totalSize = in.getInt(at + Layout.TOTAL_SIZE);
        int magic = in.getInt(at + Layout.MAGIC);
        if (magic != Layout.MAGIC_V1 && magic != Layout.MAGIC_V2) {
            throw malformed("unknown magic number", magic);
        }
        if (totalSize < BYTES_MIN || totalSize > available) {
            throw malformed("size not inside the buffer", totalSize);
        }
        locate(at + totalSize, magic == Layout.MAGIC_V2);
        return this;
    }

    /** Returns whether the message at the buffer's position has a topic of more than 127 bytes. */
    public static boolean hasLongTopic(ByteBuffer message) {
        return message.getInt(message.position() + Layout.MAGIC) == Layout.MAGIC_V2;
    }

    private void locate(int end, boolean longTopic) {
        int sysFlag = sysFlag();
        storeTimestampAt =
                start + Layout.BORN_HOST + Layout.hostBytes(sysFlag, SysFlag.BORN_HOST_V6);
        tail = storeTimestampAt + Long.BYTES + Layout.hostBytes(sysFlag, SysFlag.STORE_HOST_V6);
        bodyLength = length(tail + Layout.BODY_LENGTH, Integer.BYTES, end, "body");
        int topicLengthAt = tail + Layout.BODY + bodyLength;
        int topicLengthBytes = longTopic ? Short.BYTES : Byte.BYTES;
        topicLength = length(topicLengthAt, topicLengthBytes, end, "topic");
        topicAt = topicLengthAt + topicLengthBytes;
        int propertiesLengthAt = topicAt + topicLength;
        propertiesAt = propertiesLengthAt + Short.BYTES;
        propertiesLength = end - propertiesAt;
        // Compare only the low 16 bits of the properties length. The field has overflowed in some
        // retry and dead-letter messages that are already stored.
        if (propertiesLength < 0
                || buffer.getShort(propertiesLengthAt) != (short) propertiesLength) {
            throw malformed("parts do not add up to size", totalSize);
        }
    }

    /**
     * Reads a length field, and checks that the field and its data end at or before {@code end}.
     */
    private int length(int at, int width, int end, String what) {
        if (at + width > end) {
            throw malformed("truncated before the length of " + what, totalSize);
        }
        int length =
                width == Integer.BYTES
                        ? buffer.getInt(at)
                        : width == Short.BYTES ? buffer.getShort(at) : buffer.get(at);
        if (length < 0 || length > end - at - width) {
            throw malformed("impossible length of " + what, length);
        }
        return length;
    }

    private static MessageFormatException malformed(String what, int value) {
        return new MessageFormatException("stored message: " + what + ": " + value);
    }

    /** Returns the size of the complete message in bytes. */
    public int totalSize() {
        return totalSize;
    }

    public int bodyCrc() {
        return buffer.getInt(start + Layout.BODY_CRC);
    }

    public int queueId() {
        return buffer.getInt(start + Layout.QUEUE_ID);
    }

    /** Returns the application-defined flag. */
    public int flag() {
        return buffer.getInt(start + Layout.FLAG);
    }

    public long queueOffset() {
        return buffer.getLong(start + Layout.QUEUE_OFFSET);
    }

    public long physicalOffset() {
        return buffer.getLong(start + Layout.PHYSICAL_OFFSET);
    }

    /** Returns the {@link SysFlag} bits. */
    public int sysFlag() {
        return buffer.getInt(start + Layout.SYS_FLAG);
    }

    /** Returns the creation time, in epoch ms. */
    public long bornTimestamp() {
        return buffer.getLong(start + Layout.BORN_TIMESTAMP);
    }

    public HostAddress bornHost() {
        boolean v6 = (sysFlag() & SysFlag.BORN_HOST_V6) != 0;
        return HostAddress.read(buffer, start + Layout.BORN_HOST, v6);
    }

    /** Returns the store time, in epoch ms. */
    public long storeTimestamp() {
        return buffer.getLong(storeTimestampAt);
    }

    public HostAddress storeHost() {
        boolean v6 = (sysFlag() & SysFlag.STORE_HOST_V6) != 0;
        return HostAddress.read(buffer, storeTimestampAt + Long.BYTES, v6);
    }

    public int reconsumeTimes() {
        return buffer.getInt(tail + Layout.RECONSUME_TIMES);
    }

    public long preparedTransactionOffset() {
        return buffer.getLong(tail + Layout.PREPARED_OFFSET);
    }

    public int bodyLength() {
        return bodyLength;
    }

    /** Returns a view of the body. */
    public ByteBuffer body() {
        return slice(tail + Layout.BODY, bodyLength);
    }

    /** Returns whether the body matches its stored checksum. */
    public boolean bodyIsIntact() {
        CRC32 crc = new CRC32();
        crc.update(body());
        return ((int) crc.getValue() & 0x7fffffff) == bodyCrc();
    }

    public String topic() {
        return new String(topicBytes(), StandardCharsets.UTF_8);
    }

    /** Returns a copy of the topic's UTF-8 bytes. */
    public byte[] topicBytes() {
        byte[] bytes = new byte[topicLength];
        slice(topicAt, topicLength).get(bytes);
        return bytes;
    }

    /** Returns a view of the property block. */
    public ByteBuffer propertiesBytes() {
        return slice(propertiesAt, propertiesLength);
    }

    /** Returns one property's value, or null, without decoding the others. */
    public @Nullable String property(String name) {
        return MessageProperties.get(buffer, propertiesAt, propertiesLength, name);
    }

    /**
     * Returns the hash of the TAGS property, which tag subscriptions filter on; 0 if there is no
     * tag.
     */
    public int tagHash() {
        return MessageProperties.hashOf(buffer, propertiesAt, propertiesLength, PropertyName.TAGS);
    }

    /** Returns a view of the complete message. */
    public ByteBuffer bytes() {
        return slice(start, totalSize);
    }

    /** Returns the broker-assigned id; see {@link OffsetMessageId}. */
    public String offsetMessageId() {
        return OffsetMessageId.encode(storeHost(), physicalOffset());
    }

    private ByteBuffer slice(int from, int length) {
        ByteBuffer view = buffer.duplicate();
        view.limit(from + length).position(from);
        return view.slice();
    }

    // The methods below set the fields that are assigned when the message is appended to the log.

    /** Sets queue offset, physical offset and store time of an encoded message. */
    public static void stamp(
            ByteBuffer buffer, int at, long queueOffset, long physicalOffset, long storeTimeMs) {
        buffer.putLong(at + Layout.QUEUE_OFFSET, queueOffset);
        buffer.putLong(at + Layout.PHYSICAL_OFFSET, physicalOffset);
        int sysFlag = buffer.getInt(at + Layout.SYS_FLAG);
        int born = Layout.hostBytes(sysFlag, SysFlag.BORN_HOST_V6);
        buffer.putLong(at + Layout.BORN_HOST + born, storeTimeMs);
    }

    /** Overwrites the queue id of an encoded message in place. */
    public static void stampQueue(ByteBuffer buffer, int at, int queueId) {
        buffer.putInt(at + Layout.QUEUE_ID, queueId);
    }
}
