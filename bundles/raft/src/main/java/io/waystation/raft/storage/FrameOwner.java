package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

/**
 * Decides how the frames of a {@link MessageLogStorage} are applied and trimmed. Methods are called
 * on the log's writer thread unless they are marked as thread-safe.
 */
public interface FrameOwner {

    /** Returns the index of the first frame that can be sent to other members. Thread-safe. */
    long firstIndex();

    /**
     * Returns the placeholder entry to give SOFAJRaft when it reads a trimmed frame. Returns null
     * if SOFAJRaft never reads trimmed frames of this log. Thread-safe.
     */
    @Nullable LogEntry trimmed(long index);

    /**
     * Returns the placeholder entry to give SOFAJRaft when it reads a corrupt frame. The default
     * implementation rethrows the error. Thread-safe.
     */
    default LogEntry damaged(long index, StoreDamagedException damage) {
        throw damage;
    }

    /** Called after appended frames have become durable. */
    void appended();

    /** Returns whether the frame was written before this Raft group started. */
    default boolean isInherited(LogFrame frame) {
        return false;
    }

    /** Called before the frames after the given index are truncated. */
    default void beforeTruncate(long lastIndexKept) {
        // By default, truncated frames need not be preserved.
    }

    /** Discards the frames before the given index, which the state machine no longer needs. */
    void trim(long firstIndexKept);

    /**
     * Resets the log to continue at the given index, after a snapshot beyond its end was installed.
     */
    void reset(long nextIndex);
}
