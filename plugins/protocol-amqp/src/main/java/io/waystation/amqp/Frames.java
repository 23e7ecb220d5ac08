package io.waystation.amqp;

import io.netty.buffer.ByteBuf;
import io.waystation.amqp.codec.Value;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.FrameReader;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Splits a client's bytes into frames, and checks each before the library sees it. Frames wait
 * while the broker answers one that opens or closes something, so the others never find a half-open
 * link.
 */
final class Frames {
    /** The library's default. */
    static final int BYTES_MAX = 65_535;

    static final int HEADER_BYTES = 8;

    private static final int PERFORMATIVE_BYTES_MAX = 16 << 10;
    private static final int AMQP = 0x414d5150;

    final FrameReader reader;

    private final Listener listener;
    private @Nullable Message complete;
    private int frameBytes;
    private boolean hasHeader;
    private boolean isStopped;

    /** A message whose last frame has arrived. */
    private record Message(int bytes, Runnable handler) {}

    interface Listener {
        /** Receives the first eight bytes, whatever they are. */
        void onHeader(byte[] header);

        /** Receives a well-formed frame. A heartbeat or SASL's next header has a null value. */
        void onFrame(byte[] frame, Value performative);

        void onFailure(ErrorCondition error);
    }

    Frames(ClientConnection connection, Listener listener) {
        this.listener = listener;
        reader = connection.readFrames(ByteBuf.class, this::split);
    }

    /** Returns the size of the frame that is being handled. */
    int frameBytes() {
        return frameBytes;
    }

    /** Handles a message of several frames before the next frame, once there is memory for it. */
    void whenRoom(int bytes, Runnable handler) {
        complete = new Message(bytes, handler);
    }

    /** Discards all further bytes. */
    void stop() {
        isStopped = true;
    }

    private void split(ByteBuf buffered) {
        try {
            while (!isStopped && (complete == null ? handleNext(buffered) : handle(complete))) {}
        } catch (ProtocolException e) {
            listener.onFailure(new ErrorCondition(ConnectionError.FRAMING_ERROR, e.getMessage()));
        }
        if (isStopped) {
            buffered.skipBytes(buffered.readableBytes());
        }
    }

    private boolean handle(Message message) {
        if (!reader.mayDecode(message.bytes)) {
            return false;
        }
        complete = null;
        message.handler.run();
        return true;
    }

    private boolean handleNext(ByteBuf buffered) {
        int length = nextLength(buffered);
        if (length == 0 || !reader.mayDecode(length)) {
            return false;
        }
        byte[] frame = new byte[length];
        buffered.readBytes(frame);
        handle(frame);
        return true;
    }

    /** Returns the length of the next frame, or 0 if it is incomplete. */
    private int nextLength(ByteBuf buffered) {
        if (buffered.readableBytes() < HEADER_BYTES) {
            return 0;
        }
        int length = buffered.getInt(buffered.readerIndex());
        if (!hasHeader || length == AMQP) {
            return HEADER_BYTES;
        } else if (length < HEADER_BYTES || length > BYTES_MAX) {
            throw new ProtocolException(
                    Reason.INVALID,
                    "A frame of "
                            + Integer.toUnsignedString(length)
                            + " bytes is outside the limit of "
                            + BYTES_MAX);
        }
        return buffered.readableBytes() < length ? 0 : length;
    }

    private void handle(byte[] frame) {
        frameBytes = frame.length;
        if (!hasHeader) {
            hasHeader = true;
            listener.onHeader(frame);
            return;
        }
        Value performative = Value.NULL;
        if (ByteBuffer.wrap(frame).getInt() != AMQP) {
            int offset = 4 * Byte.toUnsignedInt(frame[4]);
            if (offset < HEADER_BYTES || offset > frame.length) {
                throw new ProtocolException(Reason.INVALID, "The data offset is outside its frame");
            } else if (offset < frame.length) {
                performative = Value.at(frame, offset, frame.length);
            }
        }
        if (performative.length() > PERFORMATIVE_BYTES_MAX) {
            throw new ProtocolException(
                    Reason.INVALID, "A performative exceeds " + PERFORMATIVE_BYTES_MAX + " bytes");
        }
        listener.onFrame(frame, performative);
    }
}
