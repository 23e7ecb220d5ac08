package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Packs;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsFields;

import java.util.List;

/**
 * Makes scheduled messages available when they are due, and removes expired messages and the
 * messages of deleted subscriptions. Works in bounded batches.
 */
public final class QueueSweeper {
    private static final int SLICE_ROWS = 1024;

    /**
     * The minimum interval between sweeps for expired messages. The dispatcher never delivers an
     * expired message, so their removal can be delayed and batched.
     */
    private static final long EXPIRY_INTERVAL_MS = 1_000;

    /** The tables with rows for a subscription's messages, the indexes first. */
    private static final List<Table> MESSAGE_TABLES =
            List.of(
                    Table.EXPIRY,
                    Table.INDEX,
                    Table.RUN_INDEX,
                    Table.SCHEDULED,
                    Table.AVAILABLE,
                    Table.RUN);

    /** How long a damaged message waits, in case another replica can read it. */
    private static final long DAMAGED_PAUSE_MS = 60_000;

    private final Router router;
    private final Rows rows;
    private final Payloads payloads;
    private final Catalog catalog;
    private final Queues queues;
    private final Packs packs;
    private final AvailableMessages available;

    /** Gives a topic's subscriptions their copies of a message that has become due. */
    public interface Router {
        /** Returns the number of copies, each with its own reference to the payload. */
        int route(Destination topic, QueuedMessage message, JmsFields envelope);
    }

    public QueueSweeper(QueueStore store, Router router) {
        this.router = router;
        rows = store.rows();
        packs = store.packs();
        payloads = store.payloads();
        catalog = store.catalog();
        queues = store.queues();
        available = store.available();
        catalog.subscriptionsFrom(0).forEach(queues::resumeTimers);
    }

    /**
     * Processes one bounded batch of due, expired or deleted messages, and returns whether more
     * work may remain.
     *
     * @param spareBytes the disk's room before it refuses a send. The default expiry queue holds no
     *     more than that, so it is empty by the time that a send is refused
     */
    public boolean sweep(long nowMs, long spareBytes) {
        queues.backoff().releaseDue();
        queues.timed.removeIf(subscription -> nextTimeMs(subscription) == Long.MAX_VALUE);
        List<Subscription> due =
                queues.timed.stream()
                        .filter(subscription -> nextTimeMs(subscription) <= nowMs)
                        .toList();
        WorkBudget budget = new WorkBudget();
        for (int i = 0; i < due.size() && !budget.isSpent(); i++) {
            Subscription subscription = due.get(i);
            // Move the subscription to the end of the set, so that a busy one cannot starve the
            // others.
            queues.timed.remove(subscription);
            if (catalog.isLive(subscription)) {
                queues.timed.add(subscription);
                releaseDue(subscription, nowMs, budget);
                removeExpired(subscription, nowMs, budget);
                queues.markReady(subscription);
                budget.spend(0);
            }
        }
        while (!catalog.deleted.isEmpty() && !budget.isSpent()) {
            clearDeleted(catalog.deleted.getFirst(), budget);
        }
        // The budget lets a batch expire up to two slices.
        return queues.trimExpired(spareBytes, 2 * SLICE_ROWS)
                || budget.isSpent()
                || due.stream().anyMatch(subscription -> nextTimeMs(subscription) <= nowMs);
    }

    private static long nextTimeMs(Subscription subscription) {
        return Math.min(subscription.nextDueMs, subscription.nextExpiryMs);
    }

    private void releaseDue(Subscription subscription, long nowMs, WorkBudget budget) {
        if (subscription.nextDueMs > nowMs) {
            return;
        }
        List<Row> slice = rows.first(Table.SCHEDULED.key(subscription.id()), SLICE_ROWS);
        subscription.nextDueMs = Long.MAX_VALUE;
        for (Row row : slice) {
            if (row.keyPart(1) > nowMs || budget.isSpent()) {
                subscription.nextDueMs = Math.min(subscription.nextDueMs, row.keyPart(1));
                return;
            }
            queues.takeScheduled(subscription, row.key());
            if (subscription.spec().isSchedule()) {
                route(subscription, QueuedMessage.read(row), nowMs, budget);
            } else {
                queues.makeAvailable(subscription, QueuedMessage.read(row));
            }
            budget.spend(0);
        }
        if (slice.size() == SLICE_ROWS) {
            subscription.nextDueMs = nowMs;
        }
    }

    private void route(
            Subscription schedule, QueuedMessage message, long nowMs, WorkBudget budget) {
        byte[] envelope = payloads.readShared(message.payload());
        if (envelope == null) {
            queues.schedule(schedule, message, nowMs + DAMAGED_PAUSE_MS);
            return;
        }
        budget.spend(envelope.length);
        budget.spendOnMessages(
                router.route(schedule.destination(), message, JmsFields.decode(envelope)));
        // The topic's figures now count the copies instead.
        schedule.counters.enqueued--;
        queues.remove(schedule, message);
        rows.checkpoint();
    }

    private void removeExpired(Subscription subscription, long nowMs, WorkBudget budget) {
        if (subscription.nextExpiryMs > nowMs) {
            return;
        }
        for (QueuedMessage message : available.expired(subscription, nowMs, SLICE_ROWS)) {
            queues.expire(subscription, message);
            budget.spend(message.bytes());
            if (budget.isSpent()) {
                break;
            }
        }
        long nextMs = available.firstExpiryMs(subscription);
        subscription.nextExpiryMs =
                nextMs <= nowMs ? nextMs : Math.max(nextMs, nowMs + EXPIRY_INTERVAL_MS);
    }

    private void clearDeleted(long subscription, WorkBudget budget) {
        packs.save();
        for (Table table : MESSAGE_TABLES) {
            int limit = table == Table.RUN ? SLICE_ROWS / RunLayout.SIZE_MAX : SLICE_ROWS;
            List<Row> slice = rows.first(table.key(subscription), limit);
            for (Row row : slice) {
                rows.delete(row.key());
                List<QueuedMessage> messages = messagesOf(table, row);
                messages.forEach(message -> payloads.release(message.payload()));
                budget.spendOnMessages(Math.max(1, messages.size()));
            }
            if (slice.size() == limit) {
                return;
            }
        }
        rows.delete(Table.DELETED.key(subscription));
        catalog.deleted.removeFirst();
        budget.spend(0);
    }

    private static List<QueuedMessage> messagesOf(Table table, Row row) {
        return switch (table) {
            case SCHEDULED, AVAILABLE -> List.of(QueuedMessage.read(row));
            case RUN -> RunLayout.messagesOf(row);
            default -> List.of();
        };
    }
}
