package io.waystation.management.recovery.backup.repository;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A plan to delete old backups, and the blobs of interrupted runs, from a series. Immutable.
 *
 * <p>The plan is safe to execute at any later time, provided that no later run had started when the
 * planning ended. The caller must confirm that. A later run then shares only blobs of the newest
 * backup and of the {@linkplain Resumption runs that it resumes}, which the plan keeps, and writes
 * only objects that the plan does not list.
 */
public final class Pruning {
    private static final Logger LOG = LoggerFactory.getLogger(Pruning.class);

    private final Series series;
    private final List<String> runs;
    private final List<String> blobs;

    private Pruning(Series series, List<String> runs, List<String> blobs) {
        this.series = series;
        this.runs = runs;
        this.blobs = blobs;
    }

    /**
     * Plans to keep the newest backup, and all backups up to the {@code keep} newest good ones. A
     * backup is good if it has no warning and none of its objects is missing. An older backup with
     * a warning is kept only if it has a group's newest confirmed copy. A backup that has a
     * {@linkplain BackupHolds reader} is kept in addition.
     *
     * @param run the current run; its objects and those of later runs are never deleted
     */
    public static Pruning plan(Series series, String run, int keep) {
        List<String> runs = series.runs();
        Set<String> blobs = series.names("data").collect(Collectors.toCollection(TreeSet::new));
        Set<String> needed = new HashSet<>();
        Set<String> damagedRuns = new HashSet<>();
        List<String> obsolete = new ArrayList<>();
        Set<String> covered = new HashSet<>();
        boolean hasNewest = false;
        int good = 0;
        for (String each : runs) {
            Optional<ClusterBackup> backup = good < keep ? series.manifest(each) : Optional.empty();
            boolean hasWarning = backup.filter(found -> !found.warnings().isEmpty()).isPresent();
            List<String> confirmed =
                    backup.stream()
                            .flatMap(found -> found.groups().stream())
                            .filter(GroupCopy::isConfirmed)
                            .map(GroupCopy::group)
                            .toList();
            if (good >= keep || (hasWarning && hasNewest && covered.containsAll(confirmed))) {
                obsolete.add(each);
                continue;
            }
            Set<String> own = new HashSet<>();
            boolean isIntact =
                    backup.isPresent()
                            && series.collectBlobs(backup.get(), own)
                            && blobs.containsAll(own);
            needed.addAll(own);
            if (!isIntact) {
                damagedRuns.add(each);
            } else if (each.compareTo(run) <= 0) {
                hasNewest = true;
                covered.addAll(confirmed);
                good += hasWarning ? 0 : 1;
            }
        }
        for (String held : series.heldRuns()) {
            if (obsolete.remove(held)) {
                LOG.info("Backup {} is kept until it is no longer read", held);
                series.manifest(held).ifPresent(backup -> series.collectBlobs(backup, needed));
            }
        }
        List<String> garbage = new ArrayList<>();
        Predicate<String> isResumable =
                series.resumes() ? Resumption.usableRuns(series, run) : _ -> false;
        for (String blob : blobs) {
            String writer = Blob.writer(blob);
            if (writer.compareTo(run) < 0
                    && !needed.contains(blob)
                    && !isResumable.test(writer)
                    && !damagedRuns.contains(writer)) {
                garbage.add(blob);
            }
        }
        return new Pruning(series, obsolete, garbage);
    }

    /**
     * Deletes the objects, manifests first, so that an interruption leaves no broken backup. It
     * stops with CONFLICT at a backup that has gained a reader since the planning.
     */
    public void execute() {
        for (String run : runs) {
            if (series.heldRuns().contains(run)) {
                throw BackupHolds.refusal(series.name() + "/" + run);
            }
            series.delete("backups/" + run);
        }
        blobs.forEach(blob -> series.delete("data/" + blob));
    }
}
