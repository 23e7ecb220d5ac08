package io.waystation.broker.jms.session;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The consumers of one subscription that were granted flow control credit, the least recently
 * served first. It may be changed while it is traversed with {@link #after}.
 */
final class WaitingConsumers {

    private final NavigableMap<Long, QueueConsumer> byTurn = new TreeMap<>();
    private final Set<QueueConsumer> unanswered = new LinkedHashSet<>();
    private long lastTurn;

    /** Records a {@code FLOW} request. A consumer that is already waiting keeps its turn. */
    void add(QueueConsumer consumer) {
        if (consumer.turn == 0) {
            moveToEnd(consumer);
        }
        unanswered.add(consumer);
    }

    void moveToEnd(QueueConsumer consumer) {
        byTurn.remove(consumer.turn);
        consumer.turn = ++lastTurn;
        byTurn.put(consumer.turn, consumer);
    }

    void remove(QueueConsumer consumer) {
        byTurn.remove(consumer.turn);
        consumer.turn = 0;
        unanswered.remove(consumer);
    }

    @Nullable QueueConsumer after(long turn) {
        Map.Entry<Long, QueueConsumer> next = byTurn.higherEntry(turn);
        return next == null ? null : next.getValue();
    }

    long lastTurn() {
        return lastTurn;
    }

    /** Returns a copy of the consumers whose {@code FLOW} request has no response yet. */
    List<QueueConsumer> unanswered() {
        return List.copyOf(unanswered);
    }

    void answered(QueueConsumer consumer) {
        unanswered.remove(consumer);
    }

    boolean isEmpty() {
        return byTurn.isEmpty();
    }
}
