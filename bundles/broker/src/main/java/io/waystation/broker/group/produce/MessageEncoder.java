package io.waystation.broker.group.produce;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.SystemFlags;
import io.waystation.broker.group.state.WritableTopic;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes messages into a batch in RocketMQ's stored message format, so that a pull response can be
 * a slice of the log. Confined to the group's executor.
 */
public final class MessageEncoder {
    /** Maximum encoded length of a message, excluding its topic, body and properties. */
    public static final int FIXED_LENGTH_MAX = 128;

    private static final int MAGIC_SHORT_TOPIC = 0xDAA320A7;
    private static final int MAGIC_LONG_TOPIC = 0xDAA320AB;

    private static final int IPV4_HOST_LENGTH = 8;
    private static final byte PROPERTY_END = 2;

    /** RocketMQ's consumers send no trace records for a message without a region. */
    private static final byte[] REGION =
            "MSG_REGION\1DefaultRegion\2".getBytes(StandardCharsets.UTF_8);

    /** The room that the region must leave for the properties of a retry or dead letter. */
    private static final int RETRY_ROOM_BYTES = 1_024;

    private final ByteBuffer storeHost;
    private final byte[] cluster;

    /**
     * Creates an encoder.
     *
     * @param storeHost IPv4 or IPv6 address, then the port as int32
     * @param cluster the cluster name, which every message carries as a property
     */
    public MessageEncoder(ByteBuffer storeHost, String cluster) {

        this.storeHost = storeHost;
        this.cluster = ("CLUSTER" + (char) 1 + cluster + (char) 2).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the maximum length of the entry for a message, including the entry header. */
    private int lengthMax(MessageDraft draft, byte[] topic) {
        return countedLength(draft, topic) + REGION.length;
    }

    /**
     * Returns the bytes that a message counts toward the size limit of a request. The region does
     * not count, so that a batch which earlier releases accepted is still accepted.
     */
    int countedLength(MessageDraft draft, byte[] topic) {
        return FIXED_LENGTH_MAX
                + MessageEntry.prefixLength(draft.keyCount())
                + topic.length
                + draft.body().remaining()
                + draft.properties().remaining()
                + cluster.length;
    }

    /** Appends a message entry. The draft's queue, offset and position must already be set. */
    void put(BatchBuilder batch, MessageDraft draft, WritableTopic topic) {
        ByteBuffer out =
                batch.beginEntry(
                        EntryKind.MESSAGE,
                        MessageEntry.VERSION,
                        lengthMax(draft, topic.nameBytes()));
        put(out, batch.storeTimeMs(), draft, topic);
        batch.endEntry();
    }

    /** Appends a scheduled or half message entry with the given due time. */
    void putPending(BatchBuilder batch, MessageDraft draft, WritableTopic topic, long dueMs) {
        MessageDraft.Half half = draft.half();
        String producerGroup = half == null ? "" : half.producerGroup();
        ByteBuffer out =
                batch.beginEntry(
                        half == null ? EntryKind.TIMER : EntryKind.HALF,
                        EntryCodec.VERSION,
                        PendingMessage.prefixLength(producerGroup)
                                + lengthMax(draft, topic.nameBytes()));
        long immunityMs = half == null ? MessageDraft.Half.NO_IMMUNITY : half.immunityMs();
        PendingMessage.putPrefix(out, dueMs, immunityMs, producerGroup);
        put(out, batch.storeTimeMs(), draft, topic);
        batch.endEntry();
    }

    /** Writes the body of a message entry. */
    private void put(ByteBuffer out, long storeTimeMs, MessageDraft draft, WritableTopic topic) {
        long queue = topic.settings().queue(draft.queueId());
        MessageEntry.putPrefix(
                out, queue, draft.queueOffset(), draft.tagsHash(), draft.keys(), draft.keyCount());
        int start = out.position();
        putHead(out, draft, topic.nameBytes());
        putHosts(out, draft, storeTimeMs);
        int bodyLength = draft.body().remaining();
        out.putInt(bodyLength).put(draft.body().duplicate());
        putTopic(out, topic.nameBytes());
        putProperties(out, draft);
        out.putInt(start, out.position() - start);
    }

    private void putHead(ByteBuffer out, MessageDraft draft, byte[] topic) {
        boolean isLong = topic.length > Byte.MAX_VALUE;
        out.putInt(0)
                .putInt(isLong ? MAGIC_LONG_TOPIC : MAGIC_SHORT_TOPIC)
                .putInt(draft.bodyCrc())
                .putInt(draft.queueId())
                .putInt(draft.flag())
                .putLong(draft.queueOffset())
                .putLong(draft.position())
                .putInt(systemFlag(draft));
    }

    private void putHosts(ByteBuffer out, MessageDraft draft, long storeTimeMs) {
        out.putLong(draft.bornTimeMs()).put(draft.bornHost().duplicate());
        out.putLong(storeTimeMs).put(storeHost.duplicate());
        out.putInt(draft.reconsumeTimes()).putLong(draft.preparedPosition());
    }

    private static void putTopic(ByteBuffer out, byte[] topic) {
        if (topic.length > Byte.MAX_VALUE) {
            out.putShort((short) topic.length);
        } else {
            out.put((byte) topic.length);
        }
        out.put(topic);
    }

    private void putProperties(ByteBuffer out, MessageDraft draft) {
        int lengthAt = out.position();
        out.putShort((short) 0);
        ByteBuffer properties = PropertyLimit.fit(draft.properties());
        // A copy of a stored message has the cluster and the region already. The region comes
        // first, so that a producer's own value takes precedence.
        if (!draft.hasCluster()
                && properties.remaining() + cluster.length + RETRY_ROOM_BYTES
                        < PropertyLimit.BYTES_MAX) {
            out.put(REGION);
        }
        out.put(properties.duplicate());
        if (!draft.hasCluster()
                && properties.remaining() + cluster.length < PropertyLimit.BYTES_MAX) {
            if (properties.hasRemaining()
                    && properties.get(properties.limit() - 1) != PROPERTY_END) {
                out.put(PROPERTY_END);
            }
            out.put(cluster);
        }
        out.putShort(lengthAt, (short) (out.position() - lengthAt - Short.BYTES));
    }

    private int systemFlag(MessageDraft draft) {
        int flag = draft.systemFlag() & ~(SystemFlags.BORN_HOST_IPV6 | SystemFlags.STORE_HOST_IPV6);
        if (draft.bornHost().remaining() > IPV4_HOST_LENGTH) {
            flag |= SystemFlags.BORN_HOST_IPV6;
        }
        if (storeHost.remaining() > IPV4_HOST_LENGTH) {
            flag |= SystemFlags.STORE_HOST_IPV6;
        }
        return flag;
    }
}
