package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.DestinationSettings;
import io.waystation.broker.jms.policy.Policies;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Implements the state transitions of messages in a subscription. A message is <em>scheduled</em>,
 * <em>available</em> or <em>taken</em>. A caller that takes a message must store it elsewhere, put
 * it back or remove it before the next flush. Each message holds one reference to its payload.
 */
public final class Queues {
    /** Nothing limits uncounted redeliveries, and each writes to a disk that may be almost full. */
    private static final long UNCOUNTED_PAUSE_MS = 500;

    /** The due time of a message that is not scheduled. */
    static final long AVAILABLE = -1;

    private final Rows rows;
    private final Payloads payloads;
    private final Catalog catalog;
    private final Cursors cursors;
    private final AvailableMessages available;
    private final NodeClock clock;
    private final Backoff backoff;
    private final BooleanSupplier isClockSuspect;
    private final LinkedHashSet<Subscription> ready = new LinkedHashSet<>();
    private final Set<String> overflowed = new LinkedHashSet<>();

    /** The ids of the subscriptions whose counters have changed since the last flush. */
    private final Set<Long> unsaved = new LinkedHashSet<>();

    /** Subscriptions that may have scheduled or expiring messages. */
    final Set<Subscription> timed = new LinkedHashSet<>();

    public Queues(
            Rows rows,
            Payloads payloads,
            Catalog catalog,
            Cursors cursors,
            NodeClock clock,
            BooleanSupplier isClockSuspect) {
        this.rows = rows;
        this.payloads = payloads;
        this.catalog = catalog;
        this.cursors = cursors;
        this.available = cursors.scans().available();
        this.clock = clock;
        this.isClockSuspect = isClockSuspect;
        this.backoff = new Backoff(clock, this::markReady);
    }

    /** Returns a view of at least the subscriptions that have scheduled messages. */
    public Collection<Subscription> withTimers() {
        return Collections.unmodifiableSet(timed);
    }

    public Backoff backoff() {
        return backoff;
    }

    /**
     * Adds a message after all others of its priority, or of the default priority if the
     * destination ignores priorities. It becomes available immediately or, if it is delayed, at its
     * due time.
     */
    public void enqueue(Subscription subscription, QueuedMessage message, long dueMs) {
        count(subscription, message);
        int priority =
                subscription.destination().settings().ignoresPriority()
                        ? JmsProtocol.DEFAULT_PRIORITY
                        : message.priority();
        QueuedMessage arrived = message.sortedAs(priority, rows.nextId());
        if (dueMs > clock.wallMs() || subscription.spec().isSchedule()) {
            schedule(subscription, arrived, dueMs);
        } else {
            available.append(subscription, arrived);
            announce(subscription, arrived);
            saveCounters(subscription);
        }
    }

    /** Makes a message available for delivery, at the position given by its sort key. */
    public void makeAvailable(Subscription subscription, QueuedMessage message) {
        available.insert(subscription, message);
        announce(subscription, message);
    }

    private void announce(Subscription subscription, QueuedMessage message) {
        if (message.expiresAtMs() != 0) {
            subscription.nextExpiryMs = Math.min(subscription.nextExpiryMs, message.expiresAtMs());
            timed.add(subscription);
        }
        cursors.added(subscription, message);
        markReady(subscription);
    }

    /**
     * Removes a message from the available set. The caller must store, return or remove it before
     * the next flush.
     */
    public void take(Subscription subscription, QueuedMessage message) {
        available.remove(subscription, message);
        for (Cursor cursor : subscription.activeCursors) {
            cursor.skip(message);
        }
        backoff.forget(message);
    }

    /** Permanently deletes a message obtained with {@link #take}. */
    public void remove(Subscription subscription, QueuedMessage message) {
        uncount(subscription, message);
        payloads.release(message.payload());
    }

    /** Removes an available message that has expired, as {@link #expireTaken} does. */
    public void expire(Subscription subscription, QueuedMessage message) {
        take(subscription, message);
        expireTaken(subscription, message);
    }

