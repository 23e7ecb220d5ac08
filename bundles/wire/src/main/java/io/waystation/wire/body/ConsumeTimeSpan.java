package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.List;

/**
 * A consumer group's time lag in one queue, as listed in the response to QUERY_CONSUME_TIME_SPAN.
 */
public final class ConsumeTimeSpan {

    private final MessageQueue queue;
    private final long firstMs;
    private final long lastMs;
    private final long consumedMs;
    private final long delayMs;

    /**
     * Creates a time span. Store times are in epoch ms.
     *
     * @param firstMs the store time of the queue's first message
     * @param lastMs the store time of the queue's last message
     * @param consumedMs the store time of the last consumed message
     * @param delayMs the age of the next message to be consumed; 0 if there is none
     */
    public ConsumeTimeSpan(
            MessageQueue queue, long firstMs, long lastMs, long consumedMs, long delayMs) {
        this.queue = queue;
        this.firstMs = firstMs;
        this.lastMs = lastMs;
        this.consumedMs = consumedMs;
        this.delayMs = delayMs;
    }

    private void write(JsonWriter out) {
        out.field("consumeTimeStamp", consumedMs)
                .field("delayTime", delayMs)
                .field("maxTimeStamp", lastMs)
                .object("messageQueue", queue::write)
                .field("minTimeStamp", firstMs);
    }

    /** Encodes the response body for the given spans. */
    public static byte[] encode(List<ConsumeTimeSpan> spans) {
        List<ConsumeTimeSpan> copy = new ArrayList<>(spans);
        return JsonWriter.object(
                out -> out.objects("consumeTimeSpanSet", copy, ConsumeTimeSpan::write));
    }
}
