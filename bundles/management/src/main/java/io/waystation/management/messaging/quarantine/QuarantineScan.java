package io.waystation.management.messaging.quarantine;

import io.waystation.internal.replication.KeptMessage;

import java.util.function.Predicate;

/**
 * Scans one page of a quarantined tail, which is the truncated end of a replica's log. The scan
 * starts at a given message and stops when the page is full. Not thread-safe.
 */
abstract class QuarantineScan implements Predicate<KeptMessage> {
    private final long from;
    private long number;
    private boolean hasMore;

    /**
     * Creates a scan of one page.
     *
     * @param from the index, within the quarantined log tail, of the first message to process
     */
    QuarantineScan(long from) {
        this.from = Math.max(0, from);
        this.number = this.from;
    }

    /** Returns the index of the first message that the caller must pass to this scan. */
    final long first() {
        return from;
    }

    /** Returns whether the page is full. Called before each message except the first. */
    abstract boolean isPageFull();

    abstract void process(long number, KeptMessage message);

    @Override
    public final boolean test(KeptMessage message) {
        hasMore = number > from && isPageFull();
        if (hasMore) {
            return false;
        }
        process(number, message);
        number++;
        return true;
    }

    /** Returns the number of the first message after this page, or -1 if there are no more. */
    final long next() {
        return hasMore ? number : -1;
    }
}