    /**
     * Moves an expired message obtained with {@link #take} to the expiry queue, or deletes it if
     * there is none or that queue is full. If the system clock may be wrong, the message is moved
     * to the dead-letter queue instead.
     */
    public void expireTaken(Subscription subscription, QueuedMessage message) {
        subscription.counters.expired++;
        if (isClockSuspect.getAsBoolean()) {
            deadLetter(subscription, message, DeadLetter.Reason.EXPIRED);
            return;
        }
        DestinationSettings settings = subscription.destination().settings();
        String name = settings.expiryQueue();
        boolean keepsAll =
                !name.equals(JmsProtocol.EXPIRY_QUEUE) && !settings.discardsExpiredNonPersistent();
        // A bridge holds only a copy of a message that expires in its destination too.
        boolean isKept =
                !name.isEmpty()
                        && !subscription.spec().isBridge()
                        && (keepsAll || isPersistent(message));
        Subscription target = isKept ? catalog.targetQueue(name) : null;
        if (target == null || target == subscription) {
            remove(subscription, message);
        } else if (hasRoomForExpired(target, message)) {
            divert(subscription, message, target, DeadLetter.Reason.EXPIRED, "");
        } else {
            overflowed.add(target.destination().address().name());
            remove(subscription, message);
        }
    }

    /** A damaged message counts as persistent. */
    private boolean isPersistent(QueuedMessage message) {
        byte[] envelope = payloads.readShared(message.payload());
        return envelope == null
                || !Boolean.TRUE.equals(JmsFields.peek(envelope, JmsField.NON_PERSISTENT));
    }

    /** The default expiry queue may exceed its limits until {@link #trimExpired} runs. */
    private static boolean hasRoomForExpired(Subscription target, QueuedMessage message) {
        return target.destination().address().equals(Policies.EXPIRED)
                ? target.acceptsAsExcess(1, message.bytes())
                : target.hasRoomFor(1, message.bytes());
    }

    /**
     * Drops up to {@code count} of the oldest expired messages while the default expiry queue is
     * overfull or holds more than {@code bytesMax}, and returns whether it has dropped any.
     */
    boolean trimExpired(long bytesMax, int count) {
        Destination destination = catalog.find(Policies.EXPIRED);
        if (destination == null) {
            return false;
        }
        Subscription queue = destination.queue();
        BooleanSupplier isTooLarge = () -> queue.isOverfull() || queue.counters.bytes > bytesMax;
        long before = queue.counters.dropped;
        if (isTooLarge.getAsBoolean()) {
            OldestMessage.headsOf(available, queue, count).stream()
                    .filter(each ->
                            each.deadLetter() != null
                                    && each.deadLetter().reason() == DeadLetter.Reason.EXPIRED)
                    .sorted(Comparator.comparingLong(QueuedMessage::arrival))
                    .limit(count)
                    .takeWhile(_ -> isTooLarge.getAsBoolean())
                    .forEachOrdered(message -> {
                        take(queue, message);
                        drop(queue, message);
                        overflowed.add(JmsProtocol.EXPIRY_QUEUE);
                    });
        }
        return queue.counters.dropped > before;
    }

    /**
     * Drops up to {@code count} messages while a subscription is overfull: the oldest available
     * ones or, if there are none, the scheduled ones that are due first.
     *
     * @return the number of dropped messages
     */
    public long dropOldest(Subscription subscription, int count) {
        long before = subscription.counters.dropped;
        List<QueuedMessage> heads = OldestMessage.headsOf(available, subscription, count);
        heads.sort(Comparator.comparingLong(QueuedMessage::arrival));
        for (int i = 0; i < Math.min(count, heads.size()) && subscription.isOverfull(); i++) {
            take(subscription, heads.get(i));
            drop(subscription, heads.get(i));
        }
        if (heads.isEmpty()) {
            for (Row row : rows.first(Table.SCHEDULED.key(subscription.id()), count)) {
                if (subscription.isOverfull()) {
                    takeScheduled(subscription, row.key());
                    drop(subscription, QueuedMessage.read(row));
                }
            }
        }
        return subscription.counters.dropped - before;
    }

