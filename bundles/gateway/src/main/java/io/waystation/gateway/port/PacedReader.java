package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.waystation.gateway.memory.Intake;
import io.waystation.gateway.memory.Outflow;
import io.waystation.gateway.memory.QueueMemory;
import io.waystation.spi.protocol.FrameReader;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads the socket of a client whose plugin leaves that to the node. It pauses the client while
 * memory is short, and notices when the client has gone. Confined to the connection's thread.
 */
final class PacedReader implements FrameReader {
    /** The kernel doubles it. Less would stall on loopback, whose segments have 64 KiB. */
    private static final int SMALL_SEND_BUFFER_BYTES = 64 << 10;

    /** How long a client may keep the memory of a large frame without advancing it. */
    private static final int STALL_SECONDS = 60;

    final Intake intake;
    final Outflow outflow;

    private final Channel channel;
    private final FrameBuffer buffer;
    private long silenceMsMax = Long.MAX_VALUE;

    /** The ticks since the last read, and those of them at which the node was reading. */
    private int unreadSeconds;

    private int silentSeconds;
    private int trickledSeconds;

    PacedReader(Channel channel, QueueMemory memory, Consumer<ByteBuf> decoder) {
        this.channel = channel;
        buffer = new FrameBuffer(channel.alloc(), decoder);
        outflow = new Outflow(memory, channel);
        intake = new Intake(memory, channel, outflow::isBackedUp, this::decode);
        // What a client has sent before it left can still be read after a write has failed.
        channel.config().setAutoClose(false);
        TcpPeer.probe(channel);
    }

    void onRead(ByteBuf bytes) {
        unreadSeconds = 0;
        silentSeconds = 0;
        buffer.append(bytes);
        decode();
    }

    private void decode() {
        if (!channel.isOpen()) {
            return;
        }
        try {
            buffer.decode();
        } catch (RuntimeException | LinkageError e) {
            channel.pipeline().fireExceptionCaught(e);
        }
        intake.setBuffered(channel.isOpen() ? buffer.bytes() : 0);
    }

    void addUnsent(long bytes) {
        outflow.addUnsent(bytes);
        if (bytes < 0) {
            intake.reviewSoon();
        }
    }

    /** Call it once a second. Ticks are counted, so that a pause of the node is no silence. */
    void tick() {
        unreadSeconds++;
        silentSeconds = intake.isPaused() ? 0 : silentSeconds + 1;
        trickledSeconds = intake.tick();
        outflow.tick();
    }

    /** Returns what TCP knows of a client from which nothing has been read lately. */
    TcpPeer.State peer() {
        boolean isDue = intake.isPaused() || unreadSeconds * 1_000L >= TcpPeer.SILENCE_MS / 2;
        return isDue ? TcpPeer.stateOf(channel) : TcpPeer.State.CONNECTED;
    }

    /** Returns which heartbeats the client has missed, or an empty string. */
    String silence() {
        return silenceMs() >= silenceMsMax
                ? "the client has sent no heartbeat for " + silenceMsMax + " ms"
                : "";
    }

    /** Returns how the client withholds the rest of a large frame, or an empty string. */
    String stall() {
        if (trickledSeconds > STALL_SECONDS) {
            return "it has trickled a frame for " + STALL_SECONDS + " s while others waited for it";
        }
        return intake.isInLargeFrame() && silentSeconds > STALL_SECONDS
                ? "it has not continued a large frame for " + STALL_SECONDS + " s"
                : "";
    }

    /** Returns the memory of frames and deliveries. Sends keep theirs until they are stored. */
    void onClosed() {
        buffer.release();
        intake.endReading();
        outflow.close();
    }

    @Override
    public boolean mayDecode(long frameBytes) {
        return channel.isOpen() && intake.mayDecode(frameBytes);
    }

    @Override
    public void addPartialBytes(long delta) {
        buffer.addPluginBytes(delta);
    }

    @Override
    public void pauseUntil(CompletionStage<?> stage) {
        intake.pauseUntil(stage);
    }

    @Override
    public void expectHeartbeats(long silenceMs) {
        silenceMsMax = silenceMs;
    }

    @Override
    public long silenceMs() {
        // The first tick may directly follow a read.
        return Math.max(0, silentSeconds - 1) * 1_000L;
    }

    @Override
    public void limitSendBuffer() {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, SMALL_SEND_BUFFER_BYTES);
        }
    }
}
