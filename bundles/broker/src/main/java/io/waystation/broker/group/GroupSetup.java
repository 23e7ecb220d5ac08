package io.waystation.broker.group;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.access.SystemGroups;
import io.waystation.spi.log.MessageLimits;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What a group engine is told about its group and its node.
 *
 * @param members all nodes that have a replica of the group, this one among them
 * @param forcesToDevice whether its store does before it calls anything durable
 * @param cluster as clients and tools see it; a property of every message
 * @param storeHost address written into every message: IPv4 (4 bytes) or IPv6 (16), then the port
 *     as int32
 * @param disk asked on the group's executor about once a second; must be quick
 */
public record GroupSetup(
        GroupName group,
        NodeId node,
        List<NodeId> members,
        boolean forcesToDevice,
        String cluster,
        ByteBuffer storeHost,
        Topics topics,
        Retention retention,
        Pending pending,
        Supplier<DiskUsage> disk) {

    /**
     * What clients may create and send.
     *
     * @param isMadeOnFirstSend whether a send makes a topic that is not there
     * @param queues the most that such a topic gets, 1 to {@link TopicSettings#QUEUES_MAX}
     * @param createsGroups whether a consumer group is created by its first member
     * @param bodyBytesMax of a message or a batch
     */
    public record Topics(
            boolean isMadeOnFirstSend, int queues, boolean createsGroups, int bodyBytesMax) {

        /** Uses the defaults for consumer groups and message size. */
        public Topics(boolean isMadeOnFirstSend, int queues) {
            this(isMadeOnFirstSend, queues, true, MessageLimits.BODY_BYTES_DEFAULT);
        }

        /** Returns why a consumer group that does not exist cannot be used; null if it can. */
        public @Nullable Refusal refusalOfUnknown(String group) {
            return createsGroups || SystemGroups.contains(group)
                    ? null
                    : new Refusal(
                            Refusal.Reason.GROUP_UNKNOWN,
                            "consumer group "
                                    + Names.printable(group)
                                    + " does not exist and broker.autoCreateGroup is false; create"
                                    + " it with 'waystation group create'");
        }
    }

    /**
     * What may go when.
     *
     * @param ageMsMax messages older than this go; 0 for no such bound
     * @param bytesMax of the log, beyond which the oldest goes; 0 for no such bound
     * @param diskPercentMax of the disk in use, beyond which the oldest goes if that can help; 100
     *     for no such bound; or {@link #CONSUMED_ONLY}
     */
    public record Retention(long ageMsMax, long bytesMax, int diskPercentMax) {
        /** The default for {@code diskPercentMax}: disk pressure deletes only consumed messages. */
        public static final int CONSUMED_ONLY = 0;

        public static final Retention FOREVER = new Retention(0, 0, 100);

        private static final int CONSUMED_DISK_PERCENT = 85;

        boolean deletesUnreadForSpace() {
            return diskPercentMax != CONSUMED_ONLY && diskPercentMax < 100;
        }

        /** Returns the disk use in percent beyond which messages are deleted. */
        public int diskPercent() {
            return diskPercentMax == CONSUMED_ONLY ? CONSUMED_DISK_PERCENT : diskPercentMax;
        }

        /** By the names of the configuration document, which does not have all of it. */
        public Map<String, String> asMap() {
            return Map.of(
                    GroupOptions.RETENTION_HOURS,
                    Long.toString(TimeUnit.MILLISECONDS.toHours(ageMsMax)),
                    GroupOptions.RETENTION_BYTES,
                    Long.toString(bytesMax));
        }

        /**
         * What holds when options of the group are set over this.
         *
         * @param options by name; those that are not about this are left out
         */
        Retention with(Map<String, String> options) {
            String hours = options.get(GroupOptions.RETENTION_HOURS);
            String bytes = options.get(GroupOptions.RETENTION_BYTES);
            return new Retention(
                    hours == null ? ageMsMax : TimeUnit.HOURS.toMillis(Long.parseLong(hours)),
                    bytes == null ? bytesMax : Long.parseLong(bytes),
                    diskPercentMax);
        }

        /** What holds while nobody knows whether the group is to keep its messages for longer. */
        Retention forSpace() {
            return new Retention(0, 0, diskPercentMax);
        }
    }

    /**
     * Messages that wait.
     *
     * @param levelsMs how long a message waits at each delay level, from level 1 on; ascending
     * @param delayMsMax the furthest into the future that a message can be delivered
     * @param keptBytesMax of messages that wait in a part of the log that goes; when it would take
     *     more, the log stays as it is
     */
    public record Pending(
            List<Long> levelsMs, long delayMsMax, long keptBytesMax, Transactions transactions) {

        /** What a delay level means; levels beyond the last one are the last one. */
        public long levelMs(int level) {
            return levelsMs.get(Math.min(level, levelsMs.size()) - 1);
        }
    }

    /**
     * When producers are asked about their transactions.
     *
     * @param timeoutMs after this the first time
     * @param intervalMs between two times
     * @param checksMax as often at most; then the message goes to the topic {@link
     *     Names#GIVEN_UP_TOPIC}
     * @param ageMsMax likewise, when a half message is as old and nobody could be asked
     */
    public record Transactions(long timeoutMs, long intervalMs, int checksMax, long ageMsMax) {}
}
