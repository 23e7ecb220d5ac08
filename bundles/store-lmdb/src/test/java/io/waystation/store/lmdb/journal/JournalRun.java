package io.waystation.store.lmdb.journal;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.powercut.DiskImage;
import io.waystation.store.lmdb.powercut.DiskOperation;
import io.waystation.store.lmdb.powercut.RecordingFiles;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A seeded random sequence of journal operations, with the expected content after each. The run
 * often rewrites a lost or truncated frame with identical content, so that only the journal
 * incarnation number distinguishes the old frame from the new one.
 */
final class JournalRun {
    static final Path DIRECTORY = Path.of("/data/journal");
    private static final int FILE = 64 << 10;
    private static final JournalSettings SETTINGS =
            new JournalSettings(FILE, FILE / 2, 6 * FILE, 2, 0);
    private static final String VOTE = "vote";
    private static final int[] LENGTHS = {0, 30, 500, 700, 3000, 3000, 9000, 20_000};

    /**
     * The expected content of the journal.
     *
     * @param frames all frames appended since the log was created or reset, except truncated ones
     * @param startIndex the index of the first frame
     * @param startPosition the position of the first frame
     * @param forcedIndex the last index that must survive a power failure
     * @param neededIndex the first index that must not have been recycled
     * @param vote the value of the metadata entry
     */
    record State(
            List<LogFrame> frames,
            long startIndex,
            long startPosition,
            long forcedIndex,
            long neededIndex,
            long vote) {

        long lastIndex() {
            return startIndex + frames.size() - 1;
        }

        private State with(List<LogFrame> now, long forced) {
            return new State(
                    List.copyOf(now), startIndex, startPosition, forced, neededIndex, vote);
        }
    }

    /**
     * One journal operation, with the expected state before and after it.
     *
     * @param begin the number of disk operations recorded before it started
     * @param end the number of disk operations recorded when it returned
     */
    record Step(int begin, int end, State before, State after) {}

    private final RandomGenerator random;
    private final RecordingFiles files;
    private final ChainRule rule;
    private final List<Step> steps = new ArrayList<>();
    private Journal journal;
    private State state;

    /** Creates a run on an empty disk, with all safeguards enabled. */
    JournalRun(RandomGenerator random) {
        this(DiskImage.EMPTY, operation -> false, new ChainRule(), random);
    }

    /**
     * Opens the journal in a disk image, which may be empty, and adopts its content as the expected
     * state.
     */
    JournalRun(
            DiskImage image,
            Predicate<DiskOperation> dropped,
            ChainRule rule,
            RandomGenerator random) {
        this.random = random;
        this.rule = rule;
        this.files = new RecordingFiles(image, dropped);
        this.journal = open();
        LogBounds bounds = journal.bounds();
        List<LogFrame> frames = new ArrayList<>();
        for (long index = bounds.firstIndex(); index <= bounds.lastIndex(); index++) {
            frames.add(frame(index));
        }
        this.state =
                new State(
                        List.copyOf(frames),
                        bounds.firstIndex(),
                        bounds.startPosition(),
                        bounds.lastIndex(),
                        bounds.firstIndex(),
                        storedVote());
        steps.add(new Step(0, files.operations().size(), state, state));
    }

    List<DiskOperation> operations() {
        return files.operations();
    }

    DiskImage image() {
        return files.image();
    }

    State state() {
        return state;
    }

    /**
     * Returns the step that was in progress, or had last completed, after the given number of disk
     * operations.
     */
    Step stepAt(int operations) {
        Step last = steps.getFirst();
        for (Step step : steps) {
            if (step.begin() >= operations) {
                break;
            }
            last = step;
        }
        return operations >= last.end()
                ? new Step(last.end(), operations, last.after(), last.after())
                : last;
    }

    /** Performs one randomly chosen journal operation. */
    void step() {
        int choice = random.nextInt(100);
        if (choice < 46) {
            append(1 + random.nextInt(4));
        } else if (choice < 73) {
            force();
        } else if (choice < 76) {
            call(this::vote);
        } else if (choice < 85) {
            call(this::recycle);
        } else if (choice < 91) {
            call(this::truncate);
        } else if (choice < 93) {
            call(this::reset);
        } else if (choice < 96) {
            call(() -> journal.close());
            reopen();
        } else {
            reopen();
        }
    }

    private void call(Runnable call) {
        int begin = files.operations().size();
        State before = state;
        call.run();
        steps.add(new Step(begin, files.operations().size(), before, state));
    }

    void append(int count) {
        List<LogFrame> more = new ArrayList<>();
        long position = journal.bounds().endPosition();
        for (int i = 0; i < count; i++) {
            LogFrame frame = frameFor(state.lastIndex() + 1 + i, position);
            more.add(frame);
            position = Frames.endOf(frame, position);
        }
        call(() -> append(more));
    }

    private void append(List<LogFrame> more) {
        try {
            journal.append(more);
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            recycle();
            return;
        }
        List<LogFrame> now = new ArrayList<>(state.frames());
        now.addAll(more);
        state = state.with(now, state.forcedIndex());
    }

