package io.waystation.system.client;

/**
 * How a producer is made.
 *
 * @param retries how often the client sends again after a failed send, synchronous or asynchronous
 * @param bytesMax the client's own limit of a body
 * @param compressOver bodies with more bytes are compressed
 * @param isTraced whether it sends what it did to the trace topic
 * @param pollMs how often it asks the name servers for routes
 */
public record ProducerOptions(
        String group,
        int timeoutMs,
        int retries,
        int bytesMax,
        int compressOver,
        boolean isTraced,
        int pollMs) {

    /** Quicker than the clients' 30 s: tests wait for routes to be known. */
    private static final int POLL_MS = 1000;

    /** The client's defaults, with more time than its 3 s: a slow test machine is no fault. */
    public static ProducerOptions of(String group) {
        return new ProducerOptions(group, 30_000, 2, 4 * 1024 * 1024, 4096, false, POLL_MS);
    }

    public ProducerOptions retries(int newRetries) {
        return new ProducerOptions(
                group, timeoutMs, newRetries, bytesMax, compressOver, isTraced, pollMs);
    }

    public ProducerOptions timeoutMs(int newTimeoutMs) {
        return new ProducerOptions(
                group, newTimeoutMs, retries, bytesMax, compressOver, isTraced, pollMs);
    }

    public ProducerOptions bytesMax(int newBytesMax) {
        return new ProducerOptions(
                group, timeoutMs, retries, newBytesMax, compressOver, isTraced, pollMs);
    }

    public ProducerOptions compressOver(int newCompressOver) {
        return new ProducerOptions(
                group, timeoutMs, retries, bytesMax, newCompressOver, isTraced, pollMs);
    }

    public ProducerOptions traced() {
        return new ProducerOptions(group, timeoutMs, retries, bytesMax, compressOver, true, pollMs);
    }

    public ProducerOptions pollMs(int newPollMs) {
        return new ProducerOptions(
                group, timeoutMs, retries, bytesMax, compressOver, isTraced, newPollMs);
    }
}
