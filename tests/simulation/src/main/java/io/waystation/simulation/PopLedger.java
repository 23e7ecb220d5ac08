package io.waystation.simulation;

import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.store.GroupStore;
import io.waystation.simulation.Violation.Rule;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks POP deliveries as the consumers see them. Checks that only one consumer of a group holds a
 * message at a time, that a receipt is accepted only once, and that no message is lost. A
 * redelivered copy is identified by the number of its original message.
 */
final class PopLedger {
    private static final long NS_PER_MS = 1_000_000;

    private final Oracle oracle;
    private final NodeClock clock;
    private final Map<Message, Delivery> deliveries = new HashMap<>();
    private final Set<Message> settled = new HashSet<>();
    private final Set<Message> possiblySettled = new HashSet<>();
    private final Map<Long, Long> originalByCopy = new HashMap<>();
    private long lastCopy = 1L << 40;
    private int timesSettled;

    /** All POP deliveries before this time are known to be in the broker's log. */
    private long loggedNs = Long.MIN_VALUE;

    /** Identifies a message within one consumer group. */
    private record Message(String group, long number) {}

    /**
     * The delivery of a message to a POP consumer. The message must be invisible to other consumers
     * until {@code untilNs}.
     */
    private record Delivery(PopReceipt receipt, long deliveredNs, long untilNs, long invisibleMs) {}

    PopLedger(Oracle oracle, NodeClock clock) {
        this.oracle = oracle;
        this.clock = clock;
    }

    /** Returns the number of acknowledged deliveries. */
    int timesSettled() {
        return timesSettled;
    }

    /** Allocates a number for the redelivered copy of a message. */
    long copyOf(long number) {
        originalByCopy.put(++lastCopy, originalOf(number));
        return lastCopy;
    }

    /**
     * Records a delivery, and checks that the message is neither held by another consumer nor
     * acknowledged.
     */
    void delivered(PopReceipt receipt, long number, long invisibleMs) {
        Message message = new Message(receipt.group(), originalOf(number));
        Delivery before = deliveries.put(message, newDelivery(receipt, invisibleMs));
        Violation.unless(
                before == null || before.untilNs <= clock.monotonicNs(),
                Rule.POP_GIVES_TO_ONE,
                "%s is given as %s while somebody has it as %s",
                message,
                receipt,
                before);
        Violation.unless(
                !settled.contains(message),
                Rule.POP_SETTLES_ONCE,
                "%s is settled and given again as %s",
                message,
                receipt);
    }

    long nowNs() {
        return clock.monotonicNs();
    }

    /**
     * Records that the broker accepted a consumer's acknowledgement.
     *
     * @param requestedNs the time at which the acknowledgement was sent; all earlier deliveries
     *     precede it in the log
     */
    void settled(PopReceipt receipt, long number, long requestedNs) {
        loggedNs = Math.max(loggedNs, requestedNs);
        Message message = new Message(receipt.group(), originalOf(number));
        Delivery held = deliveries.remove(message);
        Violation.unless(
                settled.add(message) && (held == null || held.receipt.equals(receipt)),
                Rule.POP_SETTLES_ONCE,
                "%s is settled by %s, though it is settled already or given as %s",
                message,
                receipt,
                held);
        timesSettled++;
    }

    /**
     * Records that a consumer sent an acknowledgement, but that it is unknown whether the broker
     * applied it.
     */
    void possiblySettled(PopReceipt receipt, long number) {
        possiblySettled.add(new Message(receipt.group(), originalOf(number)));
    }

    /**
     * Records that a delivery continues under a new receipt after a change of its invisible time.
     */
    void changed(PopReceipt before, PopReceipt next, long number, long invisibleMs) {
        Message message = new Message(before.group(), originalOf(number));
        Delivery held = deliveries.put(message, newDelivery(next, invisibleMs));
        Violation.unless(
                held == null || held.receipt.equals(before),
                Rule.POP_SETTLES_ONCE,
                "%s gets more time by %s, though it is given as %s",
                message,
                before,
                held);
    }

    /**
     * Stops tracking a delivery, because it is unknown whether the broker applied a request to
     * change its invisible time.
     */
    void possiblyChanged(PopReceipt receipt, long number) {
        deliveries.remove(new Message(receipt.group(), originalOf(number)));
    }

    /**
     * Stops tracking the POP deliveries that may not have been written to the log. After a crash or
     * failover, the broker may deliver those messages again.
     */
    void discardUnlogged() {
        deliveries.values().removeIf(held -> held.deliveredNs >= loggedNs);
    }

    /**
     * Lowers the expected invisible time of each delivery when a new master takes over. The new
     * master may compute the remaining time from the wall clock, which can jump.
     */
    void onNewMaster() {
        discardUnlogged();
        deliveries.replaceAll((message, held) -> {
            long elapsedMs = clock.wallMs() - held.receipt.popTimeMs();
            long leftMs = Math.clamp(held.invisibleMs - elapsedMs, 0, held.invisibleMs);
            long untilNs = clock.monotonicNs() + leftMs * NS_PER_MS;
            return new Delivery(
                    held.receipt,
                    held.deliveredNs,
                    Math.min(untilNs, held.untilNs),
                    held.invisibleMs);
        });
    }

    /**
     * Checks that the consumer group acknowledged every message that retention has not deleted.
     *
     * @param before only messages before this log position are checked
     */
    void checkNoneLost(String group, long before, GroupView view, GroupStore store) {
        Set<Long> trimmed = new HashSet<>();
        for (CommittedMessage message : oracle.messages()) {
            if (message.offset() < store.queue(message.queue()).minOffset()) {
                trimmed.add(originalOf(message.number()));
            }
        }
        for (TopicSettings topic : view.topics()) {
            if (!topic.name().startsWith("topic-")) {
                continue;
            }
            for (int id = 0; id < topic.readQueues(); id++) {
                for (CommittedMessage each :
                        oracle.queues().getOrDefault(topic.queue(id), List.of())) {
                    if (each.position() < before) {
                        checkNotLost(group, each, trimmed);
                    }
                }
            }
        }
    }

    private void checkNotLost(String group, CommittedMessage each, Set<Long> trimmed) {
        Message message = new Message(group, each.number());
        Violation.unless(
                settled.contains(message)
                        || possiblySettled.contains(message)
                        || trimmed.contains(each.number()),
                Rule.POP_LOSES_NOTHING,
                "%s, offset %s of queue %x, was never settled and comes no more",
                message,
                each.offset(),
                each.queue());
    }

    private Delivery newDelivery(PopReceipt receipt, long invisibleMs) {
        long now = clock.monotonicNs();
        return new Delivery(receipt, now, now + invisibleMs * NS_PER_MS, invisibleMs);
    }

    private long originalOf(long number) {
        @Nullable Long first = originalByCopy.get(number);
        return first == null ? number : first;
    }
}
