package io.waystation.client;

import io.waystation.wire.message.Names;

import java.util.concurrent.TimeUnit;

/** Producer options. Not thread-safe; do not change them after {@link Waystation#producer}. */
public final class ProducerOptions {

    /** The behavior of a send when the producer's buffer is full. */
    public enum WhenFull {
        /** The send blocks until buffer space is available or its deadline passes. */
        BLOCK,
        /** The send fails immediately with {@link Failure#OVERLOADED}. */
        FAIL
    }

    private static final int KIB = 1024;

    private final String group;
    private int timeoutMs = 5_000;
    private int attemptTimeoutMs = 2_000;
    private int lingerMs;
    private int batchBytes = 256 * KIB;
    private int batchMessages = 1_024;
    private int bufferBytes = 64 * KIB * KIB;
    private int messageBytesMax = 4 * KIB * KIB;
    private boolean resendUncertain = true;
    private WhenFull whenFull = WhenFull.BLOCK;

    private ProducerOptions(String group) {
        this.group = group;
    }

    /**
     * Returns default options.
     *
     * @param group the producer group
     * @throws IllegalArgumentException if the group name is invalid
     */
    public static ProducerOptions group(String group) {
        return new ProducerOptions(checkedGroup(group));
    }

    static String checkedGroup(String group) {
        String problem = Names.groupProblem(group);
        if (problem != null) {
            throw new IllegalArgumentException(problem + ": '" + group + "'");
        }
        return group;
    }

    /** Sets the total timeout of a send, including queueing and retries; default 5,000 ms. */
    public ProducerOptions timeoutMs(int ms) {
        timeoutMs = ClientOptions.positive(ms, "timeoutMs");
        return this;
    }

    /**
     * Sets the timeout of one attempt, so that an unresponsive broker leaves time for a retry;
     * default 2,000 ms.
     */
    public ProducerOptions attemptTimeoutMs(int ms) {
        attemptTimeoutMs = ClientOptions.positive(ms, "attemptTimeoutMs");
        return this;
    }

    /**
     * Sets how long a message waits to be batched; default 0, which batches only messages that
     * arrive while requests are in flight.
     */
    public ProducerOptions lingerMs(int ms) {
        if (ms < 0) {
            throw new IllegalArgumentException("lingerMs is negative: " + ms);
        }
        lingerMs = ms;
        return this;
    }

    /** Sets the maximum size of a request with more than one message; default 256 KiB. */
    public ProducerOptions batchBytes(int bytes) {
        batchBytes = ClientOptions.positive(bytes, "batchBytes");
        return this;
    }

    /** Sets the maximum number of messages per request; default 1,024. 1 disables batching. */
    public ProducerOptions batchMessages(int count) {
        batchMessages = ClientOptions.positive(count, "batchMessages");
        return this;
    }

    /**
     * Sets the size of the send buffer, which limits the bytes of queued and in-flight messages,
     * including per-message overhead; default 64 MiB.
     */
    public ProducerOptions bufferBytes(int bytes) {
        bufferBytes = ClientOptions.positive(bytes, "bufferBytes");
        return this;
    }

    /**
     * Sets the behavior of a send when {@link #bufferBytes} is reached; default {@link
     * WhenFull#BLOCK}.
     */
    public ProducerOptions whenFull(WhenFull choice) {
        whenFull = choice;
        return this;
    }

    /** Sets the maximum body size; default 4 MiB, like the brokers' default. */
    public ProducerOptions messageBytesMax(int bytes) {
        messageBytesMax = ClientOptions.positive(bytes, "messageBytesMax");
        return this;
    }

    /**
     * Sets whether a send with an unknown outcome is retried. True, the default, gives
     * at-least-once storage. False gives at-most-once, and the send fails with {@link
     * Failure#UNCERTAIN}.
     */
    public ProducerOptions resendUncertain(boolean resend) {
        resendUncertain = resend;
        return this;
    }

    String group() {
        return group;
    }

    int timeoutMs() {
        return timeoutMs;
    }

    int attemptTimeoutMs() {
        return attemptTimeoutMs;
    }

    long lingerNs() {
        return TimeUnit.MILLISECONDS.toNanos(lingerMs);
    }

    int batchBytes() {
        return batchBytes;
    }

    int batchMessages() {
        return batchMessages;
    }

    int bufferBytes() {
        return bufferBytes;
    }

    int messageBytesMax() {
        return messageBytesMax;
    }

    boolean resendUncertain() {
        return resendUncertain;
    }

    WhenFull whenFull() {
        return whenFull;
    }
}
