package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** A message that was read from a broker. Immutable; its properties are decoded lazily. */
public final class ReceivedMessage {

    /** The approximate memory overhead per message, in addition to its encoded size. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int INFLATED_BYTES_MAX = 64 * 1024 * 1024;
    private static final int CHUNK_BYTES = 8 * 1024;
    private static final int ZLIB_OTHER = 0x300;

    private final MessageQueue queue;
    private final long offset;
    private final long physicalOffset;
    private final HostAddress storeHost;
    private final HostAddress bornHost;
    private final int sysFlag;
    private final int reconsumeTimes;
    private final long bornAtMs;
    private final long storedAtMs;
    private final byte[] storedBody;
    private final ByteBuffer properties;

    /** Creates a message by copying its fields from a {@link StoredMessage}. */
    ReceivedMessage(StoredMessage stored, MessageQueue queue) {
        this.queue = queue;
        offset = stored.queueOffset();
        physicalOffset = stored.physicalOffset();
        storeHost = stored.storeHost();
        bornHost = stored.bornHost();
        sysFlag = stored.sysFlag();
        reconsumeTimes = stored.reconsumeTimes();
        bornAtMs = stored.bornTimestamp();
        storedAtMs = stored.storeTimestamp();
        storedBody = bytes(stored.body());
        properties = ByteBuffer.wrap(bytes(stored.propertiesBytes()));
    }

    /**
     * Creates a copy of a {@link StoredMessage}. The broker group name in the copy's queue is
     * empty.
     */
    public static ReceivedMessage of(StoredMessage stored) {
        return new ReceivedMessage(stored, new MessageQueue(stored.topic(), "", stored.queueId()));
    }

    /**
     * Decodes all messages in the body of a response.
     *
     * @param queue returns the queue from which a message was read
     */
    static List<ReceivedMessage> decodeAll(
            RemotingCommand response, Function<StoredMessage, MessageQueue> queue) {
        List<ReceivedMessage> messages = new ArrayList<>();
        ByteBuffer body = response.body().nioBuffer();
        StoredMessage view = new StoredMessage();
        for (int at = 0; at < body.limit(); at += view.totalSize()) {
            view.wrap(body, at);
            messages.add(new ReceivedMessage(view, queue.apply(view)));
        }
        return messages;
    }

    /**
     * Returns whether this message's tag matches the subscription. The client must check this
     * because brokers compare only tag hashes.
     */
    boolean matches(SubscriptionData subscription) {
        return subscription.tags().isEmpty() || subscription.tags().contains(tag());
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /**
     * Returns the topic to which the message was originally sent, even if it was read from a retry
     * topic.
     */
    public String topic() {
        String original = property(PropertyName.RETRY_TOPIC);
        return original == null ? queue.topic() : original;
    }

    /** Returns the queue from which the message was read. */
    public MessageQueue queue() {
        return queue;
    }

    /** Returns the message's offset in its queue. */
    public long offset() {
        return offset;
    }

    /**
     * Returns the decompressed body, which the caller must not modify.
     *
     * @throws WaystationException if it is corrupt or uses a compression other than zlib
     */
    public byte[] body() {
        return body(INFLATED_BYTES_MAX);
    }

    /**
     * Returns the body like {@link #body()}, with a lower limit than 64 MiB for a compressed one.
     *
     * @throws WaystationException also if decompression yields more than {@code inflatedBytesMax}
     */
    public byte[] body(int inflatedBytesMax) {
        return (sysFlag & SysFlag.COMPRESSED) == 0 ? storedBody : inflated(inflatedBytesMax);
    }

    /** Returns the size of the body as it is stored, possibly compressed. */
    public int storedBodyLength() {
        return storedBody.length;
    }

    /** Returns the body as it is stored, possibly compressed. It must not be modified. */
    public byte[] storedBody() {
        return storedBody;
    }

    /**
     * Returns the compression bits of RocketMQ's system flag, which {@link SysFlag} describes; 0 if
     * the stored body is not compressed.
     */
    public int compression() {
        return sysFlag & (SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK);
    }

    /** Returns the body as UTF-8 text. */
    public String text() {
        return new String(body(), StandardCharsets.UTF_8);
    }

    /**
     * Returns the producer-assigned id, which stays the same when the message is resent. Returns
     * the broker-assigned id if the producer assigned none.
     */
    public String id() {
        String unique = property(PropertyName.UNIQ_KEY);
        return unique == null ? brokerMessageId() : unique;
    }

    /** Returns the broker-assigned id, which {@link Admin#message} accepts. */
    public String brokerMessageId() {
        return OffsetMessageId.encode(storeHost, physicalOffset);
    }

    public @Nullable String tag() {
        return property(PropertyName.TAGS);
    }

    /** Returns the priority that the producer gave the message, or -1 for none. */
    public int priority() {
        return Priority.parse(property(Priority.PROPERTY));
    }

    public List<String> keys() {
        String keys = property(PropertyName.KEYS);
        return keys == null
                ? Collections.emptyList()
                : Collections.unmodifiableList(Arrays.asList(keys.trim().split(" +", 0)));
    }

    boolean hasKey(String key) {
        return keys().contains(key);
    }

    public @Nullable String property(String name) {
        return MessageProperties.get(properties, name);
    }

    /** Returns all properties, including protocol properties. */
    public Map<String, String> properties() {
        return MessageProperties.toMap(properties);
    }

    /** Passes each of the {@link #properties} to an action, without building a map. */
    public void forEachProperty(BiConsumer<String, String> action) {
        MessageProperties.forEach(properties, action);
    }

    /** Returns the creation time, in epoch ms by the producer's clock. */
    public long bornAtMs() {
        return bornAtMs;
    }

    /** Returns the producer's address, as {@code host:port}. */
    public String bornHost() {
        return bornHost.toString();
    }

    /** Returns the time at which the broker stored the message, in epoch ms. */
    public long storedAtMs() {
        return storedAtMs;
    }

    /** Returns the delivery attempt number, which is 1 for the first delivery to the group. */
    public int attempt() {
        return reconsumeTimes + 1;
    }

    long physicalOffset() {
        return physicalOffset;
    }

    /** Returns the number of bytes that this message occupies in a consumer's buffer. */
    int bufferedBytes() {
        return storedBody.length + properties.capacity() + OVERHEAD_BYTES;
    }

    private byte[] inflated(int bytesMax) {
        int kind = sysFlag & SysFlag.COMPRESSION_MASK;
        if (kind != 0 && kind != ZLIB_OTHER) {
            throw new WaystationException(
                    Failure.REFUSED, "the body of " + id() + " uses a compression other than zlib");
        }
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(storedBody);
            ByteArrayOutputStream out = new ByteArrayOutputStream(2 * storedBody.length);
            byte[] chunk = new byte[CHUNK_BYTES];
            while (!inflater.finished()) {
                int length = inflater.inflate(chunk);
                out.write(chunk, 0, length);
                // The inflater makes no progress if the input is truncated or needs a preset
                // dictionary.
                if ((length == 0 && !inflater.finished()) || out.size() > bytesMax) {
                    throw new DataFormatException("the body is truncated or too large");
                }
            }
            return out.toByteArray();
        } catch (DataFormatException e) {
            throw new WaystationException(
                    Failure.REFUSED,
                    WaystationException.NO_RESPONSE,
                    "the compressed body of " + id() + " is damaged",
                    e);
        } finally {
            inflater.end();
        }
    }

    @Override
    public String toString() {
        return id() + " in " + queue + " at " + offset;
    }
}
