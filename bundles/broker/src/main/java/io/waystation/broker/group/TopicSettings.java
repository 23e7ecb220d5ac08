package io.waystation.broker.group;

import io.waystation.spi.log.MessageEntry;
import io.waystation.spi.route.TopicRoute;

/**
 * A topic as the group's log has it.
 *
 * @param number of this topic in this group's log: never given to another topic
 * @param readQueues how many queues consumers see, 1 to {@link #QUEUES_MAX}
 * @param writeQueues how many queues producers see, 1 to {@link #QUEUES_MAX}
 * @param permissions {@link #READ}, {@link #WRITE}, {@link #INHERIT}, {@link #LOCAL_FIRST}, {@link
 *     #AUTOMATIC}
 * @param systemFlag RocketMQ's topicSysFlag; kept and given back
 * @param isOrdered RocketMQ's order flag; kept and given back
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

    /** Topics made on first send take their settings from one that has this. */
    public static final int INHERIT = 1;

    /** Clients write and read in their own zone as long as it can be. */
    public static final int LOCAL_FIRST = TopicRoute.LOCAL_FIRST;

    /** Made by a first send; whoever changes it by a command says where it is from then on. */
    public static final int AUTOMATIC = TopicRoute.AUTOMATIC;

    /** These bits of the permissions hold the message type. Earlier releases ignore them. */
    public static final int MESSAGE_TYPE = 0xF00;

    public static final int QUEUES_MAX = 1024;

    public boolean isReadable() {
        return (permissions & READ) != 0;
    }

    public boolean isWritable() {
        return (permissions & WRITE) != 0;
    }

    public boolean isLocalFirst() {
        return (permissions & LOCAL_FIRST) != 0;
    }

    public boolean isAutomatic() {
        return (permissions & AUTOMATIC) != 0;
    }

    /** The name of a queue of this topic in the group's log. */
    public long queue(int queueId) {
        return MessageEntry.queue(number, queueId);
    }

    TopicSettings withNumber(int newNumber) {
        return new TopicSettings(
                name, newNumber, readQueues, writeQueues, permissions, systemFlag, isOrdered);
    }
}
