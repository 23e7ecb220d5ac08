package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.waystation.gateway.memory.Intake;
import io.waystation.gateway.memory.Outflow;
import io.waystation.gateway.memory.Wakeup;
import io.waystation.spi.protocol.FrameReader;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads the socket of a client whose plugin leaves that to the node, as fast as its {@link Intake}
 * allows. Confined to the connection's thread.
 *
 * <p>ActiveMQ's client closes its socket 15 s after its last write. The node's next heartbeat then
 * makes the client's kernel discard what it has not transmitted. The node therefore reads the size
 * of a send buffer in each round even from a paused client, and keeps that in a {@link Spool}.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class PacedReader implements FrameReader {
    /** The kernel doubles it. Less would stall on loopback, whose segments have 64 KiB. */
    private static final int SMALL_SEND_BUFFER_BYTES = 64 << 10;

    /** How long a client may keep the memory of a large frame without advancing it. */
    private static final int STALL_SECONDS = 60;

    private static final int ROUND_SECONDS = 6;

    /** Linux's largest send buffer has 4 MiB by default. */
    private static final long ROUND_BYTES = 5 << 20;

    private static final int SPOOL_READS_PER_TURN = 16;

    final Intake intake;
    final Outflow outflow;

    private final Channel channel;
    private final FrameBuffer buffer;
    private final Spool spool;
    private final Wakeup catchUp;
    private long silenceMsMax = Long.MAX_VALUE;

    /** The ticks since the last read, and those of them at which the client was not paused. */
    private int unreadSeconds;

    private int silentSeconds;
    private int trickledSeconds;
    private int roundSeconds;

    /** What the round has read, without what has made up for the last one. */
    private long roundBytes;

    private boolean wasHeldInRound;

    /** How much is read now even if the client is paused. */
    private long dueBytes;

    private boolean hasStreamEnded;
    private boolean settlesOnWrite;

    PacedReader(Channel channel, PortSetup setup, Consumer<ByteBuf> decoder) {
        this.channel = channel;
        buffer = new FrameBuffer(channel.alloc(), decoder);
        spool = new Spool(setup.spoolSpace());
        catchUp = new Wakeup(channel, this::catchUp);
        outflow = new Outflow(setup.memory(), channel);
        intake =
                new Intake(
                        setup.memory(), channel, outflow::isBackedUp, this::follow, this::decode);
        // What a client has sent before it left is handled, also after a write has failed.
        channel.config().setAutoClose(false);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        TcpPeer.probe(channel);
    }

    /** Returns whether bytes that the client has sent may wait for their turn. */
    boolean isBehind() {
        return intake.isPaused() || !spool.isEmpty();
    }

    /** Returns whether the socket may hold messages that count as delivered. */
    boolean settlesOnWrite() {
        return settlesOnWrite;
    }

    boolean isReading() {
        return !hasStreamEnded && (dueBytes > 0 || !isBehind());
    }

    void onRead(ByteBuf bytes) {
        unreadSeconds = 0;
        silentSeconds = 0;
        // The rest of the read that has paused the client stays in memory.
        boolean spools = !spool.isEmpty() || (intake.isPaused() && dueBytes > 0);
        roundBytes += dueBytes > 0 ? 0 : bytes.readableBytes();
        dueBytes -= bytes.readableBytes();
        if (!spools) {
            buffer.append(bytes);
            decode();
            return;
        }
        try {
            spool.append(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("its bytes cannot be kept on the disk", e);
        } finally {
            bytes.release();
        }
        follow();
    }

    /** Closes the socket once the plugin has had all complete frames. */
    void onStreamEnded() {
        hasStreamEnded = true;
        follow();
    }

    /** Follows a change of the intake or the spool. */
    private void follow() {
        wasHeldInRound |= isBehind();
        if (!channel.isOpen()) {
            return;
        }
        channel.config().setAutoRead(isReading());
        if (hasStreamEnded || (!intake.isPaused() && !spool.isEmpty())) {
            catchUp.run();
        }
    }

    private void catchUp() {
        try {
            for (int i = 0;
                    i < SPOOL_READS_PER_TURN && !intake.isPaused() && !spool.isEmpty();
                    i++) {
                ByteBuf bytes = channel.alloc().ioBuffer(intake.readBytesMax());
                spool.moveTo(bytes);
                buffer.append(bytes);
                decode();
            }
        } catch (IOException e) {
            channel.pipeline().fireExceptionCaught(new UncheckedIOException(e));
        }
        if (hasStreamEnded && !hasUnhandledFrames() && channel.isOpen()) {
            channel.pipeline().firstContext().close();
        } else if (!intake.isPaused()) {
            follow();
        }
    }

    /** Returns whether frames have been read that the plugin has not been allowed to decode. */
    boolean hasUnhandledFrames() {
        return !spool.isEmpty() || intake.isFrameWaiting();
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
        if (hasStreamEnded && !hasUnhandledFrames()) {
            catchUp.run();
        }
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
        silentSeconds = isBehind() || hasStreamEnded ? 0 : silentSeconds + 1;
        trickledSeconds = intake.tick();
        outflow.tick();
        if (++roundSeconds == ROUND_SECONDS) {
            endRound();
        }
    }

    private void endRound() {
        long missingBytes = wasHeldInRound ? ROUND_BYTES - roundBytes : 0;
        dueBytes = missingBytes > 0 ? Math.min(missingBytes, spool.room()) : 0;
        roundSeconds = 0;
        roundBytes = 0;
        wasHeldInRound = false;
        follow();
    }

    /** Returns what TCP knows of a client from which nothing has been read lately. */
    TcpPeer.State peer() {
        boolean isDue = isBehind() || unreadSeconds * 1_000L >= TcpPeer.SILENCE_MS / 2;
        return isDue && !hasStreamEnded ? TcpPeer.stateOf(channel) : TcpPeer.State.CONNECTED;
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
        try {
            spool.clear();
        } catch (IOException e) {
            // The descriptor is released nevertheless, and the file with it.
        }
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
        settlesOnWrite = true;
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, SMALL_SEND_BUFFER_BYTES);
        }
    }
}
