package io.waystation.store.lmdb.segment;

import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.Environment;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.index.MessageIndexes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;

/**
 * Writes a sparse segment, which holds the live entries of a range of the log and their indexes.
 * Not thread-safe.
 */
public final class SparseWriter implements AutoCloseable {
    /** The amount of data per transaction. The journal's fsyncs can wait behind one. */
    private static final long PART_BYTES = 4 << 20;

    private final Segment segment;
    private final Excerpts excerpts = new Excerpts();
    private final List<BatchRecord> pending = new ArrayList<>();
    private MessageIndexes indexes = new MessageIndexes();
    private List<SegmentMeta.KeyRun> keyRuns = List.of();
    private long position;
    private long lastTimeMs = Long.MIN_VALUE;
    private long excerptBytes;
    private long writtenBytes;
    private boolean isFinished;

    /**
     * Creates a segment in a directory of segments.
     *
     * @param logBytesMax an upper bound on the size of the entries, which reserves only address
     *     space
     */
    public SparseWriter(Path segments, SegmentRow row, long logBytesMax) {
        segment = new Segment(segments, row, Segments.mapBytes(logBytesMax), StoreHealth.ofCopy());
        Check.that(
                row.isSparse() && !Files.exists(segment.directory()),
                "%s is not a new sparse segment",
                segment);
        position = row.basePosition();
        try {
            segment.openForWriting();
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /**
     * Adds the live entries of the next record or excerpt.
     *
     * @param record the caller must have verified its checksum, because the excerpts get new ones
     * @param endBefore given a queue and an offset, returns the offset after the preceding message
     */
    public void add(
            BatchRecord record,
            Predicate<BatchRecord.Entries> isLive,
            LongBinaryOperator endBefore) {
        for (BatchRecord excerpt :
                excerpts.cut(record, entry -> indexIfLive(entry, isLive, endBefore))) {
            Check.input(
                    excerpt.position() >= position,
                    "The %s overlaps position %s of %s",
                    excerpt,
                    position,
                    segment);
            pending.add(excerpt);
            position = excerpt.endPosition();
            lastTimeMs = excerpt.storeTimeMs();
            excerptBytes += excerpt.length();
        }
        if (excerptBytes - writtenBytes >= PART_BYTES) {
            try (WriteTxn txn = segment.write()) {
                writePending(txn);
                txn.commit();
            }
        }
    }

    private boolean indexIfLive(
            BatchRecord.Entries entry,
            Predicate<BatchRecord.Entries> isLive,
            LongBinaryOperator endBefore) {
        boolean isKept = isLive.test(entry);
        if (isKept && entry.kind() == EntryKind.MESSAGE) {
            indexes.add(entry, endBefore);
        }
        return isKept;
    }

    private void writePending(WriteTxn txn) {
        ExcerptPack.write(txn, pending);
        RunWriter runs = new RunWriter(txn);
        indexes.runs().forEach(run -> runs.put(run.queue(), run, 0, run.count()));
        keyRuns = KeyWriter.write(txn, keyRuns, indexes.keys(), 0);
        pending.clear();
        indexes = new MessageIndexes();
        writtenBytes = excerptBytes;
    }

    /**
     * Seals and verifies the segment. It is durable on return.
     *
     * @param endPosition the end of the segment's range of the log
     * @param judgedPosition the end position of the latest state by which entries were found to be
     *     dead
     */
    public SegmentRow finish(long endPosition, long judgedPosition) {
        Check.input(
                position <= endPosition && judgedPosition > 0,
                "%s cannot end at %s, judged at %s",
                segment,
                endPosition,
                judgedPosition);
        SegmentRow row = segment.row();
        try (WriteTxn txn = segment.write()) {
            writePending(txn);
            new SegmentMeta(
                            row.basePosition(),
                            0,
                            -1,
                            endPosition,
                            0,
                            row.firstTimeMs(),
                            lastTimeMs,
                            -1,
                            keyRuns,
                            0,
                            false,
                            judgedPosition,
                            excerptBytes)
                    .write(txn);
            txn.commit();
        }
        segment.seal();
        Environment.deleteLockFile(segment.directory());
        Segment.runToCompletion(new SegmentScrub(segment, Long.MAX_VALUE));
        Directories.fsync(Directories.parent(segment.directory()));
        isFinished = true;
        return row;
    }

    public long bytesOnDisk() {
        return segment.bytesOnDisk();
    }

    /** Closes the segment, and deletes it unless it is finished. */
    @Override
    public void close() {
        segment.close();
        if (!isFinished) {
            Directories.delete(segment.directory());
        }
    }
}
