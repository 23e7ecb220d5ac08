package io.waystation.management.monitoring.metrics;

import io.waystation.management.Resource;
import io.waystation.wire.jms.BridgeQueues;
import io.waystation.wire.jms.JmsFigures;
import io.waystation.wire.jms.JmsProtocol;

import java.util.Map;

/**
 * The sampled figures of a JMS destination. The counts never fall while this node runs, although
 * the broker's can, as after a restore.
 *
 * @param type {@code queue}, {@code topic}, or {@link #TEMPORARY} with an empty name
 * @param figures the broker's figures
 * @param inPerSecond the enqueue rate since the previous sample; -1 if there is none
 * @param outPerSecond the dequeue rate, likewise
 */
public record JmsLoad(
        String type,
        String name,
        JmsFigures figures,
        long enqueued,
        long dequeued,
        long expired,
        long deadLettered,
        long dropped,
        long evicted,
        long repeats,
        double inPerSecond,
        double outPerSecond) {

    /** The type that stands for all temporary destinations together. */
    public static final String TEMPORARY = "temporary";

    /** Returns the load before the destination's first message. */
    static JmsLoad empty(String type, String name) {
        return new JmsLoad(type, name, JmsFigures.NONE, 0, 0, 0, 0, 0, 0, 0, -1, -1);
    }

    /** Returns the name of a destination in alarms and charts, such as {@code queue ORDERS}. */
    public static String subject(String type, String name) {
        return type + " " + name;
    }

    public String subject() {
        return subject(type, name);
    }

    /** Returns whether a bridge keeps this queue for itself, given all loads by their subjects. */
    boolean belongsToBridge(Map<String, JmsLoad> all) {
        return type.equals("queue")
                && BridgeQueues.contains(name, other -> all.containsKey(subject(type, other)));
    }

    /** Returns the destination that a {@linkplain #subject() subject} names. */
    public static Resource resourceOf(String subject) {
        return Resource.destination(subject.substring(subject.indexOf(' ') + 1));
    }

    /**
     * Returns the messages that are due, or 0 for a dead-letter queue, which is not expected to be
     * consumed.
     */
    public long backlog() {
        return figures.isDeadLetterQueue() ? 0 : figures.depth() - figures.scheduled();
    }

    /** Returns the age of the oldest message of the {@link #backlog}; negative if it is unknown. */
    public long backlogAgeMs() {
        return figures.isDeadLetterQueue() ? 0 : figures.oldestAgeMs();
    }

    /**
     * Returns the depth of a dead-letter queue, and 0 for any other destination. The default expiry
     * queue needs nobody's attention, because expiry is what the senders have asked for.
     */
    public long deadLetters() {
        return figures.isDeadLetterQueue() && !name.equals(JmsProtocol.EXPIRY_QUEUE)
                ? figures.depth()
                : 0;
    }

    /**
     * Returns the load after another sample.
     *
     * @param elapsedMs the time since the previous sample; not positive if there is none
     */
    JmsLoad next(JmsFigures now, long elapsedMs) {
        long in = Math.max(0, now.enqueued() - figures.enqueued());
        long out = Math.max(0, now.dequeued() - figures.dequeued());
        return new JmsLoad(
                type,
                name,
                now,
                enqueued + in,
                dequeued + out,
                expired + Math.max(0, now.expired() - figures.expired()),
                deadLettered + Math.max(0, now.deadLettered() - figures.deadLettered()),
                dropped + Math.max(0, now.dropped() - figures.dropped()),
                evicted + Math.max(0, now.evicted() - figures.evicted()),
                repeats + Math.max(0, now.repeats() - figures.repeats()),
                elapsedMs > 0 ? in * 1e3 / elapsedMs : -1,
                elapsedMs > 0 ? out * 1e3 / elapsedMs : -1);
    }
}
