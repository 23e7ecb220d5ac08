package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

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

    private final Rows rows;
    private final Payloads payloads;
    private final Catalog catalog;
    private final Queues queues;

    public QueueSweeper(Rows rows, Payloads payloads, Catalog catalog, Queues queues) {
        this.rows = rows;
        this.payloads = payloads;
        this.catalog = catalog;
        this.queues = queues;
        catalog.subscriptionsFrom(0).forEach(queues::resumeTimers);
    }

    /**
     * Processes one bounded batch of due, expired or deleted messages, and returns whether more
     * work may remain.
     */
    public boolean sweep(long nowMs) {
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
        return budget.isSpent()
                || due.stream().anyMatch(subscription -> nextTimeMs(subscription) <= nowMs);
    }

    private static long nextTimeMs(Subscription subscription) {
        return Math.min(subscription.nextDueMs, subscription.nextExpiryMs);
    }

    private void releaseDue(Subscription subscription, long nowMs, WorkBudget budget) {
        if (subscription.nextDueMs > nowMs) {
            return;
        }
        subscription.nextDueMs =
                forEachDue(
                        Table.SCHEDULED.key(subscription.id()),
                        nowMs,
                        row -> {
                            queues.takeScheduled(subscription, row.key());
                            queues.makeAvailable(subscription, QueuedMessage.read(row));
                            budget.spend(0);
                        });
    }

    private void removeExpired(Subscription subscription, long nowMs, WorkBudget budget) {
        if (subscription.nextExpiryMs > nowMs) {
            return;
        }
        long nextMs =
                forEachDue(
                        Table.EXPIRY.key(subscription.id()),
                        nowMs,
                        row -> {
                            Row message =
                                    rows.get(
                                            Table.AVAILABLE.key(subscription.id(), row.keyPart(2)));
                            queues.expire(
                                    subscription,
                                    QueuedMessage.read(Objects.requireNonNull(message)));
                            budget.spend(0);
                        });
        subscription.nextExpiryMs =
                nextMs <= nowMs ? nextMs : Math.max(nextMs, nowMs + EXPIRY_INTERVAL_MS);
    }

    /** Visits a batch of due rows and returns the earliest time at which another row may be due. */
    private long forEachDue(byte[] prefix, long nowMs, Consumer<Row> visitor) {
        List<Row> slice = rows.first(prefix, SLICE_ROWS);
        for (Row row : slice) {
            if (row.keyPart(1) > nowMs) {
                return row.keyPart(1);
            }
            visitor.accept(row);
        }
        return slice.size() == SLICE_ROWS ? nowMs : Long.MAX_VALUE;
    }

    private void clearDeleted(long subscription, WorkBudget budget) {
        for (Table table : List.of(Table.EXPIRY, Table.INDEX, Table.SCHEDULED, Table.AVAILABLE)) {
            List<Row> slice = rows.first(table.key(subscription), SLICE_ROWS);
            for (Row row : slice) {
                rows.delete(row.key());
                if (table == Table.SCHEDULED || table == Table.AVAILABLE) {
                    payloads.release(QueuedMessage.read(row).payload());
                }
                budget.spend(0);
            }
            if (slice.size() == SLICE_ROWS) {
                return;
            }
        }
        rows.delete(Table.DELETED.key(subscription));
        catalog.deleted.removeFirst();
        budget.spend(0);
    }
}