    private void drop(Subscription subscription, QueuedMessage message) {
        subscription.counters.dropped++;
        remove(subscription, message);
    }

    /** Reports each expiry queue that has had no room for a message since the last call. */
    public void reportOverflows(Consumer<String> listener) {
        overflowed.forEach(listener);
        overflowed.clear();
    }

    /**
     * Requeues a message obtained with {@link #take} after its delivery has failed.
     *
     * @param mayDeadLetter whether the message may be dead-lettered instead; false if the
     *     application has probably not seen the message
     * @param consumer the consumer of that delivery, or null if it is unknown
     */
    public void redeliver(
            Subscription subscription,
            QueuedMessage message,
            boolean mayDeadLetter,
            Backoff.@Nullable Receiver consumer) {
        DestinationSettings settings = subscription.destination().settings();
        QueuedMessage failed = message.failed();
        boolean isExhausted =
                settings.deliveriesMax() != 0 && failed.failures() >= settings.deliveriesMax();
        if (isExhausted && mayDeadLetter && !isFinal(subscription.destination(), message)) {
            deadLetter(subscription, failed, DeadLetter.Reason.DELIVERY_LIMIT);
        } else {
            requeue(subscription, failed, consumer, 0);
        }
    }

    /**
     * Like {@link #redeliver}, for a failure that is not the message's fault. The count rises only
     * from 0 to 1, which marks the message as redelivered.
     */
    public void redeliverUncounted(
            Subscription subscription, QueuedMessage message, Backoff.@Nullable Receiver consumer) {
        if (message.failures() == 0) {
            requeue(subscription, message.failed(), consumer, 0);
        } else {
            requeue(subscription, message, consumer, UNCOUNTED_PAUSE_MS);
        }
    }

    private void requeue(
            Subscription subscription,
            QueuedMessage failed,
            Backoff.@Nullable Receiver consumer,
            long pauseMsMin) {
        long delayMs = subscription.destination().settings().redeliveryDelayMs();
        if (delayMs > 0 && failed.group() == QueuedMessage.NO_GROUP) {
            schedule(subscription, failed, clock.wallMs() + Math.max(delayMs, pauseMsMin));
        } else {
            makeAvailable(subscription, failed);
            backoff.hold(subscription, failed, consumer, pauseMsMin);
        }
    }

    /**
     * Moves a message obtained with {@link #take} to its destination's dead-letter queue, even if
     * that queue is full.
     */
    public void deadLetter(
            Subscription subscription, QueuedMessage message, DeadLetter.Reason reason) {
        deadLetter(subscription, message, reason, "");
    }

    /**
     * Dead-letters a message that a client has rejected, and returns false if it must stay where it
     * is.
     */
    public boolean reject(
            Subscription subscription,
            QueuedMessage message,
            DeadLetter.Reason reason,
            String detail) {
        if (isFinal(subscription.destination(), message)) {
            return false;
        }
        deadLetter(subscription, message.failed(), reason, detail);
        return true;
    }

    private void deadLetter(
            Subscription subscription,
            QueuedMessage message,
            DeadLetter.Reason reason,
            String detail) {
        subscription.counters.deadLettered++;
        String name = subscription.destination().settings().deadLetterQueue();
        divert(subscription, message, catalog.targetQueue(name), reason, detail);
    }

    /** Marks a subscription as possibly having messages to deliver. */
    public void markReady(Subscription subscription) {
        if (subscription.consumers > 0) {
            ready.add(subscription);
        }
    }

    public boolean hasReady() {
        return !ready.isEmpty();
    }

    /**
     * Removes and returns the subscription that has waited longest since {@link #markReady} was
     * called for it.
     */
    public Subscription nextReady() {
        return ready.removeFirst();
    }

