package io.waystation.management.messaging.browse;

import io.waystation.client.Failure;
import io.waystation.client.Puller;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Queue;
import io.waystation.internal.call.DeadLetterCalls.Range;
import io.waystation.internal.call.None;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.Names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and sets the marks of the dead letters that were redelivered, resent or discarded.
 * Thread-safe; calls block.
 */
record DeadLetterMarks(Cluster cluster, String group) {

    List<MessageQueue> queues() {
        String topic = Names.dlqTopic(group);
        return cluster.hasTopic(topic) ? puller().queues(topic) : List.of();
    }

    /** Returns the unmarked offsets of all queues, in the order of each queue. */
    List<QueueRange> pending() {
        return Requests.map(queues(), this::pending).stream().flatMap(List::stream).toList();
    }

    List<QueueRange> pending(MessageQueue queue) {
        return pendingOffsets(queue).entrySet().stream()
                .map(range -> new QueueRange(queue, range.getKey(), range.getValue()))
                .filter(range -> !range.isEmpty())
                .toList();
    }

    private Map<Long, Long> pendingOffsets(MessageQueue queue) {
        try {
            return cluster.callMaster(
                            queue.brokerName(),
                            DeadLetterCalls.PENDING,
                            new Queue(group, queue.queueId()))
                    .ranges();
        } catch (WaystationException e) {
            if (e.failure() != Failure.UNAVAILABLE) {
                throw e;
            }
            // A slave still serves the messages and the offset. A master checks each redelivery.
            return Map.of(puller().committed(queue).orElse(0), puller().maxOffset(queue));
        }
    }

    /** Returns the unmarked parts of some ranges. */
    List<QueueRange> pendingIn(List<QueueRange> ranges) {
        Map<MessageQueue, List<QueueRange>> byQueue = new HashMap<>();
        return ranges.stream()
                .flatMap(range ->
                        byQueue.computeIfAbsent(range.queue(), this::pending).stream()
                                .map(range::intersection))
                .filter(range -> !range.isEmpty())
                .toList();
    }

    /** Returns the number of messages in some ranges. */
    long count(List<QueueRange> ranges) {
        return Requests.map(
                        ranges, range -> puller().count(range.queue(), range.from(), range.to()))
                .stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    long total() {
        return count(
                queues().stream().map(queue -> new QueueRange(queue, 0, Long.MAX_VALUE)).toList());
    }

    /** Fails unless every broker group can report its marks, so that none is taken as pending. */
    void requireAll() {
        cluster.requireAll(DeadLetterCalls.COUNT, None.NONE);
    }

    void mark(QueueRange range) {
        cluster.callMaster(
                range.queue().brokerName(),
                DeadLetterCalls.MARK,
                new DeadLetterCalls.Mark(offsets(range)));
    }

    /** Marks a range, and fails if another run has already done that. */
    void markOnce(QueueRange range) {
        if (pendingIn(List.of(range)).isEmpty()) {
            throw conflict();
        }
        mark(range);
    }

    static ManagementException conflict() {
        return Reason.CONFLICT.because(
                "DEAD_LETTERS_IN_USE", "Another user is processing the same dead letters");
    }

    Range offsets(QueueRange range) {
        return new Range(new Queue(group, range.queue().queueId()), range.from(), range.to());
    }

    private Puller puller() {
        return cluster.client().puller(Cluster.CONSOLE_GROUP);
    }
}
