package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;

import io.waystation.spi.log.LogFrame;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;

/** Knows what is kept of a log besides its tail. Called on the log's writing thread. */
public interface FrameOwner {

    /** Of the first frame that members may be sent. Any thread. */
    long firstIndex();

    /**
     * What SOFAJRaft is given for a frame before the first; null where it never asks for one. Any
     * thread.
     */
    @Nullable LogEntry trimmed(long index);

    /**
     * Returns what SOFAJRaft is given for a frame that cannot be read; by default it gets the
     * error. Any thread.
     */
    default LogEntry damaged(long index, StoreDamagedException damage) {
        throw damage;
    }

    /** Frames were appended, and are durable. */
    void appended();

    /** Whether others have written a frame, before there was this group. */
    default boolean isOlder(LogFrame frame) {
        return false;
    }

    /** Frames behind an index are about to be cut off. */
    default void cutting(long lastIndexKept) {
        // Nobody misses them.
    }

    /** Frames before an index are no longer needed for the state machine. */
    void trim(long firstIndexKept);

    /** A snapshot came that is ahead of the log: it goes on behind that. */
    void restart(long nextIndex);
}
