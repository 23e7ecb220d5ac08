package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Reads the messages of a JMS queue without consuming them. */
public final class Browser {
    private static final int SLICE_ROWS = 1024;
    private static final int DEFAULT_PAGE_SIZE = 100;

    private final QueueStore store;
    private final boolean showsDelivered;

    /**
     * Creates a browser of the available messages.
     *
     * @param showsDelivered whether it also shows those that consumers have not acknowledged
     */
    public Browser(QueueStore store, boolean showsDelivered) {
        this.showsDelivered = showsDelivered;
        this.store = store;
    }

    /** Executes a {@code BROWSE} request. */
    public void page(Subscription queue, JmsFields request, Reply reply) {
        int size = Math.clamp(request.get(JmsField.COUNT, DEFAULT_PAGE_SIZE), 0, SLICE_ROWS);
        // One more match than the page holds shows whether another page follows.
        Scan scan =
                new Scan(
                        queue.id(),
                        Scan.Position.available(request.get(JmsField.CURSOR, 0L)),
                        Selector.parse(request.get(JmsField.SELECTOR, "")),
                        Set.of(),
                        size + 1);
        store.cursors()
                .scans()
                .run(queue, scan, result -> reply.with(() -> describe(queue, scan, result, size)));
    }

    private JmsFields describe(Subscription queue, Scan scan, Scan.Result result, int size) {
        NavigableMap<Long, QueuedMessage> delivered = new TreeMap<>();
        Long next = result.next() == null ? null : result.next().order();
        if (showsDelivered) {
            queue.held.tailMap(scan.from().order()).values().stream()
                    .limit(SLICE_ROWS)
                    .forEach(message -> delivered.put(message.order(), message));
        }
        if (delivered.size() == SLICE_ROWS && (next == null || delivered.lastKey() < next)) {
            next = delivered.lastKey();
        }
        NavigableMap<Long, QueuedMessage> candidates = new TreeMap<>(delivered);
        candidates.keySet().removeIf(queue.inBranches::contains);
        result.matches().forEach(match -> candidates.put(match.message().order(), match.message()));
        List<JmsFields> items = new ArrayList<>();
        JmsFields response = new JmsFields().with(JmsField.ITEMS, items);
        WorkBudget budget = new WorkBudget();
        for (QueuedMessage message :
                (next == null ? candidates : candidates.headMap(next)).values()) {
            if (items.size() >= size || budget.isSpent()) {
                return response.with(JmsField.CURSOR, message.order());
            }
            byte[] envelope =
                    message.isExpired(store.clock().wallMs())
                            ? null
                            : store.payloads().read(message.payload());
            if (envelope == null) {
                continue;
            }
            budget.spend(envelope.length);
            if (!delivered.containsKey(message.order())
                    || selects(scan, message, envelope, budget)) {
                items.add(
                        new JmsFields()
                                .with(JmsField.MESSAGE, message.annotate(envelope))
                                .with(JmsField.DELIVERY_COUNT, message.deliveryCount())
                                .with(JmsField.CURSOR, message.order()));
            }
        }
        return response.with(JmsField.CURSOR, next);
    }

    private static boolean selects(
            Scan scan, QueuedMessage message, byte[] envelope, WorkBudget budget) {
        budget.spend(scan.selector().text().length());
        return scan.selector().matches(message.envelope(envelope), message.deliveryCount());
    }

    /**
     * Returns the browsed message with the given sort key ({@code cursor}), or null if that message
     * has left the queue.
     */
    public @Nullable QueuedMessage at(Subscription queue, long cursor) {
        QueuedMessage delivered = showsDelivered ? queue.held.get(cursor) : null;
        return delivered == null ? store.available().find(queue, cursor) : delivered;
    }

    /** Answers a {@code READ_CHUNK} request. A body inside its envelope is the only chunk. */
    public JmsFields chunk(@Nullable QueuedMessage message, int index) {
        if (message == null) {
            throw JmsError.MESSAGE_GONE.exception("The message is no longer available");
        }
        List<Long> chunks = store.payloads().chunks(message.payload());
        byte[] chunk = null;
        if (index >= 0 && index < chunks.size()) {
            chunk = read(chunks.get(index));
        } else if (index == 0) {
            chunk = JmsFields.decode(read(message.payload())).find(JmsField.BODY);
        }
        if (chunk == null) {
            throw JmsError.INVALID_REQUEST.exception("The message has no chunk " + index);
        }
        return new JmsFields().with(JmsField.BODY, chunk);
    }

    private byte[] read(long payload) {
        byte[] bytes = store.payloads().read(payload);
        if (bytes == null) {
            throw JmsError.INTERNAL.exception("The message is damaged on the broker's disk");
        }
        return bytes;
    }
}
