package io.waystation.client;

import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Consumer options. Not thread-safe; do not change them after {@link Waystation#consumer}. */
public final class ConsumerOptions {

    private static final int MIB = 1024 * 1024;

    private final String group;
    private final Map<String, SubscriptionData> subscriptions = new LinkedHashMap<>();
    private boolean broadcasting;
    private @Nullable Path offsetFile;
    private boolean ordered;
    private StartFrom startFrom = StartFrom.CREATION;
    private int threads = 16;
    private int maxAttempts = 17;
    private int bufferBytes = 64 * MIB;
    private int bufferMessages = Integer.MAX_VALUE;
    private int batchMessages = 1;
    private long consumeTimeoutMs;
    private boolean autoCommit = true;
    private int pullMessages = 256;
    private int pullBytes = MIB;
    private int commitMs = 5_000;
    private int rebalanceMs = 20_000;
    private int redeliverMs = 1_000;
    private int closeTimeoutMs = 10_000;

    private ConsumerOptions(String group) {
        this.group = group;
    }

    /**
     * Returns default options, to which at least one subscription must be added.
     *
     * @throws IllegalArgumentException if the group name is invalid
     */
    public static ConsumerOptions group(String group) {
        return new ConsumerOptions(ProducerOptions.checkedGroup(group));
    }

    /** Subscribes to all messages of a topic. */
    public ConsumerOptions subscribe(String topic) {
        return subscribe(topic, SubscriptionData.ALL);
    }

    /**
     * Subscribes to the messages of a topic that have one of the tags. All members of a group must
     * use the same subscription.
     *
     * @param tags {@code *}, or tags joined by {@code ||}
     */
    public ConsumerOptions subscribe(String topic, String tags) {
        return subscribe(topic, tags, SubscriptionData.TAG);
    }

    /** Subscribes to the messages of a topic whose properties satisfy an SQL92 condition. */
    public ConsumerOptions subscribeSql(String topic, String condition) {
        return subscribe(topic, condition, SubscriptionData.SQL92);
    }

    private ConsumerOptions subscribe(String topic, String expression, String type) {
        subscriptions.put(topic, subscription(topic, expression, type));
        return this;
    }

    /** Creates a subscription whose version is the current time. */
    static SubscriptionData subscription(String topic, String expression, String type) {
        String problem = Names.topicProblem(topic);
        if (problem != null) {
            throw new IllegalArgumentException(problem + ": '" + topic + "'");
        }
        return SubscriptionData.of(topic, expression, type, System.currentTimeMillis());
    }

    /**
     * Enables broadcasting, which delivers every message to every member of the group. Offsets are
     * kept only in memory, so after a restart the consumer begins at {@link #startFrom}. By
     * default, each message goes to one member.
     */
    public ConsumerOptions broadcasting() {
        broadcasting = true;
        return this;
    }

    /**
     * Enables broadcasting, which delivers every message to every member of the group, and persists
     * this member's offsets in a file. The file is written every {@link #commitMs} and on close.
     * After a crash, messages that were consumed since the last write are redelivered.
     *
     * @param offsets the offset file, which is created if it is missing; members must not share it
     */
    public ConsumerOptions broadcasting(Path offsets) {
        offsetFile = offsets.toAbsolutePath();
        return broadcasting();
    }

    /**
     * Delivers each queue's messages in order, to one member at a time. A failed message is retried
     * before the next. With {@link #broadcasting()}, every member receives them in order, and a
     * failed message is skipped. Default: unordered.
     */
    public ConsumerOptions ordered() {
        ordered = true;
        return this;
    }

    /**
     * Sets where to start in a queue for which the group has no committed offset. By default, a
     * group that an operator has created starts at its creation, and any other consumer at {@link
     * StartFrom#latest}.
     */
    public ConsumerOptions startFrom(StartFrom start) {
        startFrom = start;
        return this;
    }

    /** Sets the maximum number of concurrent listener calls; default 16. */
    public ConsumerOptions threads(int count) {
        threads = ClientOptions.positive(count, "threads");
        return this;
    }

    /** Sets the maximum number of deliveries before a message is dead-lettered; default 17. */
    public ConsumerOptions maxAttempts(int count) {
        maxAttempts = ClientOptions.positive(count, "maxAttempts");
        return this;
    }

    /**
     * Sets the size of the prefetch buffer in bytes, including per-message overhead; default 64
     * MiB. The buffer is divided among the assigned queues. Each queue can exceed its share by one
     * pull response ({@link #pullBytes}).
     */
    public ConsumerOptions bufferBytes(int bytes) {
        bufferBytes = ClientOptions.positive(bytes, "bufferBytes");
        return this;
    }

    /** Sets the maximum number of messages per pull response; default 256. */
    public ConsumerOptions pullMessages(int count) {
        pullMessages = ClientOptions.positive(count, "pullMessages");
        return this;
    }

    /** Sets the maximum size of a pull response with more than one message; default 1 MiB. */
    public ConsumerOptions pullBytes(int bytes) {
        pullBytes = ClientOptions.positive(bytes, "pullBytes");
        return this;
    }

    /** Sets the offset commit interval; default 5,000 ms. */
    public ConsumerOptions commitMs(int ms) {
        commitMs = ClientOptions.positive(ms, "commitMs");
        return this;
    }

    /** Sets the interval of periodic rebalances; default 20,000 ms. */
    public ConsumerOptions rebalanceMs(int ms) {
        rebalanceMs = ClientOptions.positive(ms, "rebalanceMs");
        return this;
    }

    /**
     * Sets the delay before this client retries a failed message itself; default 1,000 ms. It
     * applies to ordered consumers, and to messages that could not be returned to the broker for
     * redelivery. Other retries use the broker's backoff, which starts at 10 s.
     */
    public ConsumerOptions redeliverMs(int ms) {
        redeliverMs = ClientOptions.positive(ms, "redeliverMs");
        return this;
    }

    /** Sets how long closing waits for running listeners; default 10,000 ms. */
    public ConsumerOptions closeTimeoutMs(int ms) {
        closeTimeoutMs = ClientOptions.positive(ms, "closeTimeoutMs");
        return this;
    }

    /**
     * Limits the prefetch buffer to a number of messages as well, which is divided like {@link
     * #bufferBytes}; default: no limit.
     */
    public ConsumerOptions bufferMessages(int count) {
        bufferMessages = ClientOptions.positive(count, "bufferMessages");
        return this;
    }

    /** Sets the maximum number of messages in one call of a {@link BatchListener}; default 1. */
    public ConsumerOptions batchMessages(int count) {
        batchMessages = ClientOptions.positive(count, "batchMessages");
        return this;
    }

    /**
     * Sets how long an unordered listener may take to acknowledge a message before it counts as
     * failed; default: no limit. The time is checked every {@link #commitMs}.
     */
    public ConsumerOptions consumeTimeoutMs(int ms) {
        consumeTimeoutMs = ClientOptions.positive(ms, "consumeTimeoutMs");
        return this;
    }

    /** Sets whether a {@link PollingConsumer} commits offsets automatically; default true. */
    public ConsumerOptions autoCommit(boolean enabled) {
        autoCommit = enabled;
        return this;
    }

    boolean isAutoCommit() {
        return autoCommit;
    }

    int batchMessages() {
        return batchMessages;
    }

    /** Returns 0 if there is no timeout. */
    long consumeTimeoutMs() {
        return consumeTimeoutMs;
    }

    /**
     * Returns the bytes that a message counts for in the buffer, so that one limit enforces both
     * the size and the count.
     */
    int weight(ReceivedMessage message) {
        return Math.max(message.bufferedBytes(), bufferBytes / bufferMessages);
    }

    String group() {
        return group;
    }

    Map<String, SubscriptionData> subscriptions() {
        return subscriptions;
    }

    boolean isBroadcasting() {
        return broadcasting;
    }

    /**
     * Returns the offset file of a broadcasting consumer, or null if its offsets are not persisted.
     */
    @Nullable Path offsetFile() {
        return offsetFile;
    }

    boolean isOrdered() {
        return ordered;
    }

    StartFrom startFrom() {
        return startFrom;
    }

    int threads() {
        return threads;
    }

    int maxAttempts() {
        return maxAttempts;
    }

    int bufferBytes() {
        return bufferBytes;
    }

    int pullMessages() {
        return pullMessages;
    }

    int pullBytes() {
        return pullBytes;
    }

    int commitMs() {
        return commitMs;
    }

    int rebalanceMs() {
        return rebalanceMs;
    }

    int redeliverMs() {
        return redeliverMs;
    }

    int closeTimeoutMs() {
        return closeTimeoutMs;
    }
}
