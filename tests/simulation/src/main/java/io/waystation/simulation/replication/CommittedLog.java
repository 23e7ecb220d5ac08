package io.waystation.simulation.replication;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The reference log against which the invariants are checked. It contains all committed frames, in
 * order. It represents the data on the group's other replicas, so it survives crashes. Only an
 * unclean election removes frames.
 */
public final class CommittedLog {
    private final List<LogFrame> frames = new ArrayList<>();
    private final List<BatchRecord> records = new ArrayList<>();
    private final Consumer<BatchRecord> observer;
    private Term term = Term.NONE;
    private long endPosition;

    /**
     * Creates an empty log.
     *
     * @param observer called for each record when it is committed
     */
    public CommittedLog(Consumer<BatchRecord> observer) {
        this.observer = observer;
    }

    public long lastIndex() {
        return frames.size();
    }

    /** Returns the end position of the last committed record. */
    public long endPosition() {
        return endPosition;
    }

    /** Returns the committed frame at an index from 1 to {@link #lastIndex}. */
    public LogFrame frame(long index) {
        return frames.get((int) index - 1);
    }

    /** Returns the committed records in order. */
    public List<BatchRecord> records() {
        return records;
    }

    /** Returns the committed record that contains a position, or null if there is none. */
    public @Nullable BatchRecord recordAt(long position) {
        int low = 0;
        int high = records.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            BatchRecord record = records.get(middle);
            if (position < record.position()) {
                high = middle - 1;
            } else if (position >= record.endPosition()) {
                low = middle + 1;
            } else {
                return record;
            }
        }
        return null;
    }

    /** Starts a new term for the group and returns it. */
    Term nextTerm() {
        term = term.equals(Term.NONE) ? Term.of(0, 0, 1) : term.next();
        return term;
    }

    /**
     * Marks the frames of a replica's log up to the given index as committed, by copying the new
     * ones into this reference log.
     */
    public void commit(MessageLog log, long index) {
        for (long next = lastIndex() + 1; next <= index; next++) {
            LogFrame frame = log.read(next);
            if (frame == null) {
                throw new IllegalStateException("committed frame " + next + " is not in the log");
            }
            add(frame);
        }
    }

    /** Removes the frames after {@code lastIndexKept}, as an unclean election does. */
    public void truncateAfter(long lastIndexKept) {
        frames.subList((int) lastIndexKept, frames.size()).clear();
        long kept = frames.stream().filter(frame -> frame.kind() == FrameKind.RECORD).count();
        records.subList((int) kept, records.size()).clear();
        endPosition = records.isEmpty() ? 0 : records.getLast().endPosition();
    }

    private void add(LogFrame frame) {
        frames.add(frame);
        if (frame.kind() == FrameKind.RECORD) {
            ByteBuffer bytes = frame.payload();
            BatchRecord record = BatchRecord.of(bytes);
            Check.that(
                    record.follows(endPosition),
                    "record at %s committed where %s is the end",
                    record.position(),
                    endPosition);
            records.add(record);
            endPosition = record.endPosition();
            observer.accept(record);
        }
    }
}
