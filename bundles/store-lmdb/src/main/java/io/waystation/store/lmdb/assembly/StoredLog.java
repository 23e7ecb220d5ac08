package io.waystation.store.lmdb.assembly;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.FrameKind;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.SegmentFile;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.state.LmdbStateTable;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The log of a snapshot on this node. Not thread-safe. */
public final class StoredLog implements SnapshotLog {
    static final String SEGMENTS = "segments";
    static final String STATE = "state";

    private final List<SegmentFile> all = new ArrayList<>();

    /** The segments with consecutive frames. */
    private final List<SegmentFile> segments;

    private final StateEnvironment state;
    private final Extent extent;

    /** Opens the snapshot in a directory without modifying it. */
    public StoredLog(Path directory) {
        state = StateEnvironment.openForReading(directory.resolve(STATE));
        StateMeta meta = state.meta();

        try {
            List<Path> paths = Directories.list(directory.resolve(SEGMENTS));
            paths.forEach(path -> all.add(new SegmentFile(path)));
            segments = all.subList(all.size() - SegmentRow.consecutive(paths).size(), all.size());
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
        long position = meta.end().position();
        extent =
                segments.isEmpty()
                        ? new Extent(position, position, meta.end().index())
                        : new Extent(
                                Math.max(
                                        Math.max(meta.trimmedPosition(), meta.reclaimPosition()),
                                        segments.getFirst().row().basePosition()),
                                position,
                                segments.getLast().end().index());
    }

    @Override
    public Extent extent() {
        return extent;
    }

    @Override
    public long indexAfter(long position) {
        for (SegmentFile segment : segments) {
            if (segment.end().position() > position) {
                return segment.indexAfter(position);
            }
        }
        return extent.lastIndex() + 1;
    }

    @Override
    public Summary summarize(long fromIndex, long toIndex) {
        return summarize(segments, fromIndex, toIndex);
    }

    static Summary summarize(List<SegmentFile> segments, long fromIndex, long toIndex) {
        MessageDigest digest = sha256();
        ByteBuffer header = ByteBuffer.allocate(3 * Long.BYTES + 1 + Integer.BYTES);
        long[] records = {0};
        long[] bytes = {0};
        for (SegmentFile segment : segments) {
            segment.visitHeaders(
                    fromIndex,
                    toIndex,
                    (index, term, kind, length, position) -> {
                        header.clear().putLong(index).putLong(term).put(kind.tag());
                        digest.update(header.putInt(length).putLong(position).flip());
                        records[0] += kind == FrameKind.RECORD ? 1 : 0;
                        bytes[0] += length;
                    });
        }
        return new Summary(records[0], bytes[0], HexFormat.of().formatHex(digest.digest()));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is part of every Java runtime", e);
        }
    }

    @Override
    public Batch read(long fromIndex, long toIndex, int bytesMax) {
        List<SegmentFile> holders =
                segments.stream()
                        .filter(segment -> segment.row().firstIndex() <= fromIndex)
                        .filter(segment -> fromIndex <= segment.end().index())
                        .toList();
        Check.input(
                !holders.isEmpty() && fromIndex <= toIndex,
                "The snapshot has no frame %s",
                fromIndex);
        return holders.getFirst().read(fromIndex, toIndex, bytesMax);
    }

    @Override
    public List<Range> reclaimed() {
        List<Range> ranges = new ArrayList<>();
        for (SegmentFile segment : all) {
            long from = Math.max(segment.row().basePosition(), state.meta().trimmedPosition());
            long to = Math.min(segment.end().position(), extent.startPosition());
            if (from < to) {
                ranges.add(new Range(from, to, Math.min(to - from, segment.bytesOnDisk())));
            }
        }
        return ranges;
    }

    @Override
    public Batch readReclaimed(long from, long to, int bytesMax) {
        return all.stream()
                .filter(segment ->
                        segment.row().basePosition() <= from && to <= segment.end().position())
                .findFirst()
                .orElseThrow(() ->
                        new WaystationException(
                                Category.ERROR,
                                "The snapshot has no segment from " + from + " to " + to))
                .readReclaimed(from, to, bytesMax);
    }

    @Override
    public Optional<ByteBuffer> state(byte[] key) {
        return Optional.ofNullable(new LmdbStateTable(state).get(key)).map(ByteBuffer::wrap);
    }

    @Override
    public void close() {
        state.close();
        all.forEach(SegmentFile::close);
    }
}
