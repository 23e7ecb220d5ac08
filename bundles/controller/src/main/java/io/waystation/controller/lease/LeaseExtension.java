package io.waystation.controller.lease;

import java.util.function.LongConsumer;

/**
 * The time by which one voter extends the leases that it confirms. The voter forgets its promises
 * in a restart, so it stores an upper limit of their extension. It raises that limit before it
 * promises more, and lowers it only after the longer promises have expired. Not thread-safe.
 */
public final class LeaseExtension {
    private final LeaseTimes times;
    private final LongConsumer store;
    private long currentNs;
    private long storedNs;
    private long changedNs;

    /**
     * Creates the extension of a voter that has just started.
     *
     * @param storedNs the last value that was passed to {@code store}, or 0
     * @param store makes the limit durable, or throws
     */
    public LeaseExtension(LeaseTimes times, long storedNs, LongConsumer store) {
        this.times = times;
        this.store = store;
        this.storedNs = storedNs;
        this.currentNs = storedNs;
    }

    /** Follows the configured extension. Call it periodically; it may block to store the limit. */
    public void update(long configuredNs, long nowNs) {
        if (configuredNs != currentNs) {
            changedNs = nowNs;
        }
        boolean mayLower = configuredNs < storedNs && nowNs - changedNs >= longestPromiseNs();
        if (configuredNs > storedNs || mayLower) {
            store.accept(configuredNs);
            storedNs = configuredNs;
        }
        currentNs = configuredNs;
    }

    /** Returns the extension of a lease that is confirmed now. */
    public long currentNs() {
        return currentNs;
    }

    /** Returns the duration of a promise that is made now. */
    long promiseNs() {
        return times.extendedBy(currentNs).promiseNs();
    }

    /** Returns a duration that no unexpired promise exceeds, even one from before a restart. */
    public long longestPromiseNs() {
        return times.extendedBy(storedNs).promiseNs();
    }
}
