package io.waystation.store.lmdb.assembly;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.SegmentFile;
import io.waystation.store.lmdb.segment.SegmentRow;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The local segments whose records are proven to be in the source's log. Their content is not
 * verified yet. Not thread-safe.
 *
 * <p>The proof is a record that both logs have at the same position. A record includes its writer's
 * epoch id and store time, so two logs that share one also share all earlier records.
 *
 * @param segments the segments that start before {@code endPosition}, oldest first
 * @param endPosition the end of that record; 0 if there is none
 */
record CommonLog(Path directory, List<SegmentFile> segments, long endPosition)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommonLog.class);

    /**
     * Compares the segments in a directory with the source. The first candidate is the record that
     * ends at {@code limit}. If the source lacks it, as after a restore, the candidates are the
     * last records of the earlier segments.
     */
    static CommonLog find(
            Path directory, Predicate<Path> isCandidate, long limit, SnapshotLog source) {
        SnapshotLog.Extent extent = source.extent();
        List<SegmentFile> segments =
                open(
                        withFramesAfter(extent.startPosition(), directory).stream()
                                .filter(isCandidate)
                                .toList());
        try {
            while (!segments.isEmpty()) {
                SegmentFile last = segments.getLast();
                long end = Math.min(limit, last.end().position());
                if (end > Math.max(last.row().basePosition(), extent.startPosition())
                        && end <= extent.statePosition()
                        && sharesRecord(last, end, source)) {
                    return new CommonLog(directory, segments, end);
                }
                segments.removeLast().close();
            }
            return new CommonLog(directory, segments, 0);
        } catch (RuntimeException failed) {
            segments.forEach(SegmentFile::close);
            throw failed;
        }
    }

    private static List<Path> withFramesAfter(long position, Path directory) {
        List<Path> paths =
                SegmentRow.consecutive(Directories.list(directory.resolve(StoredLog.SEGMENTS)));
        int first = 0;
        while (first + 1 < paths.size()
                && SegmentRow.of(paths.get(first + 1)).basePosition() <= position) {
            first++;
        }
        return paths.subList(first, paths.size());
    }

    /** Opens segments, and omits those that are damaged. */
    static List<SegmentFile> open(List<Path> paths) {
        List<SegmentFile> segments = new ArrayList<>();
        for (Path path : paths) {
            try {
                segments.add(new SegmentFile(path));
            } catch (WaystationException damaged) {
                reportDamage(path, damaged);
            }
        }
        return segments;
    }

    private static boolean sharesRecord(SegmentFile segment, long end, SnapshotLog source) {
        LogFrame own = recordEndingAt(segment, end);
        if (own == null) {
            return false;
        }
        long index = source.indexAfter(end - 1);
        return source.read(index, index, 1).frames().getFirst().payload().equals(own.payload());
    }

    private static @Nullable LogFrame recordEndingAt(SegmentFile segment, long end) {
        try {
            long index = segment.indexAfter(end - 1);
            LogFrame frame = segment.read(index, index, 1).frames().getFirst();
            return BatchRecord.of(frame.payload()).endPosition() == end ? frame : null;
        } catch (WaystationException damaged) {
            reportDamage(segment, damaged);
            return null;
        }
    }

    static void reportDamage(Object segment, RuntimeException damage) {
        LOG.warn("{} is not reused; its records are fetched. {}", segment, damage.getMessage());
    }

    @Override
    public void close() {
        segments.forEach(SegmentFile::close);
    }
}
