package io.waystation.store.lmdb.segment;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.store.lmdb.env.Folders;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.env.WriteTxn;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The segments of a store, oldest first; the last one is written to. Writing, dropping and
 * resetting are for one thread at a time; reading is for any.
 */
public final class Segments {
    private static final Logger log = LoggerFactory.getLogger(Segments.class);

    /** Room for what stands beside the records, and for one flush over the mark. */
    private static final long MAP_FACTOR = 4;

    private static final long MAP_EXTRA_BYTES = 4L << 30;

    /** A file that a crash left without a header has at most LMDB's two largest pages. */
    private static final long UNFINISHED_BYTES_MAX = 64 << 10;

    private final Path folder;
    private final StoreHealth health;
    private final long segmentBytes;
    private final ByteBuffer staging = Segment.newStaging();

    /** In order; replaced, never changed. */
    private volatile Segment[] all = new Segment[0];

    /** Those whose files are there: also what was taken out, until it is deleted. */
    private final List<Segment> undeleted = new CopyOnWriteArrayList<>();

    private volatile StoredEnd end;
    private @Nullable Segment active;
    private @Nullable SegmentMeta activeMeta;
    private long sealedBytes;

    /**
     * Opens what a folder holds.
     *
     * @param segmentBytes of the log, at which the next segment is begun
     * @param rows the segments that the state environment knows; later ones can exist
     * @param start where the log begins when there is no segment
     */
    public Segments(
            Path folder,
            long segmentBytes,
            List<SegmentRow> rows,
            StoredEnd start,
            StoreHealth health) {
        this.health = health;
        this.folder = folder;
        this.segmentBytes = segmentBytes;
        this.end = start;
        Folders.make(folder);
        List<Segment> found = new ArrayList<>();
        for (SegmentRow row : rows) {
            found.add(segment(row));
        }
        adoptLater(found);
        deleteOthers(found);
        all = found.toArray(new Segment[0]);
        undeleted.addAll(found);
        try {
            openSegments(found);
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private void openSegments(List<Segment> found) {
        if (!found.isEmpty()) {
            openLast(found.getLast());
        }
        for (Segment segment : all) {
            sealedBytes += segment == active ? 0 : segment.bytesOnDisk();
            if (segment.bytesOnDisk() == 0) {
                segment.isolateMissing();
            } else if (segment != found.getLast() && !segment.isSealed()) {
                openForWriting(segment);
            }
        }
    }

    /** One that the state knows of: it was durable before. */
    private static SegmentMeta openForWriting(Segment segment) {
        if (segment.bytesOnDisk() == 0) {
            throw segment.damaged("the file is missing or empty");
        }
        SegmentMeta meta;
        try {
            meta = segment.openForWriting();
        } catch (LmdbException failed) {
            throw new WaystationException(
                    Category.FATAL,
                    "Segment " + segment + " cannot be opened (" + failed.getMessage() + ")");
        }
        return orThrow(meta, segment);
    }

    private static SegmentMeta orThrow(@Nullable SegmentMeta meta, Segment segment) {
        if (meta == null) {
            throw segment.damaged("its metadata is missing");
        }
        return meta;
    }

    private Segment segment(SegmentRow row) {
        return segment(row, health);
    }

    private Segment segment(SegmentRow row, StoreHealth owner) {
        return new Segment(folder, row, MAP_FACTOR * segmentBytes + MAP_EXTRA_BYTES, owner);
    }

    /** A crash may have come between the first commit of a segment and that of the state. */
    private void adoptLater(List<Segment> found) {
        long known = found.isEmpty() ? -1 : found.getLast().basePosition();
        for (Path path : Folders.list(folder)) {
            long base = basePosition(path);
            if (base <= known) {
                continue;
            }
            SegmentMeta meta = tryOpen(segment(new SegmentRow(base, 0, 0), StoreHealth.ofCopy()));
            if (meta == null && basePosition(Folders.list(folder).getLast()) > base) {
                throw health.damaged("Segment " + path + " is empty, but later segments exist");
            } else if (meta == null) {
                log.info("Removing {}: it was being created when the node stopped", path);
                Folders.delete(path);
            } else {
                Segment adopted =
                        segment(
                                new SegmentRow(
                                        meta.basePosition(),
                                        meta.firstIndex(),
                                        meta.firstTimeMs()));
                found.add(adopted);
                forceNames(adopted);
            }
        }
    }

    private static @Nullable SegmentMeta tryOpen(Segment segment) {
        try {
            return segment.openForWriting();
        } catch (LmdbException | StoreDamagedException unfinished) {
            if (segment.bytesOnDisk() > UNFINISHED_BYTES_MAX) {
                throw new StoreDamagedException(
                        Category.FATAL,
                        "Segment " + segment + " cannot be opened: " + unfinished.getMessage());
            }
            log.info("{} cannot be opened: {}", segment, unfinished.getMessage());
            return null;
        } finally {
            segment.close();
        }
    }

    /** A crash may have come between forgetting a segment and deleting it. */
    private void deleteOthers(List<Segment> found) {
        for (Path path : Folders.list(folder)) {
            if (found.stream().noneMatch(segment -> segment.folder().equals(path))) {
                Folders.delete(path);
            }
        }
    }

    /** Where the segment in a folder begins; -1 when it is none. */
    static long basePosition(Path path) {
        try {
            return Long.parseLong(path.getFileName().toString(), 16);
        } catch (NumberFormatException notOurs) {
            return -1;
        }
    }

    private void openLast(Segment last) {
        SegmentMeta meta = last.isSealed() ? metaOf(last) : openForWriting(last);
        if (meta.endPosition() == meta.basePosition()) {
            // Its successor would have the same name, so it must remain writable.
            last.guard().requireIntact();
        }
        if (!meta.isSealed()) {
            active = last;
            activeMeta = meta;
        }
        end = new StoredEnd(meta.lastIndex(), meta.endPosition(), meta.lastTerm());
    }

    private static SegmentMeta metaOf(Segment sealed) {
        try (SegmentView view = sealed.read()) {
            return orThrow(view == null ? null : view.meta(), sealed);
        }
    }

    /** Where the log ends in the segments. */
    public StoredEnd end() {
        return end;
    }

    /** All segments, oldest first; not to be changed. */
    public Segment[] all() {
        return all;
    }

    /** The segment that holds a position, if any does. */
    public @Nullable Segment at(long position) {
        Segment[] segments = all;
        for (int i = segments.length - 1; i >= 0; i--) {
            if (segments[i].basePosition() <= position) {
                return segments[i];
            }
        }
        return null;
    }

    /** The segment that holds a frame, if any does. */
    public @Nullable Segment atIndex(long index) {
        Segment[] segments = all;
        for (int i = segments.length - 1; i >= 0; i--) {
            if (segments[i].row().firstIndex() <= index) {
                return segments[i];
            }
        }
        return null;
    }

    /**
     * Adds a flush, durably, as one step. What was added before is left out.
     *
     * @throws LmdbException when it cannot be written; the same call may succeed later
     */
    public void write(SegmentPart part, FrameSource frames) {
        if (part.lastIndex() <= end.index()) {
            return;
        }
        long activeBytes =
                activeMeta == null ? 0 : activeMeta.endPosition() - activeMeta.basePosition();
        if (activeBytes >= segmentBytes
                || (activeBytes > 0 && active != null && active.isIsolated())) {
            roll();
        }
        if (active == null) {
            begin();
        }
        Segment segment = active;
        SegmentMeta before = activeMeta;
        if (segment == null || before == null) {
            throw new WaystationException(Category.FATAL, "No segment to write to");
        }
        SegmentMeta after;
        try (WriteTxn txn = segment.write()) {
            after = SegmentWriter.write(txn, before, part, frames, staging);
            txn.commit();
        }
        segment.describe(after);
        activeMeta = after;
        if (before.lastIndex() < before.firstIndex()) {
            forceNames(segment);
            add(segment);
        }
        end = new StoredEnd(after.lastIndex(), after.endPosition(), after.lastTerm());
    }

    /** The state must not know of a segment that a power cut could still take away. */
    private void forceNames(Segment segment) {
        Folders.force(segment.folder());
        Folders.force(folder);
    }

    /** Opens the last segment again, after LMDB has refused to write to it. */
    public void reopen() {
        Segment segment = active;
        if (segment != null) {
            segment.reopenForWriting();
        }
    }

    private void roll() {
        if (active != null) {
            sealedBytes += active.bytesOnDisk();
        }
        active = null;
        activeMeta = null;
    }

    /** Not listed before its first commit; kept open when that fails, to be tried again. */
    private void begin() {
        StoredEnd last = end;
        SegmentMeta meta = SegmentMeta.empty(last.position(), last.index() + 1, last.term());
        Segment segment =
                segment(new SegmentRow(meta.basePosition(), meta.firstIndex(), meta.firstTimeMs()));
        try {
            segment.openForWriting();
        } catch (RuntimeException failed) {
            // Half of a file would not be taken for one the next time.
            delete(segment);
            throw failed;
        }
        active = segment;
        activeMeta = meta;
    }

    private void add(Segment segment) {
        Segment[] before = all;
        Segment[] after = Arrays.copyOf(before, before.length + 1);
        after[before.length] = segment;
        undeleted.add(segment);
        all = after;
    }

    /** The segments that nobody writes any more but that are not sealed yet. */
    public List<Segment> unsealed() {
        Segment[] segments = all;
        Segment writing = active;
        return Arrays.stream(segments)
                .filter(s -> s != writing && !s.isSealed() && !s.isIsolated())
                .toList();
    }

    /** Seals a segment of {@link #unsealed}. */
    public void seal(Segment segment) {
        segment.seal();
    }

    /**
     * Takes out the segments that lie wholly before a position, except the last one.
     *
     * @param dropped called for each; its files are still there
     */
    public void dropBefore(long position, Consumer<Segment> dropped) {
        Segment[] before = all;
        int first = 0;
        while (first < before.length - 1 && before[first + 1].basePosition() <= position) {
            first++;
        }
        if (first > 0) {
            all = Arrays.copyOfRange(before, first, before.length);
            for (int i = 0; i < first; i++) {
                sealedBytes -= before[i].bytesOnDisk();
                dropped.accept(before[i]);
            }
        }
    }

    /** As {@link #delete}, so slowly that the device has time for others. */
    public void deleteSlowly(Segment segment) {
        segment.close();
        segment.shrink();
        delete(segment);
    }

    /** Closes a segment that was taken out, and deletes its files. */
    public void delete(Segment segment) {
        segment.close();
        undeleted.remove(segment);
        Folders.delete(segment.folder());
        Folders.force(folder);
    }

    /** Forgets everything; the log goes on from here. */
    public void reset(StoredEnd next) {
        Segment[] before = all;
        all = new Segment[0];
        active = null;
        activeMeta = null;
        sealedBytes = 0;
        end = next;
        for (Segment segment : before) {
            delete(segment);
        }
    }

    /**
     * Copies all segments, as of one moment each, into a new folder. Not while one is deleted: so a
     * copy holds what was there when deleting was held off, and what came later.
     */
    public void copyTo(Path target) throws IOException {
        Files.createDirectory(target);
        for (Segment segment : undeleted) {
            segment.copyTo(target);
        }
        Folders.force(target);
    }

    /** The start of the oldest segment that can stay when all may take so many bytes. */
    public long positionKeeping(long bytesMax) {
        Segment[] segments = all;
        long position = segments.length == 0 ? 0 : segments[segments.length - 1].basePosition();
        long left = bytesMax;
        for (int i = segments.length - 1; i >= 0; i--) {
            left -= segments[i].bytesOnDisk();
            if (left < 0) {
                break;
            }
            position = segments[i].basePosition();
        }
        return position;
    }

    public long bytesOnDisk() {
        Segment writing = active;
        return sealedBytes + (writing == null ? 0 : writing.bytesOnDisk());
    }

    public void close() {
        for (Segment segment : all) {
            segment.close();
        }
        if (active != null) {
            active.close();
        }
    }
}
