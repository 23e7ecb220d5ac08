package io.waystation.spi.protocol;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * Reads a client's socket for a plugin; see {@link ClientConnection#readFrames}. When memory is
 * short, it pauses the client instead of refusing anything. Confined to the connection's thread. No
 * method blocks.
 */
@ProviderType
public interface FrameReader {
    /**
     * Returns whether the plugin may decode and handle a complete frame now. If not, the decoder
     * must leave the frame where it is, and return. It is called again when there is room.
     *
     * @param frameBytes the size of the frame, after any decompression
     */
    boolean mayDecode(long frameBytes);

    /**
     * Accounts for bytes that the decoder has consumed and keeps until their message is complete.
     *
     * @param delta the number of bytes; a negative value releases them
     */
    void addPartialBytes(long delta);

    /** Makes {@link #mayDecode} return false until a stage has completed. */
    void pauseUntil(CompletionStage<?> stage);

    /**
     * Makes the node give the client up once it has sent nothing for the given time. Time during
     * which the node does not read is not counted.
     */
    void expectHeartbeats(long silenceMs);

    /** Returns for how long the node has been reading without getting anything, to the second. */
    long silenceMs();

    /**
     * Keeps the socket's send buffer small, for a plugin that acknowledges messages by writing
     * them. The messages in that buffer are no longer stored. Closing the channel therefore ends
     * only its output, until the client has left.
     */
    void limitSendBuffer();
}
