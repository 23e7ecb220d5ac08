package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.OffsetMessageId;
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
import java.util.function.Function;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** A stored message. Immutable; properties are decoded lazily. */
public final class ReceivedMessage {

    /** What a message costs in memory beside its bytes, about. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int INFLATED_BYTES_MAX = 64 * 1024 * 1024;
    private static final int CHUNK_BYTES = 8 * 1024;
    private static final int ZLIB_OTHER = 0x300;

    private final MessageQueue queue;
    private final long offset;
    private final long physicalOffset;
    private final HostAddress storeHost;
    private final int sysFlag;
    private final int reconsumeTimes;
    private final long bornAtMs;
    private final long storedAtMs;
    private final byte[] storedBody;
    private final ByteBuffer properties;

    /** Copies what it needs of the message under the view. */
    ReceivedMessage(StoredMessage stored, MessageQueue queue) {
        this.queue = queue;
        offset = stored.queueOffset();
        physicalOffset = stored.physicalOffset();
        storeHost = stored.storeHost();
        sysFlag = stored.sysFlag();
        reconsumeTimes = stored.reconsumeTimes();
        bornAtMs = stored.bornTimestamp();
        storedAtMs = stored.storeTimestamp();
        storedBody = bytes(stored.body());
        properties = ByteBuffer.wrap(bytes(stored.propertiesBytes()));
    }

    /** Copies the message from a view. The copy does not know its broker group. */
    public static ReceivedMessage of(StoredMessage stored) {
        return new ReceivedMessage(stored, new MessageQueue(stored.topic(), "", stored.queueId()));
    }

    /**
     * The messages in the body of a response.
     *
     * @param queue says where one was read from
     */
    static List<ReceivedMessage> all(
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

    /** Brokers filter by the hash of a tag. */
    boolean isWantedBy(SubscriptionData subscription) {
        return subscription.tags().isEmpty() || subscription.tags().contains(tag());
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /** The topic that it was sent to, also when it comes by way of a retry topic. */
    public String topic() {
        String original = property(PropertyName.RETRY_TOPIC);
        return original == null ? queue.topic() : original;
    }

    /** The queue that it was read from. */
    public MessageQueue queue() {
        return queue;
    }

    /** Returns its offset in the queue. */
    public long offset() {
        return offset;
    }

    /**
     * Returns the decompressed body, which the caller must not modify.
     *
     * @throws WaystationException if it is corrupt or uses a compression other than zlib
     */
    public byte[] body() {
        return (sysFlag & SysFlag.COMPRESSED) == 0 ? storedBody : inflated();
    }

    byte[] storedBody() {
        return storedBody;
    }

    int compression() {
        return sysFlag & (SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK);
    }

    /** The body as UTF-8 text. */
    public String text() {
        return new String(body(), StandardCharsets.UTF_8);
    }

    /**
     * Returns the producer-assigned id, which resends keep, or the broker's id if there is none.
     */
    public String id() {
        String unique = property(PropertyName.UNIQ_KEY);
        return unique == null ? brokerMessageId() : unique;
    }

    /** The broker's id, by which it can be looked up. */
    public String brokerMessageId() {
        return OffsetMessageId.encode(storeHost, physicalOffset);
    }

    public @Nullable String tag() {
        return property(PropertyName.TAGS);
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

    /** All properties, those of the protocol too. */
    public Map<String, String> properties() {
        return MessageProperties.toMap(properties);
    }

    /** Returns the creation time, in epoch ms by the producer's clock. */
    public long bornAtMs() {
        return bornAtMs;
    }

    /** When the broker stored it, epoch ms. */
    public long storedAtMs() {
        return storedAtMs;
    }

    /** 1 at its first delivery to the group, one more at each redelivery. */
    public int attempt() {
        return reconsumeTimes + 1;
    }

    long physicalOffset() {
        return physicalOffset;
    }

    /** What it takes of a consumer's buffer. */
    int heldBytes() {
        return storedBody.length + properties.capacity() + OVERHEAD_BYTES;
    }

    private byte[] inflated() {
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
                // Nothing more comes when it is cut short, or wants a dictionary that nobody has.
                if ((length == 0 && !inflater.finished()) || out.size() > INFLATED_BYTES_MAX) {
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
