package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.DestinationSettings;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds failed messages back until their redelivery is due. A held message stays available, in its
 * place, and holds back its message group.
 *
 * <p>To keep the order, a backoff also pauses one consumer: the one whose delivery failed or, once
 * that is closed, the next to reach the message. Other consumers pass the message. A fixed {@code
 * redeliveryDelayMs} pauses no consumer.
 *
 * <p>Holds are not stored. A new master treats every failed message as having failed when it took
 * over, so a failover can lengthen a pause but never skips it.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class Backoff {

    /** See {@link #endsSoon}. By default this covers the first four redeliveries. */
    private static final long SOON_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeClock clock;
    private final Consumer<Subscription> onRelease;
    private final long loadedAtNs;

    /** The holds by their message's sort key, which is unique among all subscriptions. */
    private final Map<Long, Hold> byOrder = new HashMap<>();

    private final Map<Group, SequencedSet<Hold>> byGroup = new HashMap<>();
    private final NavigableSet<Hold> byDueTime =
            new TreeSet<>(
                    Comparator.<Hold>comparingLong(hold -> hold.dueNs)
                            .thenComparingLong(hold -> hold.order));

    /** A consumer that a backoff can pause. */
    public interface Receiver {
        Cursor cursor();

        /** Returns false if the consumer is closed, or on standby for an exclusive consumer. */
        boolean isActive();
    }

    private record Group(Subscription subscription, long hash) {}

    private static final class Hold {
        final Group group;
        final long order;

        /** The time since {@link Backoff#loadedAtNs} at which the hold ends. */
        final long dueNs;

        final boolean pausesConsumer;
        @Nullable Receiver paused;

        /** Whether the delivery failed under a previous master, whose pause this repeats. */
        boolean isInherited = true;

        Hold(Subscription subscription, QueuedMessage message, long dueNs) {
            this.group = new Group(subscription, message.group());
            this.order = message.order();
            this.dueNs = dueNs;
            this.pausesConsumer = subscription.destination().settings().redeliveryDelayMs() == 0;
        }

        boolean isUnclaimed() {
            return pausesConsumer && (paused == null || !paused.isActive());
        }
    }

    /**
     * Creates an instance without holds.
     *
     * @param onRelease receives the subscription of each hold that ends
     */
    Backoff(NodeClock clock, Consumer<Subscription> onRelease) {
        this.clock = clock;
        this.onRelease = onRelease;
        this.loadedAtNs = clock.monotonicNs();
    }

    /**
     * Returns whether a consumer must pass over a message, because it is held for another consumer
     * or for none. The answer is the same for all messages of a message group.
     */
    public boolean hides(Receiver consumer, QueuedMessage message) {
        Hold hold = holdOf(consumer.cursor().subscription(), message);
        return hold != null && !hold.isUnclaimed() && hold.paused != consumer;
    }

    /** Returns the consumer that a message's hold pauses, or null. */
    public @Nullable Receiver pausedBy(Subscription subscription, QueuedMessage message) {
        Hold hold = holdOf(subscription, message);
        return hold == null || hold.isUnclaimed() ? null : hold.paused;
    }

    /** Returns whether a consumer must wait, given the first message that is not hidden from it. */
    public boolean pauses(Receiver consumer, QueuedMessage next) {
        Subscription subscription = consumer.cursor().subscription();
        Hold hold = holdOf(subscription, next);
        if (hold != null && hold.isUnclaimed()) {
            hold.paused = consumer;
            // Claim the rest of a failed batch too, or each message would pause another consumer.
            for (QueuedMessage message : consumer.cursor().window.values()) {
                Hold other = holdOf(subscription, message);
                if (other != null && other.isUnclaimed()) {
                    other.paused = consumer;
                }
            }
        }
        return hold != null;
    }

    /**
     * Returns whether the pause before a message is short enough for {@code receiveNoWait} to wait
     * for it. Programs that empty a queue would otherwise leave a failed message behind. An
     * inherited pause never is, or each further failover would prolong the call.
     */
    public boolean endsSoon(Subscription subscription, QueuedMessage next) {
        Hold hold = holdOf(subscription, next);
        return hold != null && !hold.isInherited && hold.dueNs - elapsedNs() <= SOON_NS;
    }

    /**
     * Starts the pause of a message whose delivery has just failed, if it has one.
     *
     * @param consumer the consumer of that delivery, or null if it is unknown
     */
    void hold(
            Subscription subscription,
            QueuedMessage message,
            @Nullable Receiver consumer,
            long pauseMsMin) {
        Hold hold = add(subscription, message, elapsedNs(), pauseMsMin);
        if (hold != null) {
            hold.isInherited = false;
            hold.paused = hold.pausesConsumer ? consumer : null;
        }
    }

    /** Ends the hold of a message that is no longer available, for example after a purge. */
    void forget(QueuedMessage message) {
        Hold hold = message.failures() == 0 ? null : byOrder.get(message.order());
        if (hold != null) {
            release(hold);
        }
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.PAUSED.report(byOrder.size(), alarms);
    }

    void releaseDue() {
        long nowNs = elapsedNs();
        while (!byDueTime.isEmpty() && byDueTime.first().dueNs <= nowNs) {
            release(byDueTime.first());
        }
    }

    /** Returns the first hold of the message's group, or the message's own if it has no group. */
    private @Nullable Hold holdOf(Subscription subscription, QueuedMessage message) {
        Hold own = null;
        if (message.failures() > 0) {
            own = byOrder.get(message.order());
            if (own == null) {
                own = add(subscription, message, 0, 0);
            }
        }
        if (message.group() == QueuedMessage.NO_GROUP || byGroup.isEmpty()) {
            return own;
        }
        SequencedSet<Hold> holds = byGroup.get(new Group(subscription, message.group()));
        return holds == null ? null : holds.getFirst();
    }

    /** Adds a hold, unless the pause that began at the given time is over. */
    private @Nullable Hold add(
            Subscription subscription, QueuedMessage message, long failedAtNs, long pauseMsMin) {
        long pauseMs = Math.max(pauseMsMin, pauseMs(subscription, message));
        long dueNs = failedAtNs + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        // Beyond the limit, messages are redelivered at once, which keeps their order.
        if (dueNs <= elapsedNs() || byOrder.size() >= Limit.PAUSED.max()) {
            return null;
        }
        Hold hold = new Hold(subscription, message, dueNs);
        byOrder.put(hold.order, hold);
        byDueTime.add(hold);
        if (message.group() != QueuedMessage.NO_GROUP) {
            byGroup.computeIfAbsent(hold.group, _ -> new LinkedHashSet<>()).add(hold);
        }
        return hold;
    }

    private static long pauseMs(Subscription subscription, QueuedMessage message) {
        DestinationSettings settings = subscription.destination().settings();
        if (settings.redeliveryDelayMs() == 0) {
            return settings.backoffMs(message.failures());
        }
        // A message without a group has spent its fixed delay as a scheduled message.
        return message.group() == QueuedMessage.NO_GROUP ? 0 : settings.redeliveryDelayMs();
    }

    private void release(Hold hold) {
        byOrder.remove(hold.order);
        byDueTime.remove(hold);
        SequencedSet<Hold> holds = byGroup.get(hold.group);
        if (holds != null && holds.remove(hold) && holds.isEmpty()) {
            byGroup.remove(hold.group);
        }
        onRelease.accept(hold.group.subscription);
    }

    private long elapsedNs() {
        return clock.monotonicNs() - loadedAtNs;
    }
}
