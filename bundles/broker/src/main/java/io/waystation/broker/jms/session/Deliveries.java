package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Cursor;
import io.waystation.broker.jms.queue.DeadLetter;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsOutcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Tracks which connection holds each unacknowledged message, and acknowledges or redelivers those
 * messages.
 */
final class Deliveries {
    private static final int CONNECTION_MAX = 100_000;

    private final QueueStore store;
    private final DeliveryRows rows;
    private final MessageGroups groups;

    /**
     * The consumers of detached deliveries by delivery id, for redeliveries and exclusive
     * consumers. They are needed when the delivery ends, which in an XA branch can be much later.
     */
    private final Map<Long, QueueConsumer> detachedFrom = new HashMap<>();

    private Consumer<Delivery> onEnd = delivery -> {};
    private int total;

    /** The outcome of a delivery, which determines whether its message is deleted or requeued. */
    enum Outcome {
        ACKNOWLEDGED,

        /** The message expired in the client's prefetch buffer. */
        EXPIRED,

        /** The application has not seen the message. */
        UNSEEN,
        /** The application may have seen the message, but it was probably only prefetched. */
        POSSIBLY_SEEN,
        FAILED,
        /** The delivery has failed, but is {@linkplain RecentRefusals excused}. */
        EXCUSED
    }

    Deliveries(QueueStore store) {
        this.store = store;
        rows = new DeliveryRows(store);
        groups = new MessageGroups(store.clock());
    }

    /** Sets the listener that is told of each delivery that is acknowledged or returned. */
    void onEnd(Consumer<Delivery> listener) {
        onEnd = listener;
    }

    /**
     * Returns whether the limits on unacknowledged messages allow another delivery. The broker-wide
     * limit does not apply to a consumer that holds no message.
     */
    boolean hasRoomFor(QueueConsumer consumer) {
        return consumer.connection.deliveries.size() < CONNECTION_MAX
                && (total < Limit.DELIVERIES.max() || consumer.deliveries.isEmpty());
    }

    /** Returns false for a message whose group is bound to another consumer, or that is held. */
    boolean mayTake(QueueConsumer consumer, QueuedMessage message) {
        return groups.allows(consumer, message)
                && !store.queues().backoff().hides(consumer, message);
    }

    /** Returns the only consumer that may take a message; null if that is any consumer, or none. */
    @Nullable QueueConsumer claimant(Cursor cursor, QueuedMessage message) {
        QueueConsumer bound = groups.consumerOf(cursor, message);
        return bound != null
                ? bound
                : (QueueConsumer) store.queues().backoff().pausedBy(cursor.subscription(), message);
    }

    /** Starts releasing the message groups of a consumer that is being closed. */
    void abandonGroups(QueueConsumer consumer) {
        consumer.deliveries
                .values()
                .forEach(delivery -> groups.abandoned(delivery, consumer.connection));
    }

    /** Lets other consumers continue the message groups of those that were closed a while ago. */
    void releaseAbandonedGroups() {
        for (long id : groups.releaseAbandoned()) {
            Subscription subscription = store.catalog().subscription(id);
            if (subscription != null) {
                store.queues().markReady(subscription);
            }
        }
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.DELIVERIES.report(total, alarms);
    }

    /** Returns the stored deliveries, which the caller must {@link #register}. */
    List<DeliveryRows.Held> load() {
        return rows.load();
    }

    /** Hands a {@linkplain #detach detached} delivery to an XA branch. */
    void moveTo(Delivery delivery, Work branch) {
        rows.replace(delivery, delivery, branch.id);
        branch.acknowledgements.add(delivery);
        noteHolder(delivery, true);
    }

    Delivery acquire(QueueConsumer consumer, QueuedMessage message) {
        store.queues().take(consumer.subscription(), message);
        Delivery delivery =
                new Delivery(
                        store.rows().nextId(),
                        consumer.number,
                        consumer.subscription().id(),
                        message);
        rows.add(delivery, consumer.connection);
        register(delivery, consumer.connection);
        return delivery;
    }

    /**
     * Adds a stored delivery to the in-memory indexes of its connection, consumer and message
     * group. Deliveries must be added in the order of their ids, which those indexes keep.
     *
     * @param connection the connection that holds the delivery, or null if an XA branch holds it
     */
    void register(Delivery delivery, @Nullable ClientConnection connection) {
        QueueConsumer consumer = null;
        if (connection != null) {
            connection.deliveries.put(delivery.id(), delivery);
            consumer = connection.consumers.get(delivery.consumer());
        }
        if (consumer != null) {
            consumer.deliveries.put(delivery.id(), delivery);
        }
        groups.acquired(delivery, consumer);
        if (connection != null && consumer == null) {
            groups.abandoned(delivery, connection);
        }
        total++;
        noteHolder(delivery, connection == null);
    }

    private void noteHolder(Delivery delivery, boolean isBranch) {
        Subscription subscription = store.catalog().subscription(delivery.subscription());
        if (subscription != null) {
            subscription.addDelivering(delivery.message(), isBranch);
        }
    }

