package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupLog;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Optional;

/**
 * A backup that can be restored. Immutable.
 *
 * @param id the id of a cluster backup, or the absolute directory of a node backup
 * @param series is equal for backups that continue each other: the cluster's id, or the node's name
 * @param startedMs when the backup began, in epoch milliseconds
 * @param warnings what the backup may lack
 */
public record AvailableBackup(
        String id, String series, long startedMs, List<Copy> groups, List<Text> warnings) {
    /**
     * The copy of one broker group.
     *
     * @param timeMs when the copy began, in epoch milliseconds
     * @param position the log position at which it ends, exclusive
     * @param log what it can replay; unknown in the listing of a node backup
     */
    public record Copy(
            String name, String strategy, long timeMs, long position, long bytes, BackupLog log) {}

    /**
     * The content of a target.
     *
     * @param backups the complete backups, newest first
     * @param unreadable one sentence for each backup or series that cannot be used
     */
    public record Listing(List<AvailableBackup> backups, List<Text> unreadable) {}

    /**
     * Returns the first of some backups, passing over a partial one if another of its series has a
     * group that it could not copy.
     *
     * @param candidates in order of preference; not empty
     */
    public static AvailableBackup preferred(List<AvailableBackup> candidates) {
        return candidates.stream()
                .filter(each -> each.series.equals(candidates.getFirst().series))
                .filter(each -> candidates.stream().noneMatch(each::lacksGroupOf))
                .findFirst()
                .orElse(candidates.getFirst());
    }

    private boolean lacksGroupOf(AvailableBackup other) {
        return !warnings.isEmpty()
                && series.equals(other.series)
                && other.groups.stream()
                        .map(copy -> ClusterBackup.lackWarning(copy.name()))
                        .anyMatch(start ->
                                warnings.stream()
                                        .anyMatch(warning ->
                                                warning.toString().startsWith(start.toString())));
    }

    public Optional<Copy> group(String name) {
        return groups.stream().filter(copy -> copy.name().equals(name)).findFirst();
    }

    /** Returns the time up to which the backup has the messages of all its groups. */
    public long coveredMs() {
        return groups.stream().mapToLong(Copy::timeMs).min().orElse(startedMs);
    }

    /** Returns the time at which the last group's copy began. */
    public long lastCopyMs() {
        return groups.stream().mapToLong(Copy::timeMs).max().orElse(startedMs);
    }

    /** Returns whether an id names a node backup, which is read in place. */
    public static boolean isNodeBackup(String id) {
        return id.startsWith("/");
    }
}
