package io.waystation.wire.body;

import io.waystation.wire.message.PopCheck;

import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * One element of the BATCH_ACK_MESSAGE body. It acknowledges messages of one queue that were popped
 * in the same response.
 */
public final class BatchAck {

    private final String consumerGroup;
    private final String topic;
    private final String retryMark;
    private final long startOffset;
    private final int queueId;
    private final long popTimeMs;
    private final long invisibleMs;
    private final int reviveQueue;
    private final BitSet offsets;

    /**
     * Creates an acknowledgement for messages of one queue and one POP response.
     *
     * @param check the receipt of any of the messages
     * @param offsets the messages' offsets, none below the receipt's {@link PopCheck#startOffset}
     */
    public BatchAck(String consumerGroup, String topic, PopCheck check, Collection<Long> offsets) {
        this.consumerGroup = consumerGroup;
        this.topic = topic;
        retryMark = check.retryMark();
        startOffset = check.startOffset();
        queueId = check.queueId();
        popTimeMs = check.popTimeMs();
        invisibleMs = check.invisibleMs();
        reviveQueue = check.reviveQueue();
        this.offsets = new BitSet();
        offsets.forEach(offset -> this.offsets.set(Math.toIntExact(offset - startOffset)));
    }

    private BatchAck(JsonObject in) {
        consumerGroup = in.requiredText("c");
        topic = in.requiredText("t");
        retryMark = in.text("r", "0");
        startOffset = in.longValue("so", 0);
        queueId = in.intValue("q", 0);
        popTimeMs = in.longValue("pt", 0);
        invisibleMs = in.longValue("it", 0);
        reviveQueue = in.intValue("rq", 0);
        offsets = bits(in.requiredText("b"));
    }

    private static BitSet bits(String base64) {
        try {
            return BitSet.valueOf(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw JsonObject.illTyped("b", "a set of bits in base64");
        }
    }

    /** Decodes the request body of BATCH_ACK_MESSAGE. */
    public static List<BatchAck> decode(byte[] body) {
        return JsonReader.object(body).objects("acks", BatchAck::new);
    }

    /** Encodes the request body for a broker group. */
    public static byte[] encode(String brokerName, Collection<BatchAck> acks) {
        return JsonWriter.object(
                out -> out.field("brokerName", brokerName).objects("acks", acks, BatchAck::write));
    }

    private void write(JsonWriter out) {
        out.field("b", Base64.getEncoder().encodeToString(offsets.toByteArray()))
                .field("c", consumerGroup)
                .field("it", invisibleMs)
                .field("pt", popTimeMs)
                .field("q", queueId)
                .field("r", retryMark)
                .field("rq", reviveQueue)
                .field("so", startOffset)
                .field("t", topic);
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    /**
     * Returns the topic that the POP request named, even if the messages came from the consumer
     * group's retry topic.
     */
    public String topic() {
        return topic;
    }

    /**
     * Returns the marker that shows whether the messages came from the topic itself or from a retry
     * topic; see {@link PopCheck#retryMark}.
     */
    public String retryMark() {
        return retryMark;
    }

    public int queueId() {
        return queueId;
    }

    public long popTimeMs() {
        return popTimeMs;
    }

    public int count() {
        return offsets.cardinality();
    }

    /** Returns the acknowledged offsets in ascending order. */
    public long[] offsets() {
        return offsets.stream().mapToLong(bit -> startOffset + bit).toArray();
    }
}
