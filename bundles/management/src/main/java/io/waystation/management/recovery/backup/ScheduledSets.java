package io.waystation.management.recovery.backup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.recovery.backup.repository.BackupHolds;
import io.waystation.management.recovery.backup.repository.DirectoryTrees;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The scheduled backups of one node, which are directories named {@code NODE-TIME} below {@code
 * root}. Other entries in {@code root} are ignored.
 */
record ScheduledSets(Path root, String node) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);
    private static final String VERIFIED = ".verified";

    Path directory(Instant time) {
        return root.resolve(node + "-" + TIME.format(time));
    }

    Instant timeOf(Path set) {
        return TIME.parse(set.getFileName().toString().substring(node.length() + 1), Instant::from);
    }

    /**
     * Returns the newest verified backup, ignoring backups dated in the future by a wrong clock.
     */
    Optional<Path> latest(Instant now) throws IOException {
        return newestFirst().stream()
                .filter(set -> isVerified(set) && !timeOf(set).isAfter(now))
                .findFirst();
    }

    /**
     * Marks a backup as verified, then deletes older backups that are unverified or exceed the
     * number to keep. A backup that is being read stays until a later call.
     */
    void complete(Path newest, int keep) throws IOException {
        DurableFiles.replace(newest.resolve(VERIFIED), "");
        deleteUnverifiedBefore(newest);
        int kept = 1;
        for (Path set : newestFirst()) {
            if (set.compareTo(newest) < 0 && ++kept > keep && !BackupHolds.isHeld(set)) {
                delete(set);
            }
        }
    }

    /** Deletes the backups that are older than {@code newest} and were never marked as verified. */
    void deleteUnverifiedBefore(Path newest) throws IOException {
        for (Path set : newestFirst()) {
            if (set.compareTo(newest) < 0 && !isVerified(set) && !BackupHolds.isHeld(set)) {
                delete(set);
            }
        }
    }

    void delete(Path set) throws IOException {

        DurableFiles.delete(set.resolve(VERIFIED));
        DirectoryTrees.delete(set);
    }

    private static boolean isVerified(Path set) {
        return Files.exists(set.resolve(VERIFIED));
    }

    private List<Path> newestFirst() throws IOException {
        String name = Pattern.quote(node) + "-[0-9]{8}T[0-9]{6}Z";
        try (Stream<Path> all = Files.list(Files.createDirectories(root))) {
            return all.filter(path -> path.getFileName().toString().matches(name))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
