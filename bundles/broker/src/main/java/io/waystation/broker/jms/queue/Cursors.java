package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.IndexKeys;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Manages the open {@linkplain Cursor cursors} and prefetches messages into them. Each cursor
 * caches the next messages of a subscription in an in-memory window. All windows share a fixed
 * total capacity.
 */
public final class Cursors {
    private static final int SLOTS = 1 << 17;
    private static final int WINDOW_MIN = 4;
    private static final int WINDOW_MAX = 2048;

    private static final int BYPASS_GROUPS_MAX = 4096;
    private static final int SKIPPED_GROUPS_MAX = 1 << 17;

    private final Payloads payloads;
    private final Scans scans;
    private final Set<Cursor> open = new LinkedHashSet<>();
    private int windowSize = WINDOW_MAX;
    private long selectorChars;
    private int skippedGroups;

    /** The result of an attempt to load more messages into a window. */
    public enum Progress {
        /** The window has changed. */
        LOADED,

        /** A scan is in progress in the background. */
        SCANNING,

        /** The window is more than half full, and further messages may follow it. */
        FULL,

        /** The window holds all matching messages. */
        COMPLETE
    }

    Cursors(Payloads payloads, Scans scans) {
        this.payloads = payloads;
        this.scans = scans;
    }

    Scans scans() {
        return scans;
    }

    /**
     * Registers a consumer of a subscription, and returns the cursor for the consumer's selector.
     */
    public Cursor open(Subscription subscription, Selector selector) {
        Cursor cursor = subscription.cursors.get(selector);
        if (cursor == null) {
            Limit.SELECTOR_CHARS.check(selectorChars + selector.text().length());
            selectorChars += selector.text().length();
            cursor = new Cursor(subscription, selector);
            subscription.cursors.put(selector, cursor);
            subscription.activeCursors.add(cursor);
            for (long key : cursor.keys()) {
                subscription
                        .cursorsByKey
                        .computeIfAbsent(key, _ -> new LinkedHashSet<>())
                        .add(cursor);
            }
            open.add(cursor);
            resizeWindows();
        }
        cursor.consumers++;
        subscription.consumers++;
        return cursor;
    }

    /** Unregisters one of the consumers that use a cursor. */
    public void close(Cursor cursor) {
        Subscription subscription = cursor.subscription;
        subscription.consumers--;
        if (--cursor.consumers == 0) {
            subscription.cursors.remove(cursor.selector);
            subscription.activeCursors.remove(cursor);
            for (long key : cursor.keys()) {
                subscription.cursorsByKey.computeIfPresent(
                        key, (_, all) -> all.remove(cursor) && all.isEmpty() ? null : all);
            }
            selectorChars -= cursor.selector.text().length();
            closeBypasses(cursor, _ -> true);
            discard(cursor);
        }
    }

    /**
     * Loads the subscription's next matching messages into a cursor's window.
     *
     * @param onScanned called when a scan in the background has ended
     */
    public Progress advance(Cursor cursor, Consumer<Subscription> onScanned) {
        if (cursor.frontier == Cursor.END) {
            return Progress.COMPLETE;
        }
        if (cursor.isScanning) {
            return Progress.SCANNING;
        }
        if (cursor.window.size() > windowSize / 2) {
            return Progress.FULL;
        }
        if (cursor.selector.matchesAll() && cursor.skippedGroups.isEmpty()) {
            endScan(cursor, scans.readNow(begin(cursor)));
            return Progress.LOADED;
        }
        cursor.isScanning = true;
        scans.submit(
                cursor.subscription,
                cursor.selector,
                cursor.isLongScan,
                () -> cursor.isClosed ? null : begin(cursor),
                result -> {
                    endScan(cursor, result);
                    onScanned.accept(cursor.subscription);
                });
        return Progress.SCANNING;
    }

    private void endScan(Cursor cursor, Scan.Result result) {
        cursor.endScan(result, windowSize);
        if (cursor.frontier == Cursor.END) {
            closeBypasses(cursor, _ -> true);
        }
    }

    /**
     * Returns the bypass that leaves out the most groups among those that suit a consumer, or null.
     *
     * @param isFree tells the groups that any consumer may take. A bypass that leaves one out suits
     *     nobody, and is closed
     */
    public @Nullable Cursor findBypass(
            Cursor shared, Predicate<QueuedMessage> isEligible, Predicate<QueuedMessage> isFree) {
        closeBypasses(shared, bypass -> !bypass.suits(isFree));
        return shared.bypasses.stream()
                .filter(bypass -> bypass.suits(isEligible))
                .max(Comparator.comparingInt(bypass -> bypass.skippedGroups.size()))
                .orElse(null);
    }

