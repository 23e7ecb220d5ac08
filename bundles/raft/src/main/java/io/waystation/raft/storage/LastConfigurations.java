package io.waystation.raft.storage;

import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * Keeps copies of the latest configuration frames in the log's metadata. Startup reads the group's
 * membership from these copies, because it does not scan the log and the original frames may have
 * been trimmed. Not thread-safe.
 */
final class LastConfigurations {
    private static final String NAME = "raft-configurations";
    private static final int HEADER_LENGTH = Long.BYTES + Long.BYTES + Integer.BYTES;

    /**
     * The number of Raft configurations to keep. It exceeds the maximum number of uncommitted
     * configurations.
     */
    private static final int KEPT_MAX = 32;

    private final LogMeta meta;
    private final TreeMap<Long, LogFrame> frames = new TreeMap<>();

    LastConfigurations(LogMeta meta) {
        this.meta = meta;
        byte[] stored = meta.get(NAME);
        ByteBuffer in = ByteBuffer.wrap(stored == null ? new byte[0] : stored);
        while (in.hasRemaining()) {
            long index = in.getLong();
            Term term = new Term(in.getLong());
            byte[] payload = new byte[in.getInt()];
            in.get(payload);
            frames.put(
                    index,
                    new LogFrame(index, term, FrameKind.CONFIGURATION, ByteBuffer.wrap(payload)));
        }
    }

    /** Deletes all configurations from a log's metadata. */
    static void clear(LogMeta meta) {
        meta.put(NAME, new byte[0]);
    }

    /** Returns the configuration frames in ascending index order. */
    List<LogFrame> all() {
        return List.copyOf(frames.values());
    }

    /**
     * Stores a configuration frame durably. Must be called before the frame is appended to the log.
     */
    void add(LogFrame frame) {
        frames.put(frame.index(), frame);
        while (frames.size() > KEPT_MAX) {
            frames.pollFirstEntry();
        }
        write();
    }

    /**
     * Removes the configurations after the given index, whose frames were truncated or never
     * written.
     */
    void truncateAfter(long lastIndexKept) {
        if (!frames.isEmpty() && frames.lastKey() > lastIndexKept) {
            frames.tailMap(lastIndexKept, false).clear();
            write();
        }
    }

    private void write() {
        int length =
                frames.values().stream()
                        .mapToInt(frame -> HEADER_LENGTH + frame.payload().remaining())
                        .sum();
        ByteBuffer out = ByteBuffer.allocate(length);
        for (LogFrame frame : frames.values()) {
            out.putLong(frame.index())
                    .putLong(frame.term().value())
                    .putInt(frame.payload().remaining())
                    .put(frame.payload().duplicate());
        }
        meta.put(NAME, out.array());
    }
}