    /**
     * Removes deliveries from a connection and returns them. Ids that the connection does not hold
     * are ignored.
     */
    List<Delivery> detach(ClientConnection connection, long... ids) {
        List<Delivery> detached = new ArrayList<>(ids.length);
        for (long id : ids) {
            Delivery delivery = connection.deliveries.remove(id);
            if (delivery != null) {
                detached.add(delivery);
                QueueConsumer consumer = connection.consumers.get(delivery.consumer());
                if (consumer != null) {
                    consumer.deliveries.remove(id);
                    noteDetached(delivery, consumer);
                }
            }
        }
        return detached;
    }

    /**
     * Remembers the consumer of a delivery that its connection no longer holds, if that matters.
     */
    void noteDetached(Delivery delivery, QueueConsumer consumer) {
        if (consumer.isExclusive()) {
            consumer.detached.add(delivery.id());
        }
        if (consumer.isExclusive()
                || consumer.connection.redelivers
                || delivery.message().failures() > 0) {
            detachedFrom.put(delivery.id(), consumer);
        }
    }

    void acknowledge(ClientConnection connection, long[] ids, boolean hasExpired) {
        Limit.TRANSACTION_SIZE.check(ids.length);
        Outcome outcome = hasExpired ? Outcome.EXPIRED : Outcome.ACKNOWLEDGED;
        List<Delivery> held = detach(connection, ids);
        held.forEach(delivery -> end(delivery, outcome));
        if (held.size() < ids.length) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "The connection no longer holds an acknowledged message; it may be"
                            + " redelivered");
        }
    }

    /** Executes {@link io.waystation.wire.jms.JmsOperation#SETTLE}. */
    void settle(ClientConnection connection, long[] ids, JmsOutcome outcome, String reason) {
        switch (outcome) {
            case RELEASED -> release(connection, Outcome.UNSEEN, ids);
            case POSSIBLY_SEEN -> release(connection, Outcome.POSSIBLY_SEEN, ids);
            case FAILED -> release(connection, Outcome.FAILED, ids);
            case REJECTED -> reject(connection, ids, DeadLetter.Reason.REJECTED, reason);
            case DUPLICATE -> reject(connection, ids, DeadLetter.Reason.DUPLICATE, reason);
            case RETRIED -> Arrays.stream(ids).forEach(id -> countRetry(connection, id));
        }
    }

    private void reject(
            ClientConnection connection, long[] ids, DeadLetter.Reason reason, String detail) {
        for (Delivery delivery : detach(connection, ids)) {
            // A client that redelivers by itself has counted the refusals too, and has given up.
            boolean isExcused =
                    connection.redelivers
                            && reason == DeadLetter.Reason.REJECTED
                            && connection.refusals.excuses(delivery);
            end(
                    delivery,
                    true,
                    (subscription, consumer) -> {
                        if (isExcused) {
                            store.queues()
                                    .redeliverUncounted(subscription, delivery.message(), consumer);
                        } else if (!store.queues()
                                .reject(subscription, delivery.message(), reason, detail)) {
                            store.queues()
                                    .redeliver(subscription, delivery.message(), true, consumer);
                        }
                    });
            store.rows().checkpoint();
        }
    }

    private void countRetry(ClientConnection connection, long id) {
        Delivery stored = connection.deliveries.get(id);
        if (stored != null && !connection.refusals.excuses(stored)) {
            Delivery counted =
                    new Delivery(
                            id,
                            stored.consumer(),
                            stored.subscription(),
                            stored.message().failed());
            rows.replace(stored, counted, connection.number);
            connection.deliveries.replace(id, counted);
            QueueConsumer consumer = connection.consumers.get(stored.consumer());
            if (consumer != null) {
                consumer.deliveries.replace(id, counted);
            }
            store.rows().checkpoint();
        }
    }

    /**
     * Fails the deliveries of a local transaction, except those that the client redelivers itself.
     */
    void rollBack(ClientConnection connection, long[] ids) {
        release(
                connection,
                Outcome.FAILED,
                Arrays.stream(ids).filter(id -> !staysAfterRollback(connection, id)).toArray());
    }

    private static boolean staysAfterRollback(ClientConnection connection, long id) {
        Delivery delivery = connection.redelivers ? connection.deliveries.get(id) : null;
        return delivery != null && connection.consumers.containsKey(delivery.consumer());
    }

    /** Like {@link #rollBack(ClientConnection, long[])}, for the deliveries of an XA branch. */
    void rollBack(Work branch) {
        Map<QueueConsumer, List<Delivery>> returned = new LinkedHashMap<>();
        for (Delivery delivery : branch.acknowledgements) {
            QueueConsumer consumer = detachedFrom.get(delivery.id());
            if (consumer != null && consumer.connection.redelivers && !consumer.isClosed) {
                detachedFrom.remove(delivery.id());
                consumer.detached.remove(delivery.id());
                rows.replace(delivery, delivery, consumer.connection.number);
                noteHolder(delivery, false);
                returned.computeIfAbsent(consumer, _ -> new ArrayList<>()).add(delivery);
            } else {
                boolean isExcused =
                        branch.refusals.stream().anyMatch(each -> each.excuses(delivery));
                end(
                        delivery,
                        isExcused
                                ? Outcome.EXCUSED
                                : consumer == null
                                        ? Outcome.FAILED
                                        : failureAt(consumer.connection, delivery));
            }
        }
        returned.forEach((consumer, deliveries) -> {
            insertInOrder(consumer.deliveries, deliveries);
            insertInOrder(consumer.connection.deliveries, deliveries);
        });
    }

    private static void insertInOrder(SequencedMap<Long, Delivery> held, List<Delivery> inserted) {
        NavigableMap<Long, Delivery> tail = new TreeMap<>();
        inserted.forEach(delivery -> tail.put(delivery.id(), delivery));
        while (!held.isEmpty() && held.lastEntry().getKey() > tail.firstKey()) {
            Map.Entry<Long, Delivery> last = held.pollLastEntry();
            tail.put(last.getKey(), last.getValue());
        }
        held.putAll(tail);
    }

    /**
     * Completes the given deliveries of a connection with the given outcome. The changes may be
     * split across several log entries.
     */
    void release(ClientConnection connection, Outcome outcome, long... ids) {
        for (Delivery delivery : detach(connection, ids)) {
            // A script that takes one message from each prefetch must not use up the others'
            // deliveries.
            boolean isMarked =
                    outcome == Outcome.POSSIBLY_SEEN
                            && connection.holder != 0
                            && delivery.message().failures() > 0;
            boolean isExcused = outcome != Outcome.UNSEEN && connection.refusals.excuses(delivery);
            Outcome counted = outcome == Outcome.FAILED ? failureAt(connection, delivery) : outcome;
            end(delivery, isMarked ? Outcome.UNSEEN : isExcused ? Outcome.EXCUSED : counted);
            store.rows().checkpoint();
        }
    }

    /** A client that redelivers by itself has its own limit, which replaces the default one. */
    private Outcome failureAt(ClientConnection connection, Delivery delivery) {
        Subscription subscription = store.catalog().subscription(delivery.subscription());
        return connection.redelivers
                        && subscription != null
                        && !subscription.destination().settings().isDeliveriesMaxSet()
                ? Outcome.POSSIBLY_SEEN
                : Outcome.FAILED;
    }

    /**
     * Requeues the held deliveries whose id is greater than {@code lastKept}, without increasing
     * their delivery count.
     */
    void releaseAfter(
            ClientConnection connection, SequencedMap<Long, Delivery> held, long lastKept) {
        long[] ids =
                held.reversed().keySet().stream()
                        .mapToLong(id -> id)
                        .takeWhile(id -> id > lastKept)
                        .sorted()
                        .toArray();
        release(connection, Outcome.UNSEEN, ids);
    }

    /**
     * Requeues all deliveries of a closed connection. Only each consumer's oldest delivery can be
     * dead-lettered, so that the messages prefetched after a poison message are not dead-lettered
     * with it.
     */
    void releaseAll(ClientConnection connection) {
        Set<Long> consumers = new HashSet<>();
        for (Delivery delivery : List.copyOf(connection.deliveries.values())) {
            release(
                    connection,
                    consumers.add(delivery.consumer()) ? Outcome.FAILED : Outcome.POSSIBLY_SEEN,
                    delivery.id());
        }
    }

    /**
     * Completes a delivery that no connection holds any more (see {@link #detach}). Its message is
     * deleted or requeued, depending on the outcome.
     */
    void end(Delivery delivery, Outcome outcome) {
        QueuedMessage message = delivery.message();
        end(
                delivery,
                outcome != Outcome.UNSEEN,
                (subscription, consumer) -> {
                    switch (outcome) {
                        case ACKNOWLEDGED -> store.queues().remove(subscription, message);
                        case EXPIRED -> store.queues().expireTaken(subscription, message);
                        case UNSEEN -> store.queues().makeAvailable(subscription, message);
                        case POSSIBLY_SEEN ->
                                store.queues().redeliver(subscription, message, false, consumer);
                        case FAILED ->
                                store.queues().redeliver(subscription, message, true, consumer);
                        case EXCUSED ->
                                store.queues().redeliverUncounted(subscription, message, consumer);
                    }
                });
    }

    private void end(
            Delivery delivery,
            boolean wasSeen,
            BiConsumer<Subscription, @Nullable QueueConsumer> disposal) {
        rows.delete(delivery);
        total--;
        onEnd.accept(delivery);
        QueueConsumer consumer = detachedFrom.isEmpty() ? null : detachedFrom.remove(delivery.id());
        if (consumer != null) {
            consumer.detached.remove(delivery.id());
        }
        boolean freesGroup = groups.ended(delivery, wasSeen);
        QueuedMessage message = delivery.message();
        Subscription subscription = store.catalog().subscription(delivery.subscription());
        if (subscription == null) {
            store.payloads().release(message.payload());
            return;
        }
        subscription.removeDelivering(message);
        disposal.accept(subscription, consumer);
        if (freesGroup) {
            store.queues().markReady(subscription);
        }
    }
}
