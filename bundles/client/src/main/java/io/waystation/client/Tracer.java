package io.waystation.client;

import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.trace.TraceRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Describes a client's sends and deliveries in trace records, or does nothing if tracing is off.
 * Thread-safe; only {@link #close} blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Tracer implements AutoCloseable {
    /** The limit of a record's tag and of its keys, which bounds the memory of queued records. */
    private static final int TEXT_CHARS_MAX = 512;

    private final @Nullable TraceSender sender;

    /**
     * Creates a tracer.
     *
     * @param sender null if tracing is off
     */
    Tracer(@Nullable TraceSender sender) {
        this.sender = sender;
    }

    /** Records a send when it completes or fails. */
    void send(String group, PendingSend send) {
        TraceSender to = sender;
        Message message = send.message;
        if (to == null || message.topic().equals(Names.TRACE_TOPIC)) {
            return;
        }
        long startNs = System.nanoTime();
        send.future.whenComplete((receipt, failure) ->
                to.offer(
                        TraceRecord.send(
                                describe(group, send.id, message),
                                timing(message),
                                message.bodyLength(),
                                send.bornAtMs,
                                elapsedMs(startNs),
                                receipt == null ? null : receipt.brokerMessageId())));
    }

    private static TraceRecord.Sent describe(String group, String id, Message message) {
        Map<String, String> properties = message.properties();
        String tag = properties.get(PropertyName.TAGS);
        String keys = properties.get(PropertyName.KEYS);
        if (keys != null && keys.length() > TEXT_CHARS_MAX) {
            keys = keys.substring(0, Math.max(0, keys.lastIndexOf(' ', TEXT_CHARS_MAX)));
        }
        return new TraceRecord.Sent(
                group,
                message.topic(),
                id,
                tag == null || tag.length() > TEXT_CHARS_MAX ? null : tag,
                keys);
    }

    private static TraceRecord.Timing timing(Message message) {
        if (message.isHalf()) {
            return TraceRecord.Timing.TRANSACTIONAL;
        }
        return message.isScheduled() ? TraceRecord.Timing.SCHEDULED : TraceRecord.Timing.IMMEDIATE;
    }

    /** Records a producer's decision about a transaction. */
    void transactionEnd(
            String group, String topic, String id, TransactionOutcome outcome, boolean isCheck) {
        if (sender == null) {
            return;
        }
        TraceRecord.Result result = TraceRecord.Result.UNKNOWN;
        if (outcome == TransactionOutcome.COMMIT) {
            result = TraceRecord.Result.SUCCEEDED;
        } else if (outcome == TransactionOutcome.ROLLBACK) {
            result = TraceRecord.Result.FAILED;
        }
        sender.offer(
                TraceRecord.transactionEnd(
                        new TraceRecord.Sent(group, topic, id, null, null),
                        System.currentTimeMillis(),
                        result,
                        isCheck));
    }

    /**
     * Records that one message is passed to the application; see {@link #deliver(String, List)}.
     */
    DeliveryTrace deliver(String group, ReceivedMessage message, int localFailures) {
        return sender == null
                ? DeliveryTrace.NONE
                : deliver(sender, group, Collections.singletonList(message), localFailures);
    }

    /** Records that messages are passed to the application, which gives them one result. */
    DeliveryTrace deliver(String group, List<ReceivedMessage> messages) {
        return sender == null ? DeliveryTrace.NONE : deliver(sender, group, messages, 0);
    }

    private static DeliveryTrace deliver(
            TraceSender to, String group, List<ReceivedMessage> messages, int localFailures) {
        long nowMs = System.currentTimeMillis();
        long startNs = System.nanoTime();
        List<TraceRecord> starts = new ArrayList<>(messages.size());
        for (ReceivedMessage message : messages) {
            if (isTraced(message)) {
                TraceRecord start =
                        TraceRecord.deliveryStart(
                                group,
                                ClientIds.messageId(nowMs),
                                message.id(),
                                message.attempt() + localFailures,
                                nowMs);
                starts.add(start);
                to.offer(start);
            }
        }
        AtomicBoolean hasEnded = new AtomicBoolean();
        return result -> {
            if (hasEnded.compareAndSet(false, true)) {
                long durationMs = elapsedMs(startNs);
                starts.forEach(start -> to.offer(start.deliveryEnd(result, durationMs)));
            }
        };
    }

    /**
     * Tracing the trace topic would never end. Another producer may have chosen any text as the id,
     * but it must be usable as a key.
     */
    private static boolean isTraced(ReceivedMessage message) {
        String id = message.id();
        return !message.queue().topic().equals(Names.TRACE_TOPIC)
                && !"false".equals(message.property(PropertyName.TRACE_ON))
                && !id.isEmpty()
                && id.length() <= TEXT_CHARS_MAX
                && id.chars().allMatch(c -> c > ' ' && c != ',');
    }

    private static long elapsedMs(long startNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    @Override
    public void close() {
        if (sender != null) {
            sender.close();
        }
    }
}
