package io.waystation.client;

import java.util.concurrent.TimeUnit;

/**
 * Limits the requests that a {@link Lane} has in flight. Full batches may exceed the usual limit
 * while responses are prompt, so that a long round trip, as with a synchronous DR link, does not
 * limit throughput. On a slow network they would only wait for each other, and time out. Not
 * thread-safe.
 */
final class SendWindow {

    private final int usual;
    private final int max;
    private final long promptNs;
    private int forFullBatches;

    private SendWindow(int usual, int max, long promptNs) {
        this.usual = usual;
        this.max = max;
        this.promptNs = promptNs;
        forFullBatches = usual;
    }

    static SendWindow fixed(int requests) {
        return new SendWindow(requests, requests, 0);
    }

    /** Returns a window for which a response is prompt within an eighth of its timeout. */
    static SendWindow growing(int usual, int max, int timeoutMs) {
        return new SendWindow(usual, max, TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 8);
    }

    int limit(boolean isBatchFull) {
        return isBatchFull ? forFullBatches : usual;
    }

    /**
     * Adapts to a finished request. Only a window that was in full use grows.
     *
     * @param inFlight the requests in flight, including the finished one
     */
    void finished(int inFlight, boolean wasBatchFull, long elapsedNs) {
        if (elapsedNs > promptNs) {
            forFullBatches = Math.max(usual, forFullBatches / 2);
        } else if (wasBatchFull && inFlight >= forFullBatches) {
            forFullBatches = Math.min(max, forFullBatches + 1);
        }
    }
}
