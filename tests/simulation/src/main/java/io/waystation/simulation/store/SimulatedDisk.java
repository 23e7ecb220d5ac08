package io.waystation.simulation.store;

import io.waystation.spi.Term;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The persistent data of a store, which outlives its process. Not thread-safe. */
final class SimulatedDisk {
    final Tables tables;
    final Map<String, byte[]> meta;
    final List<StoredFrame> frames;

    /** The index of the last fsynced frame. */
    long durableIndex;

    /** The index of the next frame to append. */
    long nextIndex = 1;

    long nextPosition;
    Term lastTerm = Term.NONE;
    long appendedFrames;
    boolean isOpen;

    SimulatedDisk() {
        this(new Tables(), new HashMap<>(), new ArrayList<>());
    }

    private SimulatedDisk(Tables tables, Map<String, byte[]> meta, List<StoredFrame> frames) {
        this.tables = tables;
        this.meta = meta;
        this.frames = frames;
    }

    /** Returns a copy of the applied state and the log, with all frames marked as durable. */
    SimulatedDisk snapshot() {
        SimulatedDisk copy =
                new SimulatedDisk(tables.copy(), new HashMap<>(meta), new ArrayList<>(frames));
        copy.nextIndex = nextIndex;
        copy.nextPosition = nextPosition;
        copy.lastTerm = lastTerm;
        copy.durableIndex = lastIndex();
        copy.appendedFrames = appendedFrames;
        return copy;
    }

    long firstIndex() {
        return frames.isEmpty() ? nextIndex : frames.getFirst().index();
    }

    long lastIndex() {
        return nextIndex - 1;
    }

    StoredFrame frame(long index) {
        return frames.get((int) (index - firstIndex()));
    }

    void add(StoredFrame frame) {
        frames.add(frame);
        nextIndex = frame.index() + 1;
        nextPosition = frame.endPosition();
        lastTerm = frame.term();
    }

    /**
     * Marks as durable all frames that are still in the log and whose append sequence number is at
     * most {@code number}.
     */
    void markDurable(long number) {
        for (StoredFrame frame : frames.reversed()) {
            if (frame.number() <= number) {
                durableIndex = Math.max(durableIndex, frame.index());
                return;
            }
        }
    }

    void truncateAfter(long lastIndexKept) {
        while (lastIndex() > lastIndexKept) {
            StoredFrame removed = frames.removeLast();
            nextIndex = removed.index();
            nextPosition = frames.isEmpty() ? removed.position() : frames.getLast().endPosition();
        }
        lastTerm = frames.isEmpty() ? lastTerm : frames.getLast().term();
        durableIndex = Math.min(durableIndex, lastIndexKept);
    }

    void truncateBefore(long firstIndexKept) {
        while (!frames.isEmpty() && frames.getFirst().index() < firstIndexKept) {
            frames.removeFirst();
        }
    }

    /**
     * Simulates a crash. Only a random prefix of the unsynced frames survives. The tables may lose
     * their latest changes, which are then applied again from the log.
     */
    void crash(RandomGenerator random) {
        long unsynced = lastIndex() - durableIndex;
        if (unsynced > 0) {
            truncateAfter(durableIndex + random.nextLong(unsynced + 1));
        }
        durableIndex = lastIndex();
        tables.loseTail(random);
        isOpen = false;
    }
}
