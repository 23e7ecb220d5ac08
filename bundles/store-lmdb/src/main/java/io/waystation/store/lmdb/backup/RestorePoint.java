package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.RestoreLog;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.StoredEnd;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state to which a group is restored. It consists of a snapshot, the frames to replay on it,
 * and a final frame whose term is higher than all earlier ones. The result depends only on the
 * backups and the arguments, so replicas that are restored separately are identical. Immutable.
 */
public final class RestorePoint {
    /**
     * The number of offsets to skip after the restored messages, unless the operator specifies
     * another. A site failover uses the same gap. It is assumed to exceed the number of messages
     * written since the backup, so that no offset is reused.
     */
    public static final long OFFSET_GAP = 1L << 44;

    private final Backup backup;
    private final @Nullable Backup snapshot;
    private final End end;

    private record End(long index, long position, Term term, long timeMs) {
        static final End EMPTY = new End(0, 0, Term.NONE, 0);

        static End of(Backup backup) {
            End[] end = {ofSnapshot(backup)};
            backup.visitTail(frame -> end[0] = end[0].after(frame));
            return end[0];
        }

        static End ofSnapshot(Backup backup) {
            SnapshotReader copy = backup.snapshot();
            StoredEnd end = copy.end();
            return new End(
                    end.index(),
                    end.position(),
                    new Term(end.term()),
                    copy.lastTimeMs().orElse(backup.origin().timeMs()));
        }

        End after(LogFrame frame) {
            if (frame.kind() != FrameKind.RECORD) {
                return new End(frame.index(), position, frame.term(), timeMs);
            }
            BatchRecord record = BatchRecord.of(frame.payload());
            return new End(frame.index(), record.endPosition(), frame.term(), record.storeTimeMs());
        }
    }

    private RestorePoint(Backup backup, @Nullable Backup snapshot, End end) {
        this.backup = backup;
        this.snapshot = snapshot;
        this.end = end;
    }

    /** Returns the restore point at the end of a backup. */
    public static RestorePoint endOf(Backup backup) {
        return new RestorePoint(backup, backup, End.of(backup));
    }

    /**
     * Returns the restore point after the last record that was stored at or before a time.
     *
     * @param backup a backup taken after that time
     * @param base a backup taken before that time; may be null if retention has deleted nothing yet
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the backups do not cover the
     *     time
     */
    public static RestorePoint at(Instant time, Backup backup, @Nullable Backup base) {
        RestorePoint point = atOrEmpty(time, backup, base);
        Check.input(
                point.position() > 0 || backup.position() == 0,
                "Group %s had no data at %s",
                backup.origin().group(),
                time);
        return point;
    }

    /** Like {@link #at}, but returns an empty log for a group that had no data at that time. */
    static RestorePoint atOrEmpty(Instant time, Backup backup, @Nullable Backup base) {
        End last = End.of(backup);
        Instant covered = Instant.ofEpochMilli(Math.max(last.timeMs, backup.origin().timeMs()));
        Check.input(
                !time.isAfter(covered),
                "The backup in %s ends at %s, before %s",
                backup.directory(),
                covered,
                time);
        if (!isAfter(last, time) || last.position == 0) {
            return new RestorePoint(backup, backup, last);
        }
        End[] reached = {start(time, backup, base)};
        visit(
                backup,
                reached[0],
                frame -> {
                    End next = reached[0].after(frame);
                    if (isAfter(next, time)) {
                        return false;
                    }
                    reached[0] = next;
                    return true;
                });
        End end = reached[0];
        return new RestorePoint(
                backup,
                base,
                end.position > 0 ? end : new End(end.index, 0, end.term, time.toEpochMilli()));
    }

    /**
     * Visits a backup's log frames after a point, until the visitor returns false. The snapshot's
     * frames come first, then the unapplied frames stored with it.
     */
    private static void visit(Backup backup, End after, Predicate<LogFrame> visitor) {
        long fromIndex = after.index + 1;
        boolean[] continues = {true};
        backup.snapshot()
                .visit(fromIndex, after.position, frame -> continues[0] = visitor.test(frame));
        backup.visitTail(frame -> {
            if (continues[0] && frame.index() >= fromIndex) {
                continues[0] = visitor.test(frame);
            }
        });
    }

