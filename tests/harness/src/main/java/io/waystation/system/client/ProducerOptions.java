package io.waystation.system.client;

/**
 * The configuration of a producer.
 *
 * @param retries the number of retries after a failed synchronous or asynchronous send
 * @param bytesMax the client-side limit on the body size
 * @param compressOver the body size in bytes above which the client compresses
 * @param isTraced whether message tracing is enabled
 * @param pollMs the interval at which the client polls the name servers for routes
 */
public record ProducerOptions(
        String group,
        int timeoutMs,
        int retries,
        int bytesMax,
        int compressOver,
        boolean isTraced,
        int pollMs) {

    /**
     * The route polling interval. It is shorter than the clients' default of 30 s because tests
     * wait for route updates.
     */
    private static final int POLL_MS = 1000;

    /**
     * Returns the client's defaults, except that the send timeout is longer than 3 s to tolerate
     * slow test machines.
     */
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
