package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.queue.Scan.Position;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Reads the messages of a JMS queue without consuming them. */
public final class Browser {
    private static final int SLICE_ROWS = 1024;
    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final Comparator<Position> ORDER =
            Comparator.comparingLong(Position::dueMs).thenComparingLong(Position::order);

    private final QueueStore store;
    private final Scope scope;

    /** The messages that a browser shows. */
    public enum Scope {
        AVAILABLE,
        /** Also those that consumers have not acknowledged. */
        UNACKNOWLEDGED,
        /** Also those in XA branches and, after all others, the scheduled ones. */
        ALL
    }

    public Browser(QueueStore store, Scope scope) {
        this.scope = scope;
        this.store = store;
    }

    /** Executes a {@code BROWSE} request. */
    public void page(Subscription queue, JmsFields request, Reply reply) {
        int size = Math.clamp(request.get(JmsField.COUNT, DEFAULT_PAGE_SIZE), 0, SLICE_ROWS);
        long order = request.get(JmsField.CURSOR, 0L);
        Position from =
                scope == Scope.ALL && request.has(JmsField.DELIVERY_TIME)
                        ? new Position(true, request.get(JmsField.DELIVERY_TIME), order)
                        : Position.available(order);
        // One more match than the page holds shows whether another page follows.
        Scan scan =
                new Scan(
                        queue.id(),
                        from,
                        Selector.parse(request.get(JmsField.SELECTOR, "")),
                        Set.of(),
                        size + 1);
        store.cursors()
                .scans()
                .run(queue, scan, result -> reply.with(() -> describe(queue, scan, result, size)));
    }

    private JmsFields describe(Subscription queue, Scan scan, Scan.Result result, int size) {
        NavigableMap<Position, QueuedMessage> held = new TreeMap<>(ORDER);
        Position next = result.next();
        if (scope != Scope.AVAILABLE && !scan.from().isScheduled()) {
            queue.held.tailMap(scan.from().order()).values().stream()
                    .limit(SLICE_ROWS)
                    .forEach(message -> held.put(Position.available(message.order()), message));
        }
        if (held.size() == SLICE_ROWS && (next == null || held.lastKey().order() < next.order())) {
            next = held.lastKey();
        }
        NavigableMap<Position, QueuedMessage> candidates = new TreeMap<>(held);
        if (scope != Scope.ALL) {
            candidates.keySet().removeIf(each -> queue.inBranches.contains(each.order()));
        }
        result.matches().forEach(match -> candidates.put(match.position(), match.message()));
        List<JmsFields> items = new ArrayList<>();
        JmsFields response = new JmsFields().with(JmsField.ITEMS, items);
        WorkBudget budget = new WorkBudget();
        for (var candidate : (next == null ? candidates : candidates.headMap(next)).entrySet()) {
            if (items.size() >= size || budget.isSpent()) {
                return withCursor(response, candidate.getKey());
            }
            QueuedMessage message = candidate.getValue();
            boolean isHeld = held.containsKey(candidate.getKey());
            byte[] envelope =
                    message.isExpired(store.clock().wallMs())
                            ? null
                            : store.payloads().read(message.payload());
            if (envelope == null) {
                continue;
            }
            budget.spend(envelope.length);
            if (!isHeld || selects(scan, message, envelope, budget)) {
                items.add(
                        withCursor(new JmsFields(), candidate.getKey())
                                .with(JmsField.MESSAGE, message.annotate(envelope))
                                .with(JmsField.DELIVERY_COUNT, message.deliveryCount())
                                .with(JmsField.HELD, (isHeld && scope == Scope.ALL) ? true : null));
            }
        }
        if (next == null
                && scope == Scope.ALL
                && !scan.from().isScheduled()
                && queue.counters.scheduled > 0) {
            next = new Position(true, 0, 0);
        }
        return next == null ? response : withCursor(response, next);
    }

    private static JmsFields withCursor(JmsFields fields, Position position) {
        return fields.with(JmsField.CURSOR, position.order())
                .with(JmsField.DELIVERY_TIME, position.isScheduled() ? position.dueMs() : null);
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
        QueuedMessage delivered = scope == Scope.AVAILABLE ? null : queue.held.get(cursor);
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
