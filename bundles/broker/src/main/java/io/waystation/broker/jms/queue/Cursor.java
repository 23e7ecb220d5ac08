package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.IndexKeys;
import io.waystation.broker.jms.selector.Selector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An in-memory cache, called the window, of a subscription's next available messages that match one
 * selector. All consumers with that selector share the cursor. The field {@code frontier} is the
 * position up to which the subscription has been scanned. Invariant: every available matching
 * message before that position is in the window.
 *
 * <p>If the window is full of message groups that a consumer may not take, that consumer gets a
 * <em>bypass</em>: a cursor that leaves those groups out, and is shared by the consumers that it
 * suits. Each cursor has all of a group's first messages or none, so the group's order does not
 * depend on which cursor is used.
 */
public final class Cursor {
    static final long END = Long.MAX_VALUE;

    final Subscription subscription;
    final Selector selector;
    final NavigableMap<Long, QueuedMessage> window = new TreeMap<>();
    final List<Cursor> bypasses = new ArrayList<>(0);

    /** The groups that a bypass leaves out, each with its first message. */
    final Map<Long, QueuedMessage> skippedGroups = new HashMap<>();

    long frontier;

    /**
     * While a scan is running, the position up to which the window also collects new messages,
     * which the scan may miss. Otherwise 0.
     */
    private long collectsBefore;

    /** Whether a scan is queued or running. */
    boolean isScanning;

    /** Whether the last scan stopped before the end, without a match. */
    boolean isLongScan;

    boolean isClosed;
    int consumers;

    Cursor(Subscription subscription, Selector selector) {
        this.subscription = subscription;
        this.selector = selector;
        this.frontier = subscription.counters.depth == 0 ? END : 0;
    }

    public Selector selector() {
        return selector;
    }

    public Subscription subscription() {
        return subscription;
    }

    /** Returns the first message in the window that a consumer may take, or null. */
    public @Nullable QueuedMessage first(Predicate<QueuedMessage> isEligible) {
        for (QueuedMessage message : window.values()) {
            if (message.order() >= frontier) {
                break;
            }
            if (isEligible.test(message)) {
                return message;
            }
        }
        return null;
    }

    /** Returns whether no consumer can find a message here until one becomes available. */
    public boolean isExhausted() {
        return frontier == END && window.isEmpty();
    }

    /** Visits the messages in the window, and the first message of each group that is left out. */
    public void forEachKnown(Consumer<QueuedMessage> visitor) {
        window.values().forEach(visitor);
        skippedGroups.values().forEach(visitor);
    }

    /** Returns whether this bypass is open, and leaves out no group that a consumer may take. */
    public boolean suits(Predicate<QueuedMessage> isEligible) {
        return !isClosed && skippedGroups.values().stream().noneMatch(isEligible);
    }

    /**
     * Returns the index keys of which a matching message has one, or {@link IndexKeys#NONE} if any
     * message may match.
     */
    Set<Long> keys() {
        return selector.requiredKeys().isEmpty() ? Set.of(IndexKeys.NONE) : selector.requiredKeys();
    }

    /**
     * Removes a message from the window and from those of the bypasses, for example because it is
     * unreadable. The message stays in the store.
     */
    public void skip(QueuedMessage message) {
        window.remove(message.order());
        for (Cursor bypass : bypasses) {
            bypass.skip(message);
        }
    }

    /** Updates the cached copies of a message whose row has changed. */
    void replace(QueuedMessage message) {
        window.replace(message.order(), message);
        bypasses.forEach(bypass -> bypass.replace(message));
    }

    /** Returns whether this cursor or a bypass must be offered a new message, if it matches. */
    boolean wants(QueuedMessage message) {
        return covers(message)
                || (!bypasses.isEmpty()
                        && bypasses.stream().anyMatch(each -> each.covers(message)));
    }

    /** Adds a matching message that has just become available to the windows that cover it. */
    void offer(QueuedMessage message, int windowSize) {
        if (covers(message)) {
            window.put(message.order(), message);
            shrinkTo(windowSize);
        }
        for (Cursor bypass : bypasses) {
            bypass.offer(message, windowSize);
        }
    }

    /** Starts collecting the messages that a scan from the frontier may miss. */
    void beginScan() {
        collectsBefore = END;
    }

    void endScan(Scan.Result result, int windowSize) {
        if (isClosed) {
            return;
        }
        // If the window overflowed meanwhile, it is complete only up to the first message it lost.
        frontier = Math.min(collectsBefore, result.next() == null ? END : result.next().order());
        collectsBefore = 0;
        isScanning = false;
        isLongScan = result.matches().isEmpty() && result.next() != null;
        result.matches().forEach(match -> window.put(match.message().order(), match.message()));
        window.tailMap(frontier, true).clear();
        shrinkTo(windowSize);
    }

    void shrinkTo(int size) {
        while (window.size() > size) {
            long dropped = window.pollLastEntry().getKey();
            frontier = Math.min(frontier, dropped);
            collectsBefore = Math.min(collectsBefore, dropped);
        }
    }

    private boolean covers(QueuedMessage message) {
        return message.order() < Math.max(frontier, collectsBefore)
                && (skippedGroups.isEmpty() || !skippedGroups.containsKey(message.group()));
    }
}
