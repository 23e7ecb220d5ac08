package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * Executes one bounded step of a bulk operation that purges, moves or retries JMS messages. The
 * operation covers the scheduled and available messages that arrived before its first step. The
 * client passes the progress back in a continuation token, so the broker keeps no state.
 */
public final class BulkTransfer {
    private static final int SLICE_ROWS = 1024;

    /**
     * The tables to process, in order. Scheduled messages come first, because they can move to the
     * table of available messages during the operation.
     */
    private static final List<Table> TABLES = List.of(Table.SCHEDULED, Table.AVAILABLE);

    private static final int PROGRESS_LENGTH = 5;

    private final QueueStore store;
    private final Destination source;
    private final Selector selector;
    private final long arrivedBefore;
    private long subscriptionId;
    private int tableIndex;
    private long dueMs;
    private long order;
    private int count;

    public BulkTransfer(QueueStore store, JmsFields request) {
        this.store = store;
        source = store.catalog().get(request.get(JmsField.DESTINATION));
        selector = Selector.parse(request.get(JmsField.SELECTOR, ""));
        long[] progress = request.find(JmsField.CONTINUATION);
        if (progress == null) {
            arrivedBefore = store.rows().nextId();
        } else if (progress.length == PROGRESS_LENGTH) {
            arrivedBefore = progress[0];
            subscriptionId = progress[1];
            tableIndex = Math.floorMod(progress[2], TABLES.size());
            dueMs = progress[3];
            order = progress[4];
        } else {
            throw JmsError.INVALID_REQUEST.exception("The continuation is malformed");
        }
    }

    public JmsFields purge() {
        return run(
                (subscription, message) -> {
                    take(subscription, message);
                    store.queues().remove(subscription, message);
                });
    }

    public JmsFields moveTo(Subscription target) {
        if (source.queue() == target) {
            throw JmsError.INVALID_REQUEST.exception("Source and target are the same queue");
        }
        return run((subscription, message) -> move(subscription, message, target));
    }

    /**
     * Moves each message back to the subscription from which it was dead-lettered or moved. A
     * message stays in place if that subscription has been deleted.
     */
    public JmsFields retry() {
        return run(
                (subscription, message) -> {
                    Subscription origin = store.catalog().subscription(message.origin());
                    if (origin != null) {
                        move(subscription, message, origin);
                    }
                });
    }

    private void move(Subscription subscription, QueuedMessage message, Subscription target) {
        if (!target.hasRoomFor(1, message.bytes())) {
            throw JmsError.FULL.exception(
                    "The "
                            + target.destination().address()
                            + " is full; the remaining messages were not moved");
        }
        take(subscription, message);
        store.queues().move(subscription, message, target, dueMs);
    }

    private void take(Subscription subscription, QueuedMessage message) {
        if (isScheduled()) {
            store.queues().takeScheduled(subscription, key());
        } else {
            store.queues().take(subscription, message);
        }
        count++;
    }

    private JmsFields run(BiConsumer<Subscription, QueuedMessage> action) {
        Subscription subscription =
                source.subscriptions.stream()
                        .filter(each -> each.id() >= subscriptionId && !each.spec().isBridge())
                        .findFirst()
                        .orElse(null);
        if (subscription == null) {
            return new JmsFields().with(JmsField.COUNT, 0);
        }
        if (subscription.id() != subscriptionId) {
            restartAt(subscription.id(), 0);
        }
        if (visitSlice(subscription, action)) {
            restartAt(
                    isScheduled() ? subscriptionId : subscriptionId + 1,
                    (tableIndex + 1) % TABLES.size());
        }
        return new JmsFields()
                .with(JmsField.COUNT, count)
                .with(
                        JmsField.CONTINUATION,
                        new long[] {arrivedBefore, subscriptionId, tableIndex, dueMs, order});
    }

    /**
     * Applies the action to the next batch of rows, and returns whether the end of the current
     * table was reached.
     */
    private boolean visitSlice(
            Subscription subscription, BiConsumer<Subscription, QueuedMessage> action) {
        WorkBudget budget = new WorkBudget();
        List<Row> slice =
                store.rows().scan(TABLES.get(tableIndex).key(subscriptionId), key(), SLICE_ROWS);
        for (Row row : slice) {
            if (budget.isSpent()) {
                return false;
            }
            QueuedMessage message = QueuedMessage.read(row);
            dueMs = isScheduled() ? row.keyPart(1) : 0;
            order = message.order();
            if (message.arrival() < arrivedBefore
                    && store.cursors().matches(selector, message, budget)) {
                action.accept(subscription, message);
            }
            order++;
        }
        return slice.size() < SLICE_ROWS;
    }

    private void restartAt(long subscription, int table) {
        subscriptionId = subscription;
        tableIndex = table;
        dueMs = 0;
        order = 0;
    }

    private boolean isScheduled() {
        return TABLES.get(tableIndex) == Table.SCHEDULED;
    }

    private byte[] key() {
        return isScheduled()
                ? Table.SCHEDULED.key(subscriptionId, dueMs, order)
                : Table.AVAILABLE.key(subscriptionId, order);
    }
}
