package io.waystation.internal.route;

/**
 * A topic's queues in one group.
 *
 * @param readQueues the number of queues that consumers see, 0 to 65535
 * @param writeQueues the number of queues that producers see, 0 to 65535
 * @param permissions RocketMQ's permission bits (4 read, 2 write, 1 inheritable by auto-created
 *     topics), plus {@link #LOCAL_FIRST}, {@link #AUTOMATIC} and {@link #DUPLICATE_WINDOW}
 * @param systemFlag RocketMQ's topicSysFlag
 */
public record TopicRoute(
        String topic, int readQueues, int writeQueues, int permissions, int systemFlag) {

    /**
     * The flag in {@code permissions} that marks a local-first topic, whose traffic stays in the
     * client's zone where possible. Not sent to clients.
     */
    public static final int LOCAL_FIRST = 16;

    /**
     * The flag in {@code permissions} that marks an automatically created topic, which all groups
     * host. Not sent to clients.
     */
    public static final int AUTOMATIC = 32;

    /** The flag in {@code permissions} that marks a topic with a duplicate window. */
    public static final int DUPLICATE_WINDOW = 128;

    public boolean hasDuplicateWindow() {
        return (permissions & DUPLICATE_WINDOW) != 0;
    }

    public boolean isLocalFirst() {
        return (permissions & LOCAL_FIRST) != 0;
    }

    public boolean isAutomatic() {
        return (permissions & AUTOMATIC) != 0;
    }
}
