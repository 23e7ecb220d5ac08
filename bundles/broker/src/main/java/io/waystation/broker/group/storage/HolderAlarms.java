package io.waystation.broker.group.storage;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Derives the alarms that name what holds a disk. Unread messages are reported early, with an alarm
 * for each consumer group or topic whose removal would free them. All other holders share one
 * alarm, which needs disk pressure. An instance serves one mastership, on the group's executor.
 */
final class HolderAlarms {
    static final String KIND = "DISK_HOLDERS";

    /** Unread messages are reported once they take this fraction of the space that they can get. */
    private static final int RAISING_DIVISOR = 4;

    /** The report ends below this smaller fraction, so that it does not flap. */
    static final int CLEARING_DIVISOR = 5;

    private static final String GROUP = "group ";

    private final Predicate<String> hasSeveralReaders;

    /** Follows the held bytes, because the use of a disk is steady while consumed messages go. */
    private final DiskForecast forecast = new DiskForecast();

    private boolean isReported;

    /**
     * The state of the disks that commits need.
     *
     * @param roomBytes the space above the reserve
     * @param refuses false if the disk limit deletes unread messages instead of refusing sends
     */
    record Disk(DiskUsage usage, long roomBytes, boolean isUnderPressure, boolean refuses) {}

    /** The topics whose unread messages one action frees, largest first. */
    private record Backlog(String subject, List<Holding> topics) {
        long bytes() {
            return heldBytes(topics);
        }
    }

    HolderAlarms(Predicate<String> hasSeveralReaders) {
        this.hasSeveralReaders = hasSeveralReaders;
    }

    /** Returns whether unread messages take enough space to be reported. */
    boolean reportsBacklog() {
        return isReported;
    }

    /** Returns the alarms for a new measurement; none if it is empty. */
    List<ReplicaAlarm> update(List<Holding> holdings, Disk disk, long nowNs) {
        if (holdings.isEmpty()) {
            isReported = false;
            return List.of();
        }
        long held = heldBytes(holdings);
        long available = disk.roomBytes + holdings.stream().mapToLong(Holding::bytes).sum() - held;
        Map<Boolean, List<Holding>> byUnread =
                holdings.stream().collect(Collectors.partitioningBy(HolderAlarms::isUnread));
        List<Holding> unread = byUnread.getOrDefault(true, List.of());
        long unreadBytes = heldBytes(unread);
        isReported =
                (disk.refuses || disk.isUnderPressure)
                        && unreadBytes
                                > Math.max(0, available)
                                        / ((isReported ? CLEARING_DIVISOR : RAISING_DIVISOR) - 1);
        forecast.observe(nowNs, held);

        List<ReplicaAlarm> alarms = new ArrayList<>();
        int percent = disk.usage.percent();
        if (isReported) {
            String outlook =
                    disk.refuses ? outlook(available - LargeHolders.marginBytes(held)) : "";
            for (Backlog backlog : largest(unread, disk.usage.total())) {
                String message = describe(backlog) + ". " + outlook + remedy(backlog);
                alarms.add(new ReplicaAlarm(KIND, backlog.subject, percent, message));
            }
        }
        LargeHolders others =
                new LargeHolders(byUnread.getOrDefault(false, List.of()), disk.usage.total());
        if (disk.isUnderPressure && !others.describe().isEmpty()) {
            alarms.add(
                    new ReplicaAlarm(
                            KIND,
                            "",
                            percent,
                            "The disk is filling up: "
                                    + others.describe()
                                    + ". "
                                    + others.remedy()));
        }
        return alarms;
    }

    private static boolean isUnread(Holding holding) {
        return holding.kind().equals(Holding.TOPIC)
                && (holding.heldBy().startsWith(TopicMeter.GROUP)
                        || holding.heldBy().equals(TopicMeter.NO_CONSUMER));
    }

    private List<Backlog> largest(List<Holding> unread, long diskBytes) {
        List<Backlog> largest =
                unread.stream()
                        .sorted(Comparator.comparingLong(Holding::heldBytes).reversed())
                        .collect(
                                Collectors.groupingBy(
                                        this::subject, TreeMap::new, Collectors.toList()))
                        .entrySet()
                        .stream()
                        .map(each -> new Backlog(each.getKey(), each.getValue()))
                        .sorted(Comparator.comparingLong(Backlog::bytes).reversed())
                        .limit(LargeHolders.NAMED_MAX)
                        .toList();
        List<Backlog> large =
                largest.stream()
                        .filter(each -> LargeHolders.isLarge(each.bytes(), diskBytes))
                        .toList();
        // Many small backlogs fill a disk too.
        return large.isEmpty() ? largest : large;
    }

    /** Deleting a topic's only reader would free nothing, because all messages would be unread. */
    private String subject(Holding topic) {
        return topic.heldBy().startsWith(TopicMeter.GROUP)
                        && !Names.isDeadLetter(topic.name())
                        && hasSeveralReaders.test(topic.name())
                ? GROUP + consumerGroup(topic)
                : Holding.TOPIC + " " + topic.name();
    }

    private static String describe(Backlog backlog) {
        Holding first = backlog.topics.getFirst();
        long mib = Math.ceilDiv(backlog.bytes(), 1 << 20);
        if (Names.isDeadLetter(first.name())) {
            return "Topic %s holds %d MiB of dead letters".formatted(first.name(), mib);
        }
        if (first.heldBy().equals(TopicMeter.NO_CONSUMER)) {
            return "Topic %s holds %d MiB that no consumer group reads"
                    .formatted(first.name(), mib);
        }
        int others = backlog.topics.size() - 1;
        return "Consumer group %s holds %d MiB of unread messages in topic %s%s"
                .formatted(
                        consumerGroup(first),
                        mib,
                        first.name(),
                        others == 0 ? "" : " and " + others + " more");
    }

    private static String remedy(Backlog backlog) {
        Holding first = backlog.topics.getFirst();
        return backlog.subject.startsWith(GROUP)
                ? "If the group is no longer used, run 'waystation group delete %s'."
                        .formatted(consumerGroup(first))
                : "If nobody needs them, run 'waystation retention purge %s --permanent'."
                        .formatted(first.name());
    }

    private String outlook(long bytesUntilRefusal) {
        long seconds = forecast.secondsUntilFull(bytesUntilRefusal);
        if (seconds == StorageStatus.UNKNOWN) {
            return "Sends are refused when the disk is full. ";
        }
        if (seconds == StorageStatus.NEVER) {
            return "The backlog is not growing at present. ";
        }
        return seconds == 0
                ? "The disk is full. "
                : "At the present rate, the disk is full in %s. "
                        .formatted(format(Duration.ofSeconds(seconds)));
    }

    private static String format(Duration time) {
        if (time.toDays() >= 2) {
            return time.toDays() + " days";
        }
        return time.toHours() >= 2
                ? time.toHours() + " hours"
                : Math.max(1, time.toMinutes()) + " min";
    }

    private static String consumerGroup(Holding topic) {
        return topic.heldBy().substring(TopicMeter.GROUP.length());
    }

    private static long heldBytes(List<Holding> holdings) {
        return holdings.stream().mapToLong(Holding::heldBytes).sum();
    }
}
