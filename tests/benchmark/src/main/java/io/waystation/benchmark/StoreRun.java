package io.waystation.benchmark;

import io.waystation.benchmark.load.SendLoad;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerSettings.Flush;

import org.HdrHistogram.Histogram;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Benchmarks the store without a broker: first against direct LMDB commits, and then for a minute
 * at full load.
 */
final class StoreRun {
    private static final int[] BATCHES = {1, 8, 64};
    private static final int FULL_LOAD_BATCH = 64;
    private static final int DIGITS = 3;

    private final Duration warmUp;
    private final Duration compared;
    private final Duration fullLoad;
    private final Consumer<CommitFigure> report;

    StoreRun(boolean isQuick, Consumer<CommitFigure> report) {
        this.warmUp = Duration.ofSeconds(isQuick ? 1 : 3);
        this.compared = Duration.ofSeconds(isQuick ? 1 : 10);
        this.fullLoad = Duration.ofSeconds(isQuick ? 5 : 60);
        this.report = report;
    }

    void run() {
        for (int batch : BATCHES) {
            measure("LMDB alone", LmdbCommits::new, batch, compared);
            for (Flush flush : Flush.values()) {
                measure(
                        name(flush),
                        directory -> new StoreCommits(directory, flush),
                        batch,
                        compared);
            }
        }
        for (Flush flush : Flush.values()) {
            measure(
                    name(flush),
                    directory -> new StoreCommits(directory, flush),
                    FULL_LOAD_BATCH,
                    fullLoad);
        }
    }

    private static String name(Flush flush) {
        return "journal and LMDB, flush " + flush.name().toLowerCase(Locale.ROOT);
    }

    private void measure(
            String store, Function<Path, GroupCommits> open, int batch, Duration length) {
        Path directory = Locations.servers().resolve("store-" + ProcessHandle.current().pid());
        try (GroupCommits commits = open.apply(directory)) {
            load(commits, batch, warmUp, new Histogram(DIGITS));
            Histogram times = new Histogram(DIGITS);
            long waitedBefore = commits.waitedNs();
            double writtenBefore = DiskProbe.bytesWritten(directory);
            double seconds = load(commits, batch, length, times);
            double messages = (double) times.getTotalCount() * batch;
            report.accept(
                    new CommitFigure(
                            store,
                            batch,
                            seconds,
                            messages / seconds,
                            times.getValueAtPercentile(50) / 1e3,
                            times.getValueAtPercentile(99) / 1e3,
                            times.getValueAtPercentile(99.9) / 1e3,
                            times.getValueAtPercentile(99.99) / 1e3,
                            times.getMaxValue() / 1e3,
                            (commits.waitedNs() - waitedBefore) / 1e7 / seconds,
                            (DiskProbe.bytesWritten(directory) - writtenBefore)
                                    / (messages * SendLoad.BODY_BYTES)));
        } finally {
            Directories.delete(directory);
        }
    }

    /** Commits for the given duration and returns the elapsed time in seconds. */
    private static double load(GroupCommits commits, int batch, Duration length, Histogram times) {
        long startNs = System.nanoTime();
        long beforeNs = startNs;
        while (beforeNs - startNs < length.toNanos()) {
            commits.commit(batch);
            long afterNs = System.nanoTime();
            times.recordValue(afterNs - beforeNs);
            beforeNs = afterNs;
        }
        return (beforeNs - startNs) / 1e9;
    }
}
