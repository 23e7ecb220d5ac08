package io.waystation.broker.group.state;

import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The scheduled and half messages of each topic. They are counted by the topic's name, under which
 * they are delivered. Their index does not name the topic, so the messages are read once, in steps
 * and only on demand. Confined to the group's executor.
 */
public final class PendingBytes {
    private static final int STEP_MESSAGES = 64;
    private static final int STEP_BYTES = 1 << 20;
    private static final long STEP_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final PendingState pending;
    private final Map<String, Tally> byTopic = new HashMap<>();
    private boolean hasStarted;

    /** The sizes include exactly the pending messages before this position. */
    private long countedTo;

    /**
     * The pending messages of one topic.
     *
     * @param bytes the size of its scheduled and half messages
     */
    public record Tally(long bytes, long scheduled, long scheduledBytes, long half) {
        static final Tally NONE = new Tally(0, 0, 0, 0);

        Tally plus(Tally other) {
            return new Tally(
                    bytes + other.bytes,
                    scheduled + other.scheduled,
                    scheduledBytes + other.scheduledBytes,
                    half + other.half);
        }
    }

    PendingBytes(PendingState pending) {
        this.pending = pending;
    }

    /** Returns a topic's figures, which are lower bounds until {@link #isMeasured}. */
    public Tally of(String topic) {
        return byTopic.getOrDefault(topic, Tally.NONE);
    }

    /** Returns the names under which messages are pending, including those of deleted topics. */
    public Set<String> topics() {
        return Set.copyOf(byTopic.keySet());
    }

    public boolean isMeasured() {
        return countedTo == Long.MAX_VALUE;
    }

    /**
     * Starts to count the messages in the background, unless that has begun. May read from disk.
     */
    public void startCounting(SerialExecutor executor) {
        if (!hasStarted) {
            hasStarted = true;
            count(executor);
        }
    }

    private void count(SerialExecutor executor) {
        countSome();
        if (!isMeasured()) {
            executor.schedule(STEP_PAUSE_NS, () -> count(executor));
        }
    }

    private void countSome() {
        List<PendingState.IndexEntry> next = new ArrayList<>();
        pending.scanIndex(countedTo, entry -> next.add(entry) && next.size() < STEP_MESSAGES);
        long bytes = 0;
        for (PendingState.IndexEntry entry : next) {
            add(entry.prefix(), pending.message(entry.prefix(), entry.due().position()), 1);
            countedTo = entry.due().position() + 1;
            bytes += entry.length();
            if (bytes >= STEP_BYTES) {
                return;
            }
        }
        if (next.size() < STEP_MESSAGES) {
            countedTo = Long.MAX_VALUE;
        }
    }

    void added(byte prefix, long position, PendingMessage message) {
        if (position < countedTo) {
            add(prefix, message, 1);
        }
    }

    void ended(byte prefix, long position) {
        if (position < countedTo) {
            add(prefix, pending.message(prefix, position), -1);
        }
    }

    private void add(byte prefix, @Nullable PendingMessage message, long sign) {
        String topic = message == null ? null : message.topic();
        if (message != null && topic != null) {
            long bytes = sign * message.message().remaining();
            byTopic.merge(
                    topic,
                    prefix == StateKeys.TIMER
                            ? new Tally(bytes, sign, bytes, 0)
                            : new Tally(bytes, 0, 0, sign),
                    Tally::plus);
            byTopic.remove(topic, Tally.NONE);
        }
    }
}