    /**
     * Makes room for a consumer that may take none of the messages in a {@linkplain Progress#FULL
     * full} window, by leaving out their groups.
     *
     * @param bypass the consumer's bypass, whose window is the full one; null if it has none
     * @return the consumer's new or changed bypass, or null if nothing can be left out
     */
    public @Nullable Cursor skipGroups(Cursor shared, @Nullable Cursor bypass) {
        Cursor full = bypass == null ? shared : bypass;
        Map<Long, QueuedMessage> heads = new HashMap<>();
        // A head outlives its message, and the backoff would hold the group again for its failures.
        for (QueuedMessage message : full.window.values()) {
            heads.computeIfAbsent(message.group(), _ -> message.withoutFailures());
        }
        heads.remove(QueuedMessage.NO_GROUP);
        if (heads.isEmpty()
                || full.skippedGroups.size() + heads.size() > BYPASS_GROUPS_MAX
                || skippedGroups + heads.size() > SKIPPED_GROUPS_MAX) {
            return null;
        }
        Cursor result = bypass == null ? copyOf(shared) : bypass;
        result.window.values().removeIf(message -> heads.containsKey(message.group()));
        result.skippedGroups.putAll(heads);
        skippedGroups += heads.size();
        if (open.add(result)) {
            shared.bypasses.add(result);
            resizeWindows();
        }
        return result;
    }

    private void closeBypasses(Cursor shared, Predicate<Cursor> isObsolete) {
        for (Cursor bypass : shared.bypasses.stream().filter(isObsolete).toList()) {
            shared.bypasses.remove(bypass);
            skippedGroups -= bypass.skippedGroups.size();
            discard(bypass);
        }
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.SELECTOR_CHARS.report(selectorChars, alarms);
    }

    void added(Subscription subscription, QueuedMessage message) {
        JmsFields envelope = null;
        for (Cursor cursor : candidates(subscription, message.keys())) {
            if (!cursor.wants(message) || !cursor.selector.mayMatch(message.keys())) {
                continue;
            }
            if (envelope == null && !cursor.selector.matchesAll()) {
                byte[] payload = payloads.read(message.payload());
                envelope = payload == null ? null : message.envelope(payload);
            }
            // A damaged message matches only the empty selector.
            if (envelope == null
                    ? cursor.selector.matchesAll()
                    : cursor.selector.matches(envelope, message.deliveryCount())) {
                cursor.offer(message, windowSize);
                subscription.activeCursors.add(cursor);
            }
        }
    }

    /** Returns the cursors that may match a message with the given keys. One may occur twice. */
    private static Collection<Cursor> candidates(Subscription subscription, IndexKeys keys) {
        if (subscription.cursors.size() <= 1) {
            return subscription.cursors.values();
        }
        List<Cursor> cursors = new ArrayList<>();
        LongStream.of(IndexKeys.NONE, keys.messageId(), keys.correlationId())
                .distinct()
                .forEach(key ->
                        cursors.addAll(subscription.cursorsByKey.getOrDefault(key, Set.of())));
        return cursors;
    }

    private Scan begin(Cursor cursor) {
        cursor.beginScan();
        return new Scan(
                cursor.subscription.id(),
                Scan.Position.available(cursor.frontier),
                cursor.selector,
                Set.copyOf(cursor.skippedGroups.keySet()),
                Math.max(1, windowSize - cursor.window.size()));
    }

    private static Cursor copyOf(Cursor shared) {
        Cursor copy = new Cursor(shared.subscription, shared.selector);
        copy.frontier = shared.frontier;
        copy.window.putAll(shared.window);
        return copy;
    }

    private void discard(Cursor cursor) {
        cursor.isClosed = true;
        cursor.window.clear();
        open.remove(cursor);
        resizeWindows();
    }

    private void resizeWindows() {
        int size =
                Math.clamp(
                        Integer.highestOneBit(SLOTS / (open.size() + 1)), WINDOW_MIN, WINDOW_MAX);
        if (size < windowSize) {
            open.forEach(cursor -> cursor.shrinkTo(size));
        }
        windowSize = size;
    }
}
