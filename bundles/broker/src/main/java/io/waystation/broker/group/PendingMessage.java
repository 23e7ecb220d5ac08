package io.waystation.broker.group;

import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A message that waits in the log, for its time or for the end of its transaction: the body of a
 * {@code TIMER} or a {@code HALF}. Part of the disk format:
 *
 * <pre>
 *  0 int64  due: when it is delivered, or when its producer is asked first, ms since 1970
 *  8 int64  immunity in ms (-1 without; of a TIMER always)
 * 16 text   the producer group of a HALF; empty in a TIMER
 *    ...    the message for its topic and queue, laid out as in {@link MessageEntry}; offset 0
 * </pre>
 *
 * A view of the body it was read from; for one thread.
 */
final class PendingMessage {
    private static final int IMMUNITY_AT = Long.BYTES;
    private static final int TEXT_AT = 2 * Long.BYTES;
    private static final int TAGS_AT = 2 * Long.BYTES;
    private static final int KEY_COUNT_AT = TAGS_AT + Integer.BYTES;
    private static final int KEYS_AT = KEY_COUNT_AT + Integer.BYTES;

    private static final int LONG_TOPIC_MAGIC = 0xDAA320AB;
    private static final char NAME_END = 1;
    private static final char VALUE_END = 2;
    private static final int HOST_V4 = 8;
    private static final int HOST_V6 = 20;

    private final ByteBuffer body;

    /** Where the message's entry body starts. */
    private final int entryAt;

    /**
     * @param body from its position to its limit, which stay
     */
    PendingMessage(ByteBuffer body) {
        this.body = body.slice();
        entryAt = TEXT_AT + Short.BYTES + this.body.getShort(TEXT_AT);
    }

    /** What stands before the message takes at most. */
    static int prefixLength(String producerGroup) {
        return TEXT_AT + EntryCodec.textLength(producerGroup);
    }

    static void putPrefix(ByteBuffer out, long dueMs, long immunityMs, String producerGroup) {
        out.putLong(dueMs).putLong(immunityMs);
        EntryCodec.putText(out, producerGroup);
    }

    long dueMs() {
        return body.getLong(0);
    }

    long immunityMs() {
        return body.getLong(IMMUNITY_AT);
    }

    String producerGroup() {
        return EntryCodec.text(body.duplicate().position(TEXT_AT));
    }

    /** Hash of its first key; 0 without. */
    long firstKey() {
        return keyCount() == 0 ? 0 : body.getLong(entryAt + KEYS_AT);
    }

    private int keyCount() {
        return body.getShort(entryAt + KEY_COUNT_AT);
    }

    /** Of the whole body. */
    int length() {
        return body.limit();
    }

    /** As stored, without a place in its queue. */
    ByteBuffer message() {
        int at = messageAt();
        return body.slice(at, body.limit() - at);
    }

    private int messageAt() {
        return entryAt + MessageEntry.prefixLength(keyCount());
    }

    /** Its topic, and what is to be written into it. */
    Content content() {
        long[] keys = new long[keyCount()];
        body.slice(entryAt + KEYS_AT, keys.length * Long.BYTES).asLongBuffer().get(keys);
        return new Reading(message()).content(body.getInt(entryAt + TAGS_AT), keys);
    }

    /**
     * @param queueId as it was chosen when the message came
     * @param length of the stored message
     * @param draft shares the bytes of the body
     */
    record Content(String topic, int queueId, long storeTimeMs, int length, MessageDraft draft) {

        /** As it goes to {@link Names#GIVEN_UP_TOPIC}: tells where it was to go. */
        MessageDraft givenUp() {
            byte[] whereTo =
                    ("REAL_TOPIC" + NAME_END + topic + VALUE_END)
                            .concat("REAL_QID" + NAME_END + queueId + VALUE_END)
                            .getBytes(StandardCharsets.UTF_8);
            ByteBuffer before = draft.properties();
            ByteBuffer all = ByteBuffer.allocate(before.remaining() + whereTo.length);
            all.put(before.duplicate()).put(whereTo).flip();
            boolean isTooLong = all.limit() > Short.MAX_VALUE;
            return new MessageDraft(draft.body(), isTooLong ? before : all)
                    .checked(draft.bodyCrc())
                    .flagged(draft.flag(), draft.systemFlag())
                    .born(draft.bornTimeMs(), draft.bornHost())
                    .reconsumed(draft.reconsumeTimes())
                    .tagged(draft.tagsHash())
                    .withCluster(true);
        }
    }

    /** Reads a stored message field by field; flags tell how long the hosts are. */
    private static final class Reading {
        private final ByteBuffer in;

        Reading(ByteBuffer message) {
            in = message;
        }

        Content content(int tagsHash, long[] keys) {
            in.position(Integer.BYTES);
            boolean hasLongTopic = in.getInt() == LONG_TOPIC_MAGIC;
            int bodyCrc = in.getInt();
            int queueId = in.getInt();
            int flag = in.getInt();
            skip(2 * Long.BYTES);
            int systemFlag = in.getInt();
            long bornTimeMs = in.getLong();
            ByteBuffer bornHost =
                    take((systemFlag & MessageEncoder.BORN_HOST_IPV6) == 0 ? HOST_V4 : HOST_V6);
            long storeTimeMs = in.getLong();
            skip((systemFlag & MessageEncoder.STORE_HOST_IPV6) == 0 ? HOST_V4 : HOST_V6);
            int reconsumeTimes = in.getInt();
            skip(Long.BYTES);
            ByteBuffer messageBody = take(in.getInt());
            ByteBuffer topic = take(hasLongTopic ? in.getShort() : in.get());
            // The length field overflowed in some retries that earlier releases stored.
            skip(Short.BYTES);
            ByteBuffer properties = take(in.remaining());
            MessageDraft draft =
                    new MessageDraft(messageBody, properties)
                            .checked(bodyCrc)
                            .flagged(flag, systemFlag)
                            .born(bornTimeMs, bornHost)
                            .reconsumed(reconsumeTimes)
                            .tagged(tagsHash)
                            .keyed(keys, keys.length)
                            .withCluster(true);
            return new Content(
                    StandardCharsets.UTF_8.decode(topic).toString(),
                    queueId,
                    storeTimeMs,
                    in.limit(),
                    draft);
        }

        private void skip(int bytes) {
            in.position(in.position() + bytes);
        }

        private ByteBuffer take(int bytes) {
            ByteBuffer taken = in.slice(in.position(), bytes);
            skip(bytes);
            return taken;
        }
    }
}