    private static boolean isAfter(End end, Instant time) {
        return Instant.ofEpochMilli(end.timeMs).isAfter(time);
    }

    private static End start(Instant time, Backup backup, @Nullable Backup base) {
        SnapshotReader log = backup.snapshot();
        if (base == null) {
            Check.input(
                    log.frame(1, 0).isPresent(),
                    "Retention has deleted the start of the log in %s. Name a backup from before %s"
                            + " with --base",
                    backup.directory(),
                    time);
            return End.EMPTY;
        }
        End start = End.ofSnapshot(base);
        Check.input(
                !isAfter(start, time),
                "The base %s has data from after %s. Use an earlier one",
                base.directory(),
                time);
        Optional<LogFrame> common = log.frame(start.index, start.position);
        Check.input(
                common.isPresent()
                        && common.equals(base.snapshot().frame(start.index, start.position)),
                "The backup in %s does not continue %s: retention has deleted the log between them,"
                        + " or they have different histories",
                backup.directory(),
                base.directory());
        return start;
    }

    /** Returns the backup that holds the end of the restored log. */
    public Backup backup() {
        return backup;
    }

    /** Returns the log position up to which data is restored (exclusive). */
    public long position() {
        return end.position;
    }

    /**
     * Returns the smallest multiple of {@link #OFFSET_GAP} that leads at least half of it beyond
     * the backup and the given stores. It reads only the names of their segments, because they may
     * be damaged.
     */
    public long gapBeyond(List<Path> stores) {
        long used =
                stores.stream()
                        .flatMap(store ->
                                Stream.ofNullable(store.resolve("segments").toFile().list()))
                        .flatMap(Stream::of)
                        .mapToLong(segment -> SegmentRow.of(Path.of(segment)).basePosition())
                        .reduce(backup.position(), Math::max);
        return Math.ceilDiv(used - backup.position() + OFFSET_GAP / 2, OFFSET_GAP) * OFFSET_GAP;
    }

    /**
     * Restores a store to this restore point, as {@link Backup#restoreTo} does for a whole backup.
     * When the broker opens the store, it replays the frames that are newer than the snapshot.
     *
     * @param offsetGap how far beyond the backup's end position the positions and offsets of new
     *     messages start. If it is 0, they continue from the restore point and reuse values that
     *     were assigned after it
     */
    public void restoreTo(Path store, long offsetGap) {
        // Each earlier restore that the gap skips has raised the promotion number, and clients
        // ignore a route with a lower one.
        restoreTo(store, offsetGap, end.term.promotion() + (int) (offsetGap / OFFSET_GAP));
    }

    /** Restores a store whose final term has at least the given promotion number. */
    void restoreTo(Path store, long offsetGap, int promotionMin) {
        Backup.install(
                store,
                directory -> {
                    Directories.create(directory);
                    if (snapshot != null) {
                        snapshot.copyTo(directory);
                    }
                    RestoreLog.write(
                            directory,
                            out -> {
                                replay(out);
                                out.accept(finalFrame(offsetGap, promotionMin));
                            });
                });
    }

    /** Returns the backup whose snapshot is restored; empty if the whole log is replayed. */
    Optional<Backup> snapshot() {
        return Optional.ofNullable(snapshot);
    }

    /** Visits the frames between the snapshot and this point. */
    void replay(Consumer<LogFrame> out) {
        End start = snapshot == null ? End.EMPTY : End.ofSnapshot(snapshot);
        if (start.index < end.index) {
            visit(
                    backup,
                    start,
                    frame -> {
                        out.accept(frame);
                        return frame.index() < end.index;
                    });
        }
    }

    private LogFrame finalFrame(long offsetGap, int promotionMin) {
        Term term =
                Term.of(Math.max(end.term.promotion() + 1, promotionMin), end.term.generation(), 0);
        return offsetGap == 0
                ? new LogFrame(end.index + 1, term, FrameKind.NO_OP, ByteBuffer.allocate(0))
                : new LogFrame(
                        end.index + 1,
                        term,
                        FrameKind.RECORD,
                        BatchBuilder.gap(backup.position() + offsetGap, end.timeMs).bytes());
    }
}
