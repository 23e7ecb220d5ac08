package io.waystation.store.lmdb.reclaim;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.RecordScan;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.SegmentView;
import io.waystation.store.lmdb.segment.SparseWriter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Copies the live entries of segments into a new sparse segment, using at most half of the free
 * disk space. It verifies every record that it reads, dead or not. Not thread-safe.
 */
final class Rewriter {
    private final DiskSpace disk;
    private final Supplier<Liveness> judge;
    private final Pacer pacer;

    /** A durable sparse segment that the store does not list yet. */
    record Result(SegmentRow row, long bytes) {}

    Rewriter(DiskSpace disk, Supplier<Liveness> judge, Pacer pacer) {
        this.disk = disk;
        this.judge = judge;
        this.pacer = pacer;
    }

    /** Rewrites a candidate. A failure leaves no file behind. */
    Result rewrite(Candidate candidate) throws IOException {
        disk.require(2 * candidate.liveBytes());
        for (Segment source : candidate.segments()) {
            if (source.isShared() && disk.isTight()) {
                throw new WaystationException(
                        Category.RETRY,
                        "a backup, snapshot or quarantined copy still uses its file");
            }
        }
        try (SparseWriter writer =
                new SparseWriter(
                        disk.directory(), unusedRow(candidate.first().row()), candidate.bytes())) {
            candidate.segments().forEach(source -> copy(source, writer));
            return new Result(
                    writer.finish(candidate.endPosition(), judgedPosition()), writer.bytesOnDisk());
        }
    }

    /** Deletes a result that the store will not list. */
    void discard(Result result) {
        Directories.delete(directoryOf(result.row));
    }

    private SegmentRow unusedRow(SegmentRow previous) {
        SegmentRow row =
                new SegmentRow(
                        previous.basePosition(),
                        0,
                        previous.firstTimeMs(),
                        previous.revision() + 1);
        return Files.exists(directoryOf(row)) ? unusedRow(row) : row;
    }

    private Path directoryOf(SegmentRow row) {
        return disk.directory().resolve(row.name());
    }

    private void copy(Segment source, SparseWriter writer) {
        source.checkPages();
        RecordScan scan = new RecordScan(source, 0);
        while (copyStep(source, scan, writer)) {
            disk.require(writer.bytesOnDisk());
            pacer.pace();
        }
    }

    /** Returns false at the segment's end. Most records are dead, so they are read in place. */
    private boolean copyStep(Segment source, RecordScan scan, SparseWriter writer) {
        try (Liveness liveness = judge.get();
                SegmentView view = source.readOrThrow()) {
            List<BatchRecord> records = scan.nextInPlace(view);
            for (BatchRecord record : records) {
                writer.add(
                        record,
                        entry -> liveness.isLive(Liveness.Entry.of(entry)),
                        view::endBefore);
            }
            return !records.isEmpty();
        }
    }

    private long judgedPosition() {
        try (Liveness latest = judge.get()) {
            return latest.judgedPosition();
        }
    }
}
