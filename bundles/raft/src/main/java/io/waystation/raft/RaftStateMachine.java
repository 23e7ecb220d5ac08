package io.waystation.raft;

import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The replicated state machine of a Raft group. Every member applies the same commands in the same
 * order. All methods are called sequentially on one thread of the group, so a slow call delays all
 * later ones.
 */
@ConsumerType
public interface RaftStateMachine {

    /**
     * Applies a committed command. After a restart, the commands since the last snapshot are
     * replayed, so a state machine that persists its own applied index must skip those that it has
     * already applied.
     *
     * @param index the log index, which increases but may have gaps
     * @param command valid only until this method returns
     */
    void apply(long index, ByteBuffer command);

    /**
     * Called when this member becomes the leader, after all commands of earlier terms have been
     * applied.
     */
    void leaderStarted(long term);

    /**
     * Called when this member stops being the leader. This call provides no fencing: another leader
     * may already have started. Pending commands may or may not commit.
     */
    void leaderStopped();

    /**
     * Writes a snapshot of the state as of the last applied command.
     *
     * @param directory an empty directory, in which only files may be created, not subdirectories.
     *     The caller fsyncs them
     */
    void saveSnapshot(Path directory) throws IOException;

    /**
     * Replaces the state with a snapshot. Called at startup, and when this member has fallen too
     * far behind the leader.
     */
    void loadSnapshot(Path directory) throws IOException;

    /** Called when this member has stopped because its disk or its state machine failed. */
    void failed(WaystationException cause);
}
