package io.waystation.broker.group.format;

import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.log.MessageEntry;

import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * The settings of a topic, as stored in the log.
 *
 * @param number the topic's number in this group's log, which is never reused for another topic
 * @param readQueues the number of queues that consumers see, 1 to {@link #QUEUES_MAX}
 * @param writeQueues the number of queues that producers see, 0 to {@link #QUEUES_MAX}; 0 drains
 *     the topic
 * @param permissions a combination of {@link #READ}, {@link #WRITE}, {@link #INHERIT}, {@link
 *     #LOCAL_FIRST} and {@link #AUTOMATIC}
 * @param systemFlag RocketMQ's {@code topicSysFlag}; stored and returned unchanged
 * @param isOrdered RocketMQ's order flag; stored and returned unchanged
 */
public record TopicSettings(
        String name,
        int number,
        int readQueues,
        int writeQueues,
        int permissions,
        int systemFlag,
        boolean isOrdered) {
    public static final int READ = 4;
    public static final int WRITE = 2;

    /** Permission bit of a template topic, whose settings automatically created topics inherit. */
    public static final int INHERIT = 1;

    /**
     * Permission bit that makes clients write and read the topic in their own zone whenever
     * possible.
     */
    public static final int LOCAL_FIRST = TopicRoute.LOCAL_FIRST;

    /**
     * Permission bit that marks a topic as created automatically by a send. While the bit is set,
     * all broker groups host the topic. An explicit update clears the bit, and the operator then
     * chooses the groups.
     */
    public static final int AUTOMATIC = TopicRoute.AUTOMATIC;

    /** These bits of the permissions hold the message type. */
    public static final int MESSAGE_TYPE = 0xF00;

    /** The message type of a priority topic, and of its POP retry topics. */
    public static final int PRIORITY_TYPE = 0x700;

    /** These bits of the permissions hold the duplicate window in seconds. */
    public static final int DUPLICATE_WINDOW = 0x7FFF_0000;

    public static final int QUEUES_MAX = 1024;

    public boolean isReadable() {
        return (permissions & READ) != 0;
    }

    public boolean isWritable() {
        return (permissions & WRITE) != 0;
    }

    /**
     * Returns the number of queues into which the broker puts retries and due messages. A topic
     * without write queues uses its read queues, so that those messages are still consumed.
     */
    public int targetQueues() {
        return writeQueues == 0 ? readQueues : writeQueues;
    }

    /** Returns the number of queues that consumers can read. */
    public int readableQueues() {
        return isReadable() ? Math.max(0, readQueues) : 0;
    }

    /** Returns the number of queues that producers or consumers see. */
    public int queues() {
        return Math.max(readQueues, writeQueues);
    }

    /** Returns the time within which a repeated send is not stored again; 0 if it always is. */
    public int duplicateWindowSeconds() {
        return Integer.compress(permissions, DUPLICATE_WINDOW);
    }

    public boolean isPriority() {
        return (permissions & MESSAGE_TYPE) == PRIORITY_TYPE;
    }

    public boolean isLocalFirst() {
        return (permissions & LOCAL_FIRST) != 0;
    }

    public boolean isAutomatic() {
        return (permissions & AUTOMATIC) != 0;
    }

    /**
     * Returns the identifier of one of this topic's queues in the group's log. It combines the
     * topic number with the queue id.
     */
    public long queue(int queueId) {
        return MessageEntry.queue(number, queueId);
    }

    /** Returns whether any queue that the topic can ever have had passes a test. */
    public boolean anyQueue(LongPredicate test) {
        return IntStream.range(0, QUEUES_MAX).mapToLong(this::queue).anyMatch(test);
    }

    public TopicSettings withNumber(int newNumber) {
        return new TopicSettings(
                name, newNumber, readQueues, writeQueues, permissions, systemFlag, isOrdered);
    }
}
