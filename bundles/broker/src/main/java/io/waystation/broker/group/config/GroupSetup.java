package io.waystation.broker.group.config;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.access.SystemGroups;
import io.waystation.internal.log.MessageLimits;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The configuration of a group engine.
 *
 * @param members all nodes that host a replica of the group, including this one
 * @param fsyncs whether the store fsyncs data before reporting it as durable
 * @param cluster the cluster name that clients and tools see; stored as a property of every message
 * @param storeHost the address written into every message: IPv4 (4 bytes) or IPv6 (16), then the
 *     port as int32
 * @param topics applies, like {@code retention} and {@code pending}, only to an engine that follows
 *     no data settings. Features read the {@link DataRules} in force instead
 * @param disk supplies the disk usage; called on the group's executor about once a second, so it
 *     must return quickly
 */
public record GroupSetup(
        GroupName group,
        NodeId node,
        List<NodeId> members,
        boolean fsyncs,
        String cluster,
        ByteBuffer storeHost,
        Topics topics,
        Retention retention,
        Pending pending,
        Supplier<DiskUsage> disk) {

    /**
     * The rules for creating topics and consumer groups automatically, and the message size limit.
     *
     * @param createsTopics whether a send to a missing topic creates it
     * @param queues the maximum number of queues of such a topic, 1 to {@link
     *     TopicSettings#QUEUES_MAX}
     * @param createsGroups whether a consumer group is created automatically for its first member
     * @param bodyBytesMax the maximum body size of a message or a batch
     */
    public record Topics(
            boolean createsTopics, int queues, boolean createsGroups, int bodyBytesMax) {

        /**
         * Creates rules that allow automatic creation of consumer groups and use the default
         * message size limit.
         */
        public Topics(boolean createsTopics, int queues) {
            this(createsTopics, queues, true, MessageLimits.BODY_BYTES_DEFAULT);
        }

        /**
         * Returns the refusal for a consumer group that does not exist, or null if the group may be
         * created automatically.
         */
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
     * The retention policy.
     *
     * @param ageMsMax the age after which messages are deleted, read or not; 0 for no limit
     * @param bytesMax the log size above which the oldest messages are deleted; 0 for no limit
     * @param diskPercentMax the disk usage above which the oldest messages are deleted, if that can
     *     free enough space; 100 for no limit, or {@link #CONSUMED_ONLY}
     * @param defaultAgeMs the age after which consumed messages are deleted; 0 if an operator has
     *     set {@code ageMsMax}
     */
    public record Retention(long ageMsMax, long bytesMax, int diskPercentMax, long defaultAgeMs) {
        /** The default for {@code diskPercentMax}: disk pressure deletes only consumed messages. */
        public static final int CONSUMED_ONLY = 0;

        public static final Retention FOREVER = new Retention(0, 0, 100);

        private static final int CONSUMED_DISK_PERCENT = 85;

        /** Creates a policy whose age limit an operator has set. */
        public Retention(long ageMsMax, long bytesMax, int diskPercentMax) {
            this(ageMsMax, bytesMax, diskPercentMax, 0);
        }

        /** Returns the age after which consumed messages are deleted; 0 for no limit. */
        public long consumedAgeMs() {
            return Math.max(ageMsMax, defaultAgeMs);
        }

        public boolean deletesUnreadForSpace() {
            return diskPercentMax != CONSUMED_ONLY && diskPercentMax < 100;
        }

        /** Returns the disk use in percent beyond which messages are deleted. */
        public int diskPercent() {
            return diskPercentMax == CONSUMED_ONLY ? CONSUMED_DISK_PERCENT : diskPercentMax;
        }

        /**
         * Returns the age and size limits, keyed by their option names in the cluster's
         * configuration document. The disk limit is omitted because it has no such option. The age
         * is empty if it is not set.
         */
        public Map<String, String> asMap() {
            return Map.of(
                    GroupOptions.RETENTION_HOURS,
                    defaultAgeMs > 0 ? "" : Long.toString(TimeUnit.MILLISECONDS.toHours(ageMsMax)),
                    GroupOptions.RETENTION_BYTES,
                    Long.toString(bytesMax));
        }

        /**
         * Returns a copy of this policy in which the group's options override the limits.
         *
         * @param options the group options by name; those unrelated to retention are ignored
         */
        public Retention with(Map<String, String> options) {
            String hours = options.get(GroupOptions.RETENTION_HOURS);
            String bytes = options.get(GroupOptions.RETENTION_BYTES);
            return new Retention(
                    hours == null ? ageMsMax : TimeUnit.HOURS.toMillis(Long.parseLong(hours)),
                    bytes == null ? bytesMax : Long.parseLong(bytes),
                    diskPercentMax,
                    hours == null ? defaultAgeMs : 0);
        }

        /**
         * Returns a copy of this policy without the age and size limits. Use it until the group's
         * options are known, because they may raise those limits.
         */
        public Retention diskLimitOnly() {
            return new Retention(0, 0, diskPercentMax);
        }

        /** Returns the policy that deletes only what this one and the other both would. */
        public Retention looser(Retention other) {
            boolean isOwnDiskLimitLooser =
                    deletesUnreadForSpace() == other.deletesUnreadForSpace()
                            ? diskPercentMax > other.diskPercentMax
                            : other.deletesUnreadForSpace();
            return new Retention(
                    looser(ageMsMax, other.ageMsMax),
                    looser(bytesMax, other.bytesMax),
                    isOwnDiskLimitLooser ? diskPercentMax : other.diskPercentMax);
        }

        private static long looser(long limit, long other) {
            return limit == 0 || other == 0 ? 0 : Math.max(limit, other);
        }
    }

    /**
     * The settings for pending messages, that is, scheduled and half messages.
     *
     * @param levelsMs the delay of each delay level, starting with level 1; ascending
     * @param delayMsMax the maximum delay of a scheduled message
     */
    public record Pending(List<Long> levelsMs, long delayMsMax, Transactions transactions) {

        /**
         * Returns the delay of a delay level. Levels above the highest one use the highest level's
         * delay.
         */
        public long levelMs(int level) {
            return levelsMs.get(Math.min(level, levelsMs.size()) - 1);
        }
    }

    /**
     * The schedule of transaction checks.
     *
     * @param timeoutMs the delay before the first check
     * @param intervalMs the delay between two checks
     * @param checksMax the maximum number of checks, after which the message moves to {@link
     *     Names#DISCARDED_HALF_TOPIC}
     * @param ageMsMax the age after which a half message moves to that topic, even if no producer
     *     was connected to receive the checks
     */
    public record Transactions(long timeoutMs, long intervalMs, long checksMax, long ageMsMax) {
        /** The value of a limit that is not set. */
        public static final long UNLIMITED = Long.MAX_VALUE;

        private static final int STEADY_CHECKS = 15;
        private static final int DOUBLINGS_MAX = 6;
        private static final int OVERDUE_INTERVALS = 10;

        /**
         * Returns the delay after a number of checks. It does not grow under a limit on their
         * number, with which an operator has also chosen a duration.
         */
        public long delayMs(long checks, long ageMs) {
            int doublings =
                    checksMax == UNLIMITED
                            ? Math.clamp(checks - STEADY_CHECKS, 0, DOUBLINGS_MAX)
                            : 0;
            return Math.clamp(ageMsMax - ageMs, intervalMs, intervalMs << doublings);
        }

        /** Returns the time after its first check from which a transaction is overdue. */
        public long overdueMs() {
            return OVERDUE_INTERVALS * intervalMs;
        }
    }
}
