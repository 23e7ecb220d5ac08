package io.waystation.management.recovery.backup.repository;

import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lets a run use the blobs that failed runs have uploaded. A blob's name follows from its run and
 * its content, so a listing finds it although no index has it. Not thread-safe.
 */
final class Resumption {
    /** Limits the space that runs take while they keep failing. */
    private static final Duration AGE_MAX = Duration.ofDays(1);

    private static final DateTimeFormatter RUN_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);

    private final Series series;
    private final String run;
    private final Set<String> names = new HashSet<>();
    private final Set<String> writers = new HashSet<>();

    /** Lists the blobs that a run may use, including its own. */
    Resumption(Series series, String run) {
        this.series = series;
        this.run = run;
        Predicate<String> isUsable = usableRuns(series, run);
        series.names("data")
                .filter(name -> isUsable.test(Blob.writer(name)))
                .forEach(this::remember);
    }

    /**
     * Selects the recent runs since the last backup without a warning. A later run never selects an
     * earlier one that this run does not, so {@link Pruning} may delete the leftovers of all
     * others.
     */
    static Predicate<String> usableRuns(Series series, String run) {
        String oldest = RUN_TIME.format(LocalDateTime.parse(run, RUN_TIME).minus(AGE_MAX));
        String after =
                series.runs().stream()
                        .filter(each -> each.compareTo(oldest) > 0)
                        .filter(each ->
                                series.manifest(each)
                                        .filter(backup -> backup.warnings().isEmpty())
                                        .isPresent())
                        .findFirst()
                        .orElse(oldest);
        return writer -> writer.compareTo(after) > 0 && writer.compareTo(run) <= 0;
    }

    /** Returns an intact blob with the given size and hash, if one was uploaded. */
    Optional<Blob> find(int bytes, String sha256) {
        return writers.stream()
                .map(writer -> series.nameByContent(writer, sha256))
                .filter(names::contains)
                .map(name -> new Blob(name, bytes, sha256))
                .filter(blob -> series.read(blob).isPresent())
                .findFirst();
    }

    /** Stores a blob where later runs find it. */
    Blob add(byte[] content, String sha256) {
        Blob blob =
                series.add(
                        new Blob(series.nameByContent(run, sha256), content.length, sha256),
                        content);
        remember(blob.name());
        return blob;
    }

    private void remember(String name) {
        names.add(name);
        writers.add(Blob.writer(name));
    }
}
