package io.waystation.broker.group;

import io.waystation.broker.limits.PropertyLimit;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes a message into a batch in the protocol's stored layout, so that a pull answer is a slice
 * of it. For the group's executor.
 */
final class MessageEncoder {
    /** What a message takes at most besides topic, body and properties. */
    static final int FIXED_LENGTH_MAX = 128;

    private static final int MAGIC_SHORT_TOPIC = 0xDAA320A7;
    private static final int MAGIC_LONG_TOPIC = 0xDAA320AB;
    static final int BORN_HOST_IPV6 = 0x10;
    static final int STORE_HOST_IPV6 = 0x20;
    private static final int IPV4_HOST_LENGTH = 8;
    private static final byte PROPERTY_END = 2;

    private final ByteBuffer storeHost;
    private final byte[] cluster;

    /**
     * @param storeHost IPv4 or IPv6 address, then the port as int32
     * @param cluster its name, which every message carries as a property
     */
    MessageEncoder(ByteBuffer storeHost, String cluster) {
        this.storeHost = storeHost;
        this.cluster = ("CLUSTER" + (char) 1 + cluster + (char) 2).getBytes(StandardCharsets.UTF_8);
    }

    /** What an entry with this message takes at most, its header included. */
    int lengthMax(MessageDraft draft, byte[] topic) {
        return FIXED_LENGTH_MAX
                + MessageEntry.prefixLength(draft.keyCount())
                + topic.length
                + draft.body().remaining()
                + draft.properties().remaining()
                + cluster.length;
    }

    /** Appends the message, which knows its place, as an entry. */
    void put(BatchBuilder batch, MessageDraft draft, OpenTopic topic) {
        ByteBuffer out =
                batch.beginEntry(
                        EntryKind.MESSAGE,
                        MessageEntry.VERSION,
                        lengthMax(draft, topic.nameBytes()));
        put(out, batch.storeTimeMs(), draft, topic);
        batch.endEntry();
    }

    /** Appends the message as one that waits until then. */
    void putPending(BatchBuilder batch, MessageDraft draft, OpenTopic topic, long dueMs) {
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

    /** Puts what the entry of a message holds. */
    private void put(ByteBuffer out, long storeTimeMs, MessageDraft draft, OpenTopic topic) {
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
        int flag = draft.systemFlag() & ~(BORN_HOST_IPV6 | STORE_HOST_IPV6);
        if (draft.bornHost().remaining() > IPV4_HOST_LENGTH) {
            flag |= BORN_HOST_IPV6;
        }
        if (storeHost.remaining() > IPV4_HOST_LENGTH) {
            flag |= STORE_HOST_IPV6;
        }
        return flag;
    }
}
