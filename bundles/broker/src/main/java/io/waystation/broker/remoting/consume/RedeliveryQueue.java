package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.pop.PopExpired;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;

/**
 * Queues expired POP deliveries for a single redelivery worker. It limits the size of the
 * uncommitted redeliveries, so that the worker cannot outpace the log. Thread-safe.
 */
final class RedeliveryQueue {
    private static final long IN_FLIGHT_BYTES_MAX = 16L << 20;
    private static final int IN_FLIGHT_MAX = 4_096;

    /**
     * The queue's capacity. Excess deliveries are dropped, and the engine reports them again a few
     * seconds later.
     */
    private static final int QUEUED_MAX = 200_000;

    private final SequencedSet<PopExpired> queued = new LinkedHashSet<>();
    private final Map<PopReceipt, Integer> inFlight = new HashMap<>();
    private long inFlightBytes;
    private boolean hasWorker;

    synchronized void add(PopExpired expired) {
        if (queued.size() < QUEUED_MAX && !inFlight.containsKey(expired.receipt())) {
            queued.add(expired);
        }
    }

    /**
     * Starts the redelivery worker if expired deliveries are ready to be processed and no worker is
     * running.
     *
     * @param start starts the worker and returns whether it succeeded
     */
    synchronized void ensureWorker(BooleanSupplier start) {
        if (!hasWorker && isReady()) {
            hasWorker = start.getAsBoolean();
        }
    }

    /** Returns the next delivery for the worker, or null if the worker must exit. */
    synchronized @Nullable PopExpired next() {
        hasWorker = isReady();
        return hasWorker ? queued.removeFirst() : null;
    }

    synchronized void started(PopReceipt receipt, int bytes) {
        if (inFlight.putIfAbsent(receipt, bytes) == null) {
            inFlightBytes += bytes;
        }
    }

    /** Marks a redelivery as no longer in flight. Idempotent. */
    synchronized void finished(PopReceipt receipt) {
        inFlightBytes -= Objects.requireNonNullElse(inFlight.remove(receipt), 0);
    }

    private boolean isReady() {
        return !queued.isEmpty()
                && inFlightBytes < IN_FLIGHT_BYTES_MAX
                && inFlight.size() < IN_FLIGHT_MAX;
    }
}
