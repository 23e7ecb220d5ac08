package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.PackedTable;
import io.waystation.broker.jms.store.Packs;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowSource;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Stores the messages that are ready for delivery, with the rows that index them. A new message
 * joins a {@linkplain Table#RUN run}. One that returns, was delayed or was moved has a {@linkplain
 * Table#AVAILABLE single row}. Reads merge both forms.
 */
public final class AvailableMessages {
    private static final int PAGE_RUNS_MAX = 64;

    private final Rows rows;
    private final Packs packs;
    private final SelectorIndex index;

    AvailableMessages(Rows rows, Packs packs, SelectorIndex index) {
        this.rows = rows;
        this.packs = packs;
        this.index = index;
    }

    /** Returns up to {@code limit} messages of a subscription in order, from a sort key on. */
    public List<QueuedMessage> from(long subscription, long order, int limit) {
        packs.save();
        return read(rows, subscription, order, limit);
    }

    /** Like {@link #from}, on any thread that may read the given rows. */
    static List<QueuedMessage> read(RowSource rows, long subscription, long order, int limit) {
        // The single rows are read first, so that a message that leaves its run is not found twice.
        List<Row> singles =
                rows.scan(
                        Table.AVAILABLE.key(subscription),
                        Table.AVAILABLE.key(subscription, order),
                        limit);
        List<QueuedMessage> messages = readRuns(rows, subscription, order, limit);
        if (!singles.isEmpty()) {
            singles.forEach(row -> messages.add(QueuedMessage.read(row)));
            messages.sort(Comparator.comparingLong(QueuedMessage::order));
        }
        return messages.size() > limit ? messages.subList(0, limit) : messages;
    }

    private static List<QueuedMessage> readRuns(
            RowSource rows, long subscription, long order, int limit) {
        List<QueuedMessage> messages = new ArrayList<>();
        int pageSize = Math.min(PAGE_RUNS_MAX, limit / RunLayout.SIZE_MAX + 1);
        long next = order;
        while (messages.size() < limit) {
            List<Row> page =
                    rows.scan(
                            Table.RUN.key(subscription),
                            Table.RUN.key(subscription, next),
                            pageSize);
            for (int i = 0; i < page.size() && messages.size() < limit; i++) {
                for (QueuedMessage message : RunLayout.messagesOf(page.get(i))) {
                    if (message.order() >= next) {
                        messages.add(message);
                    }
                }
                next = page.get(i).keyPart(1) + 1;
            }
            if (page.size() < pageSize) {
                break;
            }
            pageSize = Math.min(PAGE_RUNS_MAX, 2 * pageSize);
        }
        return messages;
    }

    /** Returns the message with a sort key, or null if it is not available. */
    @Nullable QueuedMessage find(Subscription subscription, long order) {
        QueuedMessage message =
                QueuedMessage.isOrder(order) ? runsOf(subscription, order).find(order) : null;
        Row row = message == null ? rows.get(Table.AVAILABLE.key(subscription.id(), order)) : null;
        return row == null ? message : QueuedMessage.read(row);
    }

    /** Adds a message that has arrived after all others of its subscription. */
    void append(Subscription subscription, QueuedMessage message) {
        if (message.isFresh()) {
            runsOf(subscription, message.order()).append(message.order(), message);
        } else {
            insert(subscription, message);
        }
    }

    /** Adds a message at the position given by its sort key. */
    void insert(Subscription subscription, QueuedMessage message) {
        rows.insert(
                Table.AVAILABLE.key(subscription.id(), message.order()),
                message.writeTo(new RowWriter()));
        if (message.expiresAtMs() != 0) {
            rows.insert(expiryKey(subscription, message), new RowWriter());
        }
        index.add(subscription, message);
    }

    void remove(Subscription subscription, QueuedMessage message) {
        if (message.isFresh() && runsOf(subscription, message.order()).remove(message.order())) {
            return;
        }
        rows.delete(Table.AVAILABLE.key(subscription.id(), message.order()));
        if (message.expiresAtMs() != 0) {
            rows.delete(expiryKey(subscription, message));
        }
        index.remove(subscription, message);
    }

    /** Returns the expired messages, but stops once it has {@code limit} or a few more. */
    List<QueuedMessage> expired(Subscription subscription, long nowMs, int limit) {
        packs.save();
        List<QueuedMessage> expired = new ArrayList<>();
        for (Row row : rows.first(Table.EXPIRY.key(subscription.id()), limit)) {
            long order = row.keyPart(2);
            if (row.keyPart(1) > nowMs || expired.size() >= limit) {
                break;
            } else if (RunLayout.isOfRun(row)) {
                runsOf(subscription, order).packOf(order).stream()
                        .filter(message -> message.isExpired(nowMs))
                        .forEach(expired::add);
            } else {
                expired.add(Objects.requireNonNull(find(subscription, order)));
            }
        }
        return expired;
    }

    /** Returns the earliest expiration time of a message, or the maximum if none expires. */
    long firstExpiryMs(Subscription subscription) {
        packs.save();
        List<Row> first = rows.first(Table.EXPIRY.key(subscription.id()), 1);
        return first.isEmpty() ? Long.MAX_VALUE : first.getFirst().keyPart(1);
    }

    private PackedTable<QueuedMessage> runsOf(Subscription subscription, long order) {
        int priority = QueuedMessage.priorityOf(order);
        PackedTable<QueuedMessage> runs = subscription.runs.get(priority);
        if (runs == null) {
            boolean isQueue = subscription.destination().address().isQueue();
            runs = new PackedTable<>(packs, new RunLayout(subscription.id(), isQueue));
            subscription.runs.put(priority, runs);
        }
        return runs;
    }

    private static byte[] expiryKey(Subscription subscription, QueuedMessage message) {
        return Table.EXPIRY.key(subscription.id(), message.expiresAtMs(), message.order());
    }
}
