package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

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
    private final Reply reply;
    private final Destination source;
    private final Selector selector;
    private final long arrivedBefore;
    private final Map<String, Long> stayed = new HashMap<>();
    private long subscriptionId;
    private int tableIndex;
    private long dueMs;
    private long order;
    private int count;

    public BulkTransfer(QueueStore store, JmsFields request, Reply reply) {
        this.store = store;
        this.reply = reply;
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

    /**
     * Deletes the messages, and passes each to a listener first.
     *
     * @param isUndoable whether they stay among the deleted destinations
     */
    public void purge(
            Consumer<QueuedMessage> onPurge, DeletedDestinations deleted, boolean isUndoable) {
        run((subscription, message) -> {
            onPurge.accept(message);
            Subscription keeper = isUndoable ? deleted.keeperOf(subscription, arrivedBefore) : null;
            take(subscription, message);
            deleted.purgeTaken(
                    subscription, message, keeper, isScheduled() ? dueMs : Queues.AVAILABLE);
        });
    }

    /** Only counts the messages. */
    public void count() {
        run((_, _) -> count++);
    }

    public void moveTo(Subscription target) {
        if (source.queue() == target) {
            throw JmsError.INVALID_REQUEST.exception(
                    CodedMessage.of("JMS_SAME_QUEUE", "Source and target are the same queue")
                            .at("target"));
        }
        run((subscription, message) -> move(subscription, message, target));
    }

    /**
     * Moves each message back to the subscription from which it was dead-lettered or moved. A
     * message stays in place if that subscription has been deleted. Without a selector, so does one
     * that a client has rejected as a duplicate. The response counts those that stay, by cause.
     *
     * @param keepsDuplicates whether duplicates stay even with a selector
     */
    public void retry(boolean keepsDuplicates) {
        run((subscription, message) -> {
            DeadLetter cause = message.deadLetter();
            boolean isBridged = cause != null && message.origin() == DeadLetter.OTHER_BROKER;
            Subscription origin =
                    cause != null && isBridged
                            ? cause.findIn(store.catalog())
                            : store.catalog().liveSubscription(message.origin());
            boolean isDuplicate = cause != null && cause.reason() == DeadLetter.Reason.DUPLICATE;
            if (origin == null) {
                stayed.merge(
                        message.origin() == 0 || isBridged ? "withoutOrigin" : "originDeleted",
                        1L,
                        Long::sum);
            } else if (isDuplicate && (keepsDuplicates || selector.matchesAll())) {
                stayed.merge("duplicates", 1L, Long::sum);
            } else {
                move(subscription, message, origin);
            }
        });
    }

    private void move(Subscription subscription, QueuedMessage message, Subscription target) {
        if (!store.catalog().isLive(target)) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "The "
                            + target.destination().address()
                            + " was deleted; the remaining messages were not moved");
        }
        if (!target.hasRoomFor(1, message.bytes())) {
            throw JmsError.FULL.exception(
                    CodedMessage.of(
                            "JMS_TARGET_FULL",
                            "The {0} is full; the remaining messages were not moved",
                            target.destination().address().described()));
        }
        take(subscription, message);
        store.queues().move(subscription, message, target, dueMs);
    }

    private void take(Subscription subscription, QueuedMessage message) {
        if (isScheduled()) {
            store.queues().takeScheduled(subscription, position().key(subscriptionId));
        } else {
            store.queues().take(subscription, message);
        }
        count++;
    }

    private void run(BiConsumer<Subscription, QueuedMessage> action) {
        Subscription subscription =
                source.subscriptions.stream()
                        .filter(each -> each.id() >= subscriptionId && !each.spec().isBridge())
                        .findFirst()
                        .orElse(null);
        if (subscription == null) {
            reply.with(() -> new JmsFields().with(JmsField.COUNT, 0));
            return;
        }
        if (subscription.id() != subscriptionId) {
            restartAt(subscription.id(), 0);
        }
        Scan scan = new Scan(subscriptionId, position(), selector, Set.of(), SLICE_ROWS);
        store.cursors()
                .scans()
                .run(
                        subscription,
                        scan,
                        result -> reply.with(() -> finish(subscription, result, action)));
    }

    private JmsFields finish(
            Subscription subscription,
            Scan.Result result,
            BiConsumer<Subscription, QueuedMessage> action) {
        // The subscription may have been deleted during the scan.
        boolean exists = store.catalog().isLive(subscription);
        for (Scan.Match match : result.matches()) {
            advanceTo(match.position());
            if (exists && match.message().arrival() < arrivedBefore) {
                action.accept(subscription, match.message());
            }
        }
        if (result.next() != null) {
            advanceTo(result.next());
        } else {
            restartAt(
                    isScheduled() ? subscriptionId : subscriptionId + 1,
                    (tableIndex + 1) % TABLES.size());
        }
        return new JmsFields()
                .with(JmsField.COUNT, count)
                .with(JmsField.PROPERTIES, new HashMap<String, @Nullable Object>(stayed))
                .with(
                        JmsField.CONTINUATION,
                        new long[] {arrivedBefore, subscriptionId, tableIndex, dueMs, order});
    }

    private void advanceTo(Scan.Position position) {
        dueMs = position.dueMs();
        order = position.order();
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

    private Scan.Position position() {
        return new Scan.Position(isScheduled(), dueMs, order);
    }
}
