package io.waystation.management.messaging.browse;

import io.waystation.client.Failure;
import io.waystation.client.Puller;
import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.Names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and sets the marks of the dead letters that were redelivered, resent or discarded. A master
 * of an earlier release has only the console's consumer offset in each queue. Thread-safe; calls
 * block.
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
        return pendingAtMaster(queue)
                .orElseGet(() -> Map.of(offset(queue), puller().maxOffset(queue)))
                .entrySet()
                .stream()
                .map(range -> new QueueRange(queue, range.getKey(), range.getValue()))
                .filter(range -> !range.isEmpty())
                .toList();
    }

    private Optional<Map<Long, Long>> pendingAtMaster(MessageQueue queue) {
        try {
            return cluster.requestIfSupported(
                    queue.brokerName(),
                    master ->
                            master.pendingDeadLetters(
                                    Cluster.CONSOLE_GROUP, group, queue.queueId()));
        } catch (WaystationException e) {
            if (e.failure() != Failure.UNAVAILABLE) {
                throw e;
            }
            // A slave still serves the messages and the offset. A master checks each redelivery.
            return Optional.empty();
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

    /** Marks a range. Below feature level 4, returns false if an older dead letter is pending. */
    boolean mark(QueueRange range) {
        MessageQueue queue = range.queue();
        return cluster.requestIfSupported(
                        queue.brokerName(),
                        master ->
                                master.markDeadLetters(
                                        Cluster.CONSOLE_GROUP,
                                        group,
                                        queue.queueId(),
                                        range.from(),
                                        range.to()))
                .orElseGet(() -> advanceIfOldest(range));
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

    private boolean advanceIfOldest(QueueRange range) {
        long offset = offset(range.queue());
        boolean isOldest = puller().count(range.queue(), offset, range.from()) == 0;
        if (isOldest && offset < range.to()) {
            puller().commit(range.queue(), range.to());
        }
        return isOldest;
    }

    private long offset(MessageQueue queue) {
        return puller().committed(queue).orElse(0);
    }

    private Puller puller() {
        return cluster.client().puller(Cluster.CONSOLE_GROUP);
    }
}