    private LogFrame frameFor(long index, long position) {
        if (index % 5 == 0) {
            return Frames.noOp(index);
        }
        int variant = random.nextInt(4) == 0 ? 1 : 0;
        int length = LENGTHS[(int) ((index + variant) % LENGTHS.length)];
        return Frames.record(index, position, variant, length);
    }

    void force() {
        call(() -> {
            journal.force();
            state = state.with(state.frames(), state.lastIndex());
        });
    }

    private void vote() {
        long vote = state.vote() + 1;
        journal.meta().put(VOTE, ByteBuffer.allocate(Long.BYTES).putLong(vote).array());
        state =
                new State(
                        state.frames(),
                        state.startIndex(),
                        state.startPosition(),
                        state.forcedIndex(),
                        state.neededIndex(),
                        vote);
    }

    private long storedVote() {
        byte[] vote = journal.meta().get(VOTE);
        return vote == null ? 0 : ByteBuffer.wrap(vote).getLong();
    }

    private void recycle() {
        journal.force();
        long first = journal.bounds().firstIndex();
        long needed = first + random.nextLong(state.lastIndex() - first + 2);
        journal.recycle(needed);
        state =
                new State(
                        state.frames(),
                        state.startIndex(),
                        state.startPosition(),
                        state.lastIndex(),
                        Math.max(needed, state.neededIndex()),
                        state.vote());
    }

    private void truncate() {
        long first = journal.bounds().firstIndex();
        long last = state.lastIndex();
        long kept = Math.max(first - 1, last - random.nextInt(12));
        journal.truncateSuffix(kept);
        if (kept < last) {
            int count = (int) (kept - state.startIndex() + 1);
            state = state.with(state.frames().subList(0, count), kept);
        }
    }

    private void reset() {
        long index = state.lastIndex() + random.nextInt(5) + 1;
        long position = journal.bounds().endPosition() + random.nextInt(3) * 1000L;
        journal.reset(index, position);
        state = new State(List.of(), index, position, index - 1, index, state.vote());
    }

    /**
     * Reopens the journal without closing it. If it was still open, this simulates a process crash.
     */
    void reopen() {
        call(() -> {
            journal = open();
            String difference = compareAll();
            if (difference != null) {
                throw new AssertionError("after a kill: " + difference);
            }
            state = state.with(state.frames(), state.lastIndex());
        });
    }

    private Journal open() {
        return Journal.open(DIRECTORY, files, SETTINGS, Runnable::run, rule);
    }

    private LogFrame frame(long index) {
        LogFrame frame = journal.read(index);
        if (frame == null) {
            throw new AssertionError("index " + index + " is in the bounds but cannot be read");
        }
        return frame;
    }

    /**
     * Compares the journal with the expected state, assuming no power failure. Returns the first
     * difference, or null.
     */
    @Nullable String compareAll() {
        State all = state.with(state.frames(), state.lastIndex());
        String difference = compare(all, all);
        for (LogFrame frame : state.frames()) {
            difference = difference == null ? comparePosition(frame) : difference;
        }
        return difference;
    }

    private @Nullable String comparePosition(LogFrame frame) {
        if (frame.kind() != FrameKind.RECORD || frame.index() < journal.bounds().firstIndex()) {
            return null;
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        long first = journal.indexOf(record.position());
        long last = journal.indexOf(record.endPosition() - 1);
        return first == frame.index() && last == first
                ? null
                : record + " of index " + frame.index() + " found at " + first + " and " + last;
    }

    /**
     * Compares the recovered journal with the expected content before and after the step that a
     * power failure interrupted. Returns the difference, or null if either matches.
     */
    @Nullable String compare(Step cut) {
        String difference = compare(cut.after(), cut.before());
        return difference == null || compare(cut.before(), cut.before()) == null
                ? null
                : difference;
    }

    private @Nullable String compare(State expected, State before) {
        LogBounds bounds = journal.bounds();
        if (storedVote() != expected.vote()) {
            return "voted " + storedVote() + " instead of " + expected.vote();
        }
        long forced = Math.min(before.forcedIndex(), expected.lastIndex());
        if (bounds.lastIndex() < forced) {
            return "forced up to " + forced + ", but ends at " + bounds.lastIndex();
        }
        if (bounds.lastIndex() > expected.lastIndex()) {
            return "ends at " + bounds.lastIndex() + ", but " + expected.lastIndex() + " was last";
        }
        if (bounds.firstIndex() > Math.max(expected.neededIndex(), expected.startIndex())
                || bounds.firstIndex() < expected.startIndex()) {
            return "starts at " + bounds.firstIndex() + ", needed was " + expected.neededIndex();
        }
        long position = expected.startPosition();
        for (LogFrame frame : expected.frames()) {
            if (frame.index() == bounds.firstIndex() && position != bounds.startPosition()) {
                return "starts at position " + bounds.startPosition() + " instead of " + position;
            }
            if (frame.index() >= bounds.firstIndex()
                    && frame.index() <= bounds.lastIndex()
                    && !frame.equals(frame(frame.index()))) {
                return "index " + frame.index() + " is " + frame(frame.index());
            }
            if (frame.index() <= bounds.lastIndex()) {
                position = Frames.endOf(frame, position);
            }
        }
        return position == bounds.endPosition()
                ? null
                : "ends at position " + bounds.endPosition() + " instead of " + position;
    }
}
