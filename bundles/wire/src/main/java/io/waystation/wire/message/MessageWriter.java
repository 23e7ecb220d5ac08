package io.waystation.wire.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * Encodes messages directly into a buffer. A writer is reusable: call {@link #reset}, set the
 * fields, then call {@link #write}. Offsets and store time can be patched into the encoded bytes
 * later with {@link StoredMessage#stamp}. Not thread-safe.
 */
public final class MessageWriter {

    private static final int CRC_MASK = 0x7fffffff;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final CRC32 crc = new CRC32();
    private byte[] topic = {};
    private int queueId;
    private int flag;
    private long queueOffset;
    private long physicalOffset;
    private int sysFlag;
    private long bornTimestamp;
    private HostAddress bornHost = StoredMessage.NO_HOST;
    private long storeTimestamp;
    private HostAddress storeHost = StoredMessage.NO_HOST;
    private int reconsumeTimes;
    private long preparedOffset;
    private ByteBuffer body = NOTHING;
    private ByteBuffer properties = NOTHING;

    /** Resets all fields to their defaults. */
    public MessageWriter reset() {
        topic = new byte[0];
        queueId = 0;
        flag = 0;
        offsets(0, 0);
        sysFlag = 0;
        born(0, StoredMessage.NO_HOST);
        stored(0, StoredMessage.NO_HOST);
        reconsumeTimes = 0;
        preparedOffset = 0;
        body = NOTHING;
        properties = NOTHING;
        return this;
    }

    /** Copies all fields from a message, whose buffer must not change until {@link #write}. */
    public MessageWriter copy(StoredMessage from) {
        topic = from.topicBytes();
        queueId = from.queueId();
        flag = from.flag();
        offsets(from.queueOffset(), from.physicalOffset());
        sysFlag = from.sysFlag();
        born(from.bornTimestamp(), from.bornHost());
        stored(from.storeTimestamp(), from.storeHost());
        reconsumeTimes = from.reconsumeTimes();
        preparedOffset = from.preparedTransactionOffset();
        body = from.body();
        properties = from.propertiesBytes();
        return this;
    }

    public MessageWriter topic(String name) {
        return topic(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Sets the topic from its UTF-8 bytes. The array is not copied. */
    public MessageWriter topic(byte[] name) {
        topic = name;
        return this;
    }

    public MessageWriter queueId(int id) {
        queueId = id;
        return this;
    }

    /** Sets the application-defined flag. */
    public MessageWriter flag(int value) {
        flag = value;
        return this;
    }

    /**
     * Sets the queue offset and the physical offset, which locates the message in its broker
     * group's log.
     */
    public MessageWriter offsets(long inQueue, long physical) {
        queueOffset = inQueue;
        physicalOffset = physical;
        return this;
    }

    /** Sets the {@link SysFlag} bits. The address-family bits are derived from the hosts. */
    public MessageWriter sysFlag(int bits) {
        sysFlag = bits;
        return this;
    }

    /** Sets the creation time in epoch ms and the producer's address. */
    public MessageWriter born(long timestampMs, HostAddress host) {
        bornTimestamp = timestampMs;
        bornHost = host;
        return this;
    }

    /** Sets the store time in epoch ms and the address of the broker that has the message. */
    public MessageWriter stored(long timestampMs, HostAddress host) {
        storeTimestamp = timestampMs;
        storeHost = host;
        return this;
    }

    public MessageWriter reconsumeTimes(int times) {
        reconsumeTimes = times;
        return this;
    }

    public MessageWriter preparedTransactionOffset(long offset) {
        preparedOffset = offset;
        return this;
    }

    /**
     * Sets the message body, in the form in which it is sent over the network. The buffer's
     * position and limit are not changed.
     */
    public MessageWriter body(ByteBuffer bytes) {
        body = bytes;
        return this;
    }

    /** Sets the encoded property block. The buffer's position and limit are not changed. */
    public MessageWriter properties(ByteBuffer bytes) {
        properties = bytes;
        return this;
    }

    /** Returns the number of bytes that {@link #write} will write. */
    public int size() {
        int topicLength = topic.length > Layout.TOPIC_V1_BYTES_MAX ? Short.BYTES : Byte.BYTES;
        return Layout.FIXED_BYTES
                + bornHost.length()
                + storeHost.length()
                + body.remaining()
                + topicLength
                + topic.length
                + properties.remaining();
    }

    /**
     * Writes the message at the buffer's position, and advances the position.
     *
     * @return the number of bytes written
     * @throws MessageFormatException if the topic or properties are too long; nothing is written
     *     then
     * @throws java.nio.BufferOverflowException if the buffer is too small
     */
    public int write(ByteBuffer out) {
        check();
        int size = size();
        boolean longTopic = topic.length > Layout.TOPIC_V1_BYTES_MAX;
        out.putInt(size)
                .putInt(longTopic ? Layout.MAGIC_V2 : Layout.MAGIC_V1)
                .putInt(bodyCrc())
                .putInt(queueId)
                .putInt(flag)
                .putLong(queueOffset)
                .putLong(physicalOffset)
                .putInt(fullSysFlag())
                .putLong(bornTimestamp);
        bornHost.write(out);
        out.putLong(storeTimestamp);
        storeHost.write(out);
        out.putInt(reconsumeTimes).putLong(preparedOffset);
        out.putInt(body.remaining()).put(body.duplicate());
        if (longTopic) {
            out.putShort((short) topic.length);
        } else {
            out.put((byte) topic.length);
        }
        out.put(topic);
        out.putShort((short) properties.remaining()).put(properties.duplicate());
        return size;
    }

    private void check() {
        if (topic.length > Layout.TOPIC_V2_BYTES_MAX) {
            throw new MessageFormatException("topic of " + topic.length + " bytes");
        }
        if (properties.remaining() > Layout.PROPERTIES_BYTES_MAX) {
            throw new MessageFormatException(
                    "properties of "
                            + properties.remaining()
                            + " bytes, the limit is "
                            + Layout.PROPERTIES_BYTES_MAX);
        }
    }

    private int bodyCrc() {
        crc.reset();
        crc.update(body.duplicate());
        return (int) crc.getValue() & CRC_MASK;
    }

    private int fullSysFlag() {
        int bits = sysFlag & ~(SysFlag.BORN_HOST_V6 | SysFlag.STORE_HOST_V6);
        bits |= bornHost.isV6() ? SysFlag.BORN_HOST_V6 : 0;
        return bits | (storeHost.isV6() ? SysFlag.STORE_HOST_V6 : 0);
    }
}
