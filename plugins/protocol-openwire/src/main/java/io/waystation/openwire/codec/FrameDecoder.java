package io.waystation.openwire.codec;

import io.netty.buffer.ByteBuf;

import org.apache.activemq.command.Command;
import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.util.function.LongPredicate;

/** Finds the commands in a client's bytes. */
public final class FrameDecoder {
    private static final int BYTES_MAX_BEFORE_LOGIN = 64 << 10;

    private final Codec codec;
    private boolean hasLoggedIn;

    /** A command, and the number of bytes that it has in the buffer. */
    public record Frame(Command command, int bytes) {}

    public FrameDecoder(Codec codec) {
        this.codec = codec;
    }

    /** Accepts all commands, and large frames, from now on. */
    public void noteLogin() {
        hasLoggedIn = true;
    }

    /**
     * Decodes the next frame without consuming it.
     *
     * @param mayDecode whether there is memory for a frame of a size
     * @return null if the frame is incomplete, or must wait
     * @throws IOException for input that ends the connection
     */
    public @Nullable Frame peek(ByteBuf in, LongPredicate mayDecode) throws IOException {
        if (in.readableBytes() < Integer.BYTES) {
            return null;
        }
        int length = in.getInt(in.readerIndex());
        int lengthMax = hasLoggedIn ? Codec.FRAME_BYTES_MAX : BYTES_MAX_BEFORE_LOGIN;
        if (length < 1 || length > lengthMax) {
            throw new IOException(
                    "a frame of "
                            + Integer.toUnsignedString(length)
                            + " bytes is outside the limit of "
                            + lengthMax
                            + "; is the client's protocol OpenWire?");
        }
        int bytes = Integer.BYTES + length;
        if (in.readableBytes() < bytes || !mayDecode.test(bytes)) {
            return null;
        }
        try {
            return new Frame(codec.decode(in.slice(in.readerIndex(), bytes), hasLoggedIn), bytes);
        } catch (EOFException e) {
            throw new IOException("a frame is truncated", e);
        }
    }
}
