package io.waystation.management.recovery.backup.repository;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The backups that a restore uses. Immutable.
 *
 * @param backup the backup that provides the groups, the settings and the end of each log
 * @param untilMs the point in time in epoch milliseconds, or 0 for the end of the backup
 * @param series the backups of the same cluster, newest first
 * @param unreadable why other backups could not be considered; empty if the backup was named
 */
public record BackupChoice(
        AvailableBackup backup, long untilMs, List<AvailableBackup> series, List<Text> unreadable) {
    private static final int GAPS_NAMED_MAX = 3;

    /**
     * Chooses the backups.
     *
     * @param id a backup, or empty for the newest that lacks no group of another. With a point in
     *     time it only selects the series
     * @throws ManagementException if no backup fits
     */
    public static BackupChoice of(AvailableBackup.Listing listing, String id, long untilMs) {
        if (untilMs < 0) {
            throw Reason.INVALID
                    .because("RESTORE_TIME_RANGE", "The point in time must not be before 1970")
                    .at("untilMs");
        }
        AvailableBackup named = named(listing, id);
        List<AvailableBackup> series =
                listing.backups().stream()
                        .filter(each -> each.series().equals(named.series()))
                        .toList();
        List<Text> unreadable = id.isEmpty() ? listing.unreadable() : List.of();
        if (untilMs == 0) {
            return new BackupChoice(named, 0, series, unreadable);
        }
        List<AvailableBackup> later =
                series.reversed().stream().filter(each -> each.coveredMs() >= untilMs).toList();
        if (later.isEmpty()) {
            throw Reason.INVALID.because(
                    "RESTORE_TIME_TOO_LATE",
                    "The newest backup ends at {0}. Choose an earlier time, or take a backup first",
                    Instant.ofEpochMilli(series.getFirst().coveredMs()));
        }
        return new BackupChoice(AvailableBackup.preferred(later), untilMs, series, unreadable);
    }

    /** Returns the backups of a listing, or throws the reason why it has none. */
    static List<AvailableBackup> requireAny(AvailableBackup.Listing listing) {
        List<AvailableBackup> backups = listing.backups();
        if (backups.isEmpty()) {
            throw new ManagementException(
                    Reason.NOT_FOUND,
                    listing.unreadable().stream()
                            .findFirst()
                            .orElse(
                                    Text.of(
                                                    "TARGET_EMPTY",
                                                    "The target holds no backup; check its"
                                                            + " location")
                                            .at("location")));
        }
        return backups;
    }

    private static AvailableBackup named(AvailableBackup.Listing listing, String id) {
        List<AvailableBackup> backups = requireAny(listing);
        if (id.isEmpty() && backups.stream().map(AvailableBackup::series).distinct().count() > 1) {
            throw Reason.INVALID.because(
                    "TARGET_SEVERAL_CLUSTERS",
                    "The target holds backups of several clusters; name a backup");
        }
        if (id.isEmpty()) {
            return AvailableBackup.preferred(backups);
        }
        return backups.stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> ManagementException.notFound("backup", id));
    }

    /** Returns a sentence for each reason why this may not be the newest backup. */
    public List<Text> notes() {
        Stream<Text> skipped =
                unreadable.stream()
                        .map(reason ->
                                Text.of(
                                        "RESTORE_SKIPS_UNREADABLE",
                                        "A newer backup may exist, but cannot be read: {0}",
                                        reason));
        return Stream.concat(newerIncomplete().stream(), skipped).toList();
    }

    private Optional<Text> newerIncomplete() {
        return Optional.of(series.getFirst())
                .filter(newest ->
                        !newest.equals(backup) && !newest.equals(AvailableBackup.preferred(series)))
                .map(newest ->
                        Text.of(
                                "RESTORE_NEWER_INCOMPLETE",
                                "The newer backup {0} lacks groups, and is used only if you"
                                        + " choose it",
                                newest.id()));
    }

    /** Returns the newest backup of a group from before the point in time, if there is one. */
    public Optional<AvailableBackup> base(String group) {
        return series.stream()
                .filter(each ->
                        each.group(group).filter(copy -> copy.timeMs() < untilMs).isPresent())
                .findFirst();
    }

    /** Returns the size of what is read to restore a group, including its base. */
    public long bytes(AvailableBackup.Copy group) {
        return group.bytes()
                + base(group.name())
                        .flatMap(each -> each.group(group.name()))
                        .map(AvailableBackup.Copy::bytes)
                        .orElse(0L);
    }

    /**
     * Returns a sentence for each of the latest periods between two backups that cannot be
     * restored.
     */
    public List<Text> gaps() {
        List<Text> gaps = new ArrayList<>();
        for (int i = 0; i + 1 < series.size(); i++) {
            Optional<AvailableBackup> earlier = Optional.of(series.get(i + 1));
            series.get(i).groups().stream()
                    .filter(copy -> earlier.get().group(copy.name()).isPresent())
                    .flatMap(copy -> LogGap.between(earlier, copy.name(), copy.log()).stream())
                    .max(Comparator.comparingLong(LogGap::toMs))
                    .ifPresent(gap -> gaps.add(gap.describe()));
        }
        return gaps.size() <= GAPS_NAMED_MAX
                ? gaps
                : Stream.concat(
                                gaps.stream().limit(GAPS_NAMED_MAX),
                                Stream.of(
                                        Text.of(
                                                "RESTORE_MORE_GAPS",
                                                "{0} earlier periods cannot be restored either",
                                                gaps.size() - GAPS_NAMED_MAX)))
                        .toList();
    }

    /** Returns the earliest point in time that has a base. */
    public long earliestMs() {
        return series.getLast().lastCopyMs();
    }

    public long latestMs() {
        return series.getFirst().coveredMs();
    }
}
