package io.waystation.management.monitoring.storage;

import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The use of the cluster's storage.
 *
 * @param disks one for each replica
 * @param destinations those that need attention, and then the largest
 * @param omitted the number of destinations beyond the limit of their broker group
 * @param incomplete the broker groups whose topics or JMS destinations could not be measured
 */
public record StorageReport(
        List<Disk> disks, List<Usage> destinations, int omitted, List<String> incomplete) {
    public static final StorageReport EMPTY = new StorageReport(List.of(), List.of(), 0, List.of());

    /** How the use of a disk develops. */
    public enum Trend {
        FULL,
        GROWING,
        STEADY,
        UNKNOWN
    }

    /** Whether a topic or destination has room, in order of decreasing urgency. */
    public enum State {
        REFUSED,
        NEAR_QUOTA,
        /** Its messages are still being counted, so its sizes are lower bounds. */
        MEASURING,
        OK
    }

    /**
     * The disk of one replica. Unknown numbers are -1.
     *
     * @param freeBytes the space that is left until all sends are refused
     * @param secondsUntilFull -1 unless the disk is full or its use grows
     */
    public record Disk(
            String group,
            String node,
            long totalBytes,
            long freeBytes,
            Trend trend,
            long secondsUntilFull) {
        static Disk of(String group, String node, @Nullable StorageStatus status) {
            if (status == null) {
                return new Disk(group, node, -1, -1, Trend.UNKNOWN, -1);
            }
            long seconds = status.secondsUntilFull();
            Trend trend = trendOf(seconds);
            return new Disk(
                    group,
                    node,
                    status.totalBytes(),
                    status.freeBytes(),
                    trend,
                    trend == Trend.STEADY ? -1 : seconds);
        }

        private static Trend trendOf(long secondsUntilFull) {
            if (secondsUntilFull > 0) {
                return secondsUntilFull == StorageStatus.NEVER ? Trend.STEADY : Trend.GROWING;
            }
            return secondsUntilFull == 0 ? Trend.FULL : Trend.UNKNOWN;
        }
    }

    /** A topic or JMS destination in one broker group. {@link Holding} describes the fields. */
    public record Usage(
            String group,
            String kind,
            String name,
            long bytes,
            long heldBytes,
            String heldBy,
            long quotaBytes,
            State state) {
        static Usage of(String group, Holding holding) {
            return new Usage(
                    group,
                    holding.kind(),
                    holding.name(),
                    holding.bytes(),
                    holding.heldBytes(),
                    holding.heldBy(),
                    holding.quotaBytes(),
                    stateOf(holding));
        }

        private static State stateOf(Holding holding) {
            if (holding.isRefused()) {
                return State.REFUSED;
            }
            if (holding.isNearQuota()) {
                return State.NEAR_QUOTA;
            }
            return holding.isMeasured() ? State.OK : State.MEASURING;
        }
    }
}