    /** Moves a message obtained with {@link #take} to the end of another subscription. */
    void move(Subscription source, QueuedMessage message, Subscription target, long dueMs) {
        // A retry finds the origin by its id, so it must not be deleted when idle.
        catalog.declare(source.destination());
        pass(source, message.moved(source.id(), null), target, dueMs);
    }

    /** A sort key has lost the message's priority where priorities are ignored. */
    private void pass(Subscription source, QueuedMessage message, Subscription target, long dueMs) {
        boolean regainsPriority =
                source.destination().settings().ignoresPriority()
                        && !target.destination().settings().ignoresPriority();
        byte[] envelope = regainsPriority ? payloads.readShared(message.payload()) : null;
        Integer priority = envelope == null ? null : JmsFields.peek(envelope, JmsField.PRIORITY);
        uncount(source, message);
        enqueue(target, priority == null ? message : message.sortedAs(priority, 0), dueMs);
    }

    /**
     * Moves a taken message to another subscription, unchanged and even if that is full.
     *
     * @param dueMs the time for which it is scheduled, or {@link #AVAILABLE}
     */
    void transferTaken(
            Subscription source, QueuedMessage message, Subscription target, long dueMs) {
        uncount(source, message);
        count(target, message);
        if (dueMs == AVAILABLE) {
            makeAvailable(target, message);
            saveCounters(target);
        } else {
            schedule(target, message, dueMs);
        }
    }

    /** Has the sweeper look for a subscription's scheduled and expiring messages. */
    void resumeTimers(Subscription subscription) {
        if (subscription.counters.depth > 0) {
            subscription.nextDueMs = 0;
            subscription.nextExpiryMs = 0;
            timed.add(subscription);
        }
    }

    /**
     * Deletes the {@link Table#SCHEDULED} row of a message. As with {@link #take}, the caller must
     * store, return or remove the message before the next flush.
     */
    public void takeScheduled(Subscription subscription, byte[] key) {
        rows.delete(key);
        subscription.counters.scheduled--;
        saveCounters(subscription);
    }

    /**
     * Returns whether a message must not be dead-lettered from where it is. A dead letter stays in
     * its queue, so that no set of policies can make it circulate.
     */
    private static boolean isFinal(Destination destination, QueuedMessage message) {
        DeadLetter cause = message.deadLetter();
        JmsAddress address = destination.address();
        return (cause != null && cause.reason() != DeadLetter.Reason.EXPIRED)
                || address.equals(Catalog.DEAD_LETTERS)
                || address.equals(JmsAddress.queue(destination.settings().deadLetterQueue()));
    }

    private void divert(
            Subscription source,
            QueuedMessage message,
            Subscription target,
            DeadLetter.Reason reason,
            String detail) {
        DeadLetter cause = DeadLetter.of(source, message, reason, detail, clock.wallMs());
        pass(source, message.moved(source.id(), cause), target, 0);
    }

    void schedule(Subscription subscription, QueuedMessage message, long dueMs) {
        rows.insert(
                Table.SCHEDULED.key(subscription.id(), dueMs, message.order()),
                message.writeTo(new RowWriter()));
        subscription.counters.scheduled++;
        saveCounters(subscription);
        subscription.nextDueMs = Math.min(subscription.nextDueMs, dueMs);
        timed.add(subscription);
    }

    private static void count(Subscription subscription, QueuedMessage message) {
        subscription.counters.depth++;
        subscription.addBytes(message.bytes());
        subscription.counters.enqueued++;
    }

    private void uncount(Subscription subscription, QueuedMessage message) {
        subscription.counters.depth--;
        subscription.addBytes(-message.bytes());
        saveCounters(subscription);
    }

    private void saveCounters(Subscription subscription) {
        if (unsaved.isEmpty()) {
            rows.beforeFlush(this::writeCounters);
        }
        unsaved.add(subscription.id());
    }

    private void writeCounters() {
        for (long id : unsaved) {
            Subscription subscription = catalog.subscription(id);
            if (subscription != null) {
                rows.put(Table.COUNTERS.key(id), subscription.counters.toRow());
            }
        }
        unsaved.clear();
    }
}
