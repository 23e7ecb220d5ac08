package io.waystation.simulation.store;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/** A log on a simulated disk. Fsyncs complete in order, after a delay. */
final class SimulatedMessageLog implements MessageLog {
    private final SimulatedDisk disk;
    private final DiskBehaviour behaviour;
    private boolean isClosed;

    SimulatedMessageLog(SimulatedDisk disk, DiskBehaviour behaviour) {
        this.disk = disk;
        this.behaviour = behaviour;
    }

    @Override
    public LogBounds bounds() {
        long start = disk.frames.isEmpty() ? disk.nextPosition : disk.frames.getFirst().position();
        return new LogBounds(
                disk.firstIndex(), disk.lastIndex(), disk.lastTerm, start, disk.nextPosition);
    }

    @Override
    public void append(List<LogFrame> frames) {
        checkOpen();
        checkContinues(frames);
        if (behaviour.refusesAppend()) {
            throw new WaystationException(Category.RETRY, "The simulated disk is full");
        }
        for (LogFrame frame : frames) {
            disk.add(stored(frame));
        }
    }

    @Override
    public void force(Runnable durable) {
        checkOpen();
        long last = disk.appendedFrames;
        behaviour.force(() -> {
            if (!isClosed) {
                disk.markDurable(last);
                durable.run();
            }
        });
    }

    private StoredFrame stored(LogFrame frame) {
        ByteBuffer payload = frame.payload().duplicate();
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        disk.appendedFrames++;
        return new StoredFrame(
                disk.appendedFrames,
                frame.index(),
                frame.term(),
                frame.kind(),
                bytes,
                frame.kind() == FrameKind.RECORD
                        ? BatchRecord.startBehind(disk.nextPosition, frame.payload())
                        : disk.nextPosition);
    }

    private void checkContinues(List<LogFrame> frames) {
        long index = disk.nextIndex;
        long position = disk.nextPosition;
        Term term = disk.lastTerm;
        for (LogFrame frame : frames) {
            Check.input(frame.index() == index, "frame %s at index %s", frame.index(), index);
            Check.input(frame.term().compareTo(term) >= 0, "term %s after %s", frame.term(), term);
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord record = BatchRecord.of(frame.payload());
                Check.input(record.isIntact(), "damaged record at index %s", index);
                Check.input(
                        record.follows(position),
                        "record at %s where the log ends at %s",
                        record.position(),
                        position);
                position = record.endPosition();
            }
            term = frame.term();
            index++;
        }
    }

    @Override
    public long appliedIndex() {
        return disk.tables.appliedIndex;
    }

    @Override
    public void truncateSuffix(long lastIndexKept) {
        checkOpen();
        Check.that(
                lastIndexKept >= disk.tables.appliedIndex,
                "truncated to %s, but %s is applied",
                lastIndexKept,
                disk.tables.appliedIndex);
        disk.truncateAfter(lastIndexKept);
    }

    @Override
    public void truncatePrefix(long firstIndexKept) {
        checkOpen();
        disk.truncateBefore(Math.min(firstIndexKept, disk.tables.checkpointIndex() + 1));
    }

    @Override
    public void reset(long nextIndex, long nextPosition) {
        checkOpen();
        disk.frames.clear();
        disk.lastTerm = Term.NONE;
        disk.nextIndex = nextIndex;
        disk.nextPosition = nextPosition;
        disk.durableIndex = nextIndex - 1;
        disk.tables.reset(nextIndex - 1, nextPosition);
    }

    @Override
    public @Nullable LogFrame read(long index) {
        boolean isInRange = index >= disk.firstIndex() && index <= disk.lastIndex();
        return isInRange && !disk.frames.isEmpty() ? disk.frame(index).toLogFrame() : null;
    }

    @Override
    public long indexOf(long position) {
        for (StoredFrame frame : disk.frames) {
            if (position >= frame.position() && position < frame.endPosition()) {
                return frame.index();
            }
        }
        return -1;
    }

    @Override
    public LogMeta meta() {
        return new LogMeta() {
            @Override
            public byte @Nullable [] get(String name) {
                byte[] value = disk.meta.get(name);
                return value == null ? null : value.clone();
            }

            @Override
            public void put(String name, byte[] value) {
                checkOpen();
                disk.meta.put(name, value.clone());
            }
        };
    }

    void close() {
        isClosed = true;
    }

    private void checkOpen() {
        Check.that(!isClosed, "the log is closed");
    }
}
