package io.waystation.management.core.connect;

import io.waystation.management.Resource;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.Names;

/**
 * The settings of a topic in one broker group. They are usually the same in all.
 *
 * @param readQueues the number of queues that consumers share, 1 to 1024
 * @param writeQueues the number of queues that producers write to, 0 to 1024
 * @param localFirst whether clients write and read in their own zone whenever possible
 * @param duplicateWindowSeconds the time within which a repeated send is stored once; 0 is off
 * @param priority whether each queue is a priority, and POP consumers read the highest first
 */
public record Topic(
        String name,
        int readQueues,
        int writeQueues,
        boolean readable,
        boolean writable,
        boolean ordered,
        boolean localFirst,
        int duplicateWindowSeconds,
        boolean priority)
        implements Comparable<Topic> {

    public static final int NAME_CHARS_MAX = Names.TOPIC_CHARS_MAX;
    public static final int DUPLICATE_WINDOW_SECONDS_MAX = Deduplication.WINDOW_SECONDS_MAX;

    /** Creates settings without a duplicate window or priorities. */
    public Topic(
            String name,
            int readQueues,
            int writeQueues,
            boolean readable,
            boolean writable,
            boolean ordered,
            boolean localFirst) {
        this(name, readQueues, writeQueues, readable, writable, ordered, localFirst, 0, false);
    }

    public static Topic of(TopicConfig config) {
        return new Topic(
                config.topicName(),
                config.readQueueNums(),
                config.writeQueueNums(),
                (config.perm() & QueueData.PERM_READ) != 0,
                (config.perm() & QueueData.PERM_WRITE) != 0,
                config.order(),
                Boolean.parseBoolean(config.attributes().get(TopicConfig.LOCAL_FIRST)),
                Integer.parseInt(
                        config.attributes().getOrDefault(Deduplication.WINDOW_ATTRIBUTE, "0")),
                config.isPriority());
    }

    /** Returns whether producers write to some, but not all, of the read queues. */
    public boolean hasDrainingQueues() {
        return writeQueues > 0 && writeQueues < readQueues;
    }

    public Topic withReadQueues(int queues) {
        return new Topic(
                name,
                queues,
                writeQueues,
                readable,
                writable,
                ordered,
                localFirst,
                duplicateWindowSeconds,
                priority);
    }

    /**
     * Returns these settings with the changes that lead from {@code seen} to {@code desired}. A
     * change of the read queues includes the write queues, so that no queue is only written.
     */
    public Topic withChanges(Topic seen, Topic desired) {
        boolean isResized = seen.readQueues != desired.readQueues;
        return new Topic(
                name,
                isResized ? desired.readQueues : readQueues,
                isResized || seen.writeQueues != desired.writeQueues
                        ? desired.writeQueues
                        : writeQueues,
                seen.readable != desired.readable ? desired.readable : readable,
                seen.writable != desired.writable ? desired.writable : writable,
                seen.ordered != desired.ordered ? desired.ordered : ordered,
                seen.localFirst != desired.localFirst ? desired.localFirst : localFirst,
                seen.duplicateWindowSeconds != desired.duplicateWindowSeconds
                        ? desired.duplicateWindowSeconds
                        : duplicateWindowSeconds,
                seen.priority != desired.priority ? desired.priority : priority);
    }

    /**
     * Returns these settings, changed so that no queue is only written if that is new since {@code
     * before}. It adjusts the number that has stayed the same, and nothing if both have changed.
     */
    public Topic withoutHiddenWrites(Topic before) {
        if (writeQueues <= readQueues) {
            return this;
        }
        boolean isReadChanged = readQueues != before.readQueues;
        if (isReadChanged == (writeQueues != before.writeQueues)) {
            return this;
        }
        int queues = isReadChanged ? readQueues : writeQueues;
        return new Topic(
                name,
                queues,
                queues,
                readable,
                writable,
                ordered,
                localFirst,
                duplicateWindowSeconds,
                priority);
    }

    public Topic withLocalFirst(boolean isOn) {
        return new Topic(
                name,
                readQueues,
                writeQueues,
                readable,
                writable,
                ordered,
                isOn,
                duplicateWindowSeconds,
                priority);
    }

    @Override
    public int compareTo(Topic other) {
        return name.compareTo(other.name);
    }

    /** Returns a one-line, human-readable summary of the settings. */
    public String describe() {
        return "readQueues="
                + readQueues
                + " writeQueues="
                + writeQueues
                + " readable="
                + readable
                + " writable="
                + writable
                + " ordered="
                + ordered
                + " localFirst="
                + localFirst
                + (duplicateWindowSeconds == 0
                        ? ""
                        : " duplicateWindowSeconds=" + duplicateWindowSeconds)
                + (priority ? " priority=true" : "");
    }

    /** Returns false for system, retry, dead-letter, trace and reply topics. */
    public static boolean isUserTopic(String topic) {
        return Resource.topic(topic).kind() == Resource.Kind.TOPIC;
    }

    public static boolean isValidName(String name) {
        return Names.topicProblem(name) == null;
    }
}
