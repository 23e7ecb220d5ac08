package io.waystation.broker.jms.queue;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the message that arrived first among those of a destination that are available or being
 * delivered. It reads one row for each priority in use, and one envelope.
 */
final class OldestMessage {

    /** The result for a destination in which no message is due. */
    static final long NONE = Long.MAX_VALUE;

    private final QueueStore store;
    private final WorkBudget budget;
    private @Nullable QueuedMessage oldest;

    private OldestMessage(QueueStore store, WorkBudget budget) {
        this.store = store;
        this.budget = budget;
    }

    /**
     * Returns the oldest message's {@code JMSTimestamp}, or its delivery time if it was delayed.
     * Both come from the sender's clock. For a message without a timestamp, it is the time at which
     * it was stored.
     */
    static long dueSinceMs(QueueStore store, Destination destination, WorkBudget budget) {
        OldestMessage search = new OldestMessage(store, budget);
        for (Subscription subscription : destination.subscriptions) {
            if (subscription.counters.depth > 0 && !subscription.spec().isBridge()) {
                search.visit(subscription);
            }
        }
        return search.timestampMs();
    }

    private void visit(Subscription subscription) {
        for (int priority = 0; priority <= QueuedMessage.PRIORITY_MAX; priority++) {
            var head = subscription.held.ceilingEntry(QueuedMessage.orderOf(priority));
            if (head != null) {
                offer(head.getValue());
            }
        }
        List<QueuedMessage> heads = headsOf(store.available(), subscription, 1);
        heads.forEach(this::offer);
        // One read for each priority in use, and one that finds no further priority.
        for (int reads = 0; reads <= heads.size(); reads++) {
            budget.spend(0);
        }
    }

    /** Returns the first {@code count} available messages of each priority. */
    static List<QueuedMessage> headsOf(
            AvailableMessages available, Subscription subscription, int count) {
        List<QueuedMessage> heads = new ArrayList<>();
        for (int priority = QueuedMessage.PRIORITY_MAX; priority >= 0; priority--) {
            List<QueuedMessage> page =
                    available.from(subscription.id(), QueuedMessage.orderOf(priority), count);
            if (page.isEmpty()) {
                break;
            }
            int found = page.getFirst().priority();
            page.stream().filter(message -> message.priority() == found).forEach(heads::add);
            priority = found;
        }
        return heads;
    }

    private void offer(QueuedMessage message) {
        if (oldest == null || message.arrival() < oldest.arrival()) {
            oldest = message;
        }
    }

    private long storedAtMs(QueuedMessage message) {
        // The search reads the log once for each bit of the time.
        budget.spendOnMessages(Long.SIZE);
        return store.payloads().storedAtMs(message.payload(), store.clock().wallMs());
    }

    private long timestampMs() {
        if (oldest == null) {
            return NONE;
        }
        byte[] encoded = store.payloads().read(oldest.payload());
        budget.spend(encoded == null ? 0 : encoded.length);
        JmsFields envelope = encoded == null ? new JmsFields() : JmsFields.decode(encoded);
        long sentMs = envelope.get(JmsField.TIMESTAMP, 0L);
        return Math.max(
                sentMs > 0 ? sentMs : storedAtMs(oldest), envelope.get(JmsField.DELIVERY_TIME, 0L));
    }
}
