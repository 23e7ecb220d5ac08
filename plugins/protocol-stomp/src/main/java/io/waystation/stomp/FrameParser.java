package io.waystation.stomp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;

/** Parses a client's frames as their bytes arrive. It examines each byte once. */
final class FrameParser {
    private static final int HEAD_BYTES_MAX = 256 << 10;
    private static final int BYTES_MAX_BEFORE_LOGIN = 8 << 10;
    private static final int HEADERS_MAX = 1_000;
    private static final Set<String> COMMANDS =
            Set.of(
                    "CONNECT",
                    "STOMP",
                    "SEND",
                    "SUBSCRIBE",
                    "UNSUBSCRIBE",
                    "ACK",
                    "NACK",
                    "BEGIN",
                    "COMMIT",
                    "ABORT",
                    "DISCONNECT");
    private static final int COMMAND_BYTES_MAX = "UNSUBSCRIBE\r".length();

    /** Null before the login. */
    private @Nullable Version version;

    private @Nullable Frame frame;
    private int headBytes;
    private int headerCount;
    private boolean isInBody;
    private int bodyBytes;
    private int searchedBytes;

    void noteLogin(Version negotiated) {
        version = negotiated;
    }

    /** Returns the bytes of the headers that have been consumed for an incomplete frame. */
    int heldBytes() {
        return headBytes;
    }

    /**
     * Returns the next frame, or null until it is complete. Throws a {@link ProtocolException} for
     * bad input.
     *
     * @param mayDecode whether there is memory for a frame of a size; if not, the frame waits
     */
    @Nullable Frame next(ByteBuf in, LongPredicate mayDecode) {
        while (!isInBody) {
            String line = line(in);
            if (line == null) {
                return null;
            }
            addLine(line);
        }
        Frame parsed = Objects.requireNonNull(frame);
        int length = bodyBytes >= 0 ? bodyBytes : find(in, (byte) 0);
        if ((length < 0 ? in.readableBytes() : length) > bodyBytesMax()) {
            throw Frame.invalid("The body exceeds " + bodyBytesMax() + " bytes");
        } else if (length < 0
                || in.readableBytes() <= length
                || !mayDecode.test(headBytes + length)) {
            return null;
        }
        parsed.body = new byte[length];
        if (in.readBytes(parsed.body).readByte() != 0) {
            throw Frame.invalid("The body is longer than its content-length");
        }
        frame = null;
        isInBody = false;
        headBytes = 0;
        headerCount = 0;
        return parsed;
    }

    private @Nullable String line(ByteBuf in) {
        int length = find(in, (byte) '\n');
        int seen = length < 0 ? in.readableBytes() : length;
        if (frame == null && seen > COMMAND_BYTES_MAX) {
            throw unknownCommand(
                    in.toString(in.readerIndex(), COMMAND_BYTES_MAX, StandardCharsets.ISO_8859_1));
        } else if (headBytes + seen > headBytesMax()) {
            throw Frame.invalid("The headers exceed " + headBytesMax() + " bytes");
        } else if (length < 0) {
            return null;
        } else if (!ByteBufUtil.isText(in, in.readerIndex(), length, StandardCharsets.UTF_8)
                || in.bytesBefore(length, (byte) 0) >= 0) {
            throw Frame.invalid(
                    "A header is not text in UTF-8, or no empty line follows the headers");
        }
        String line = in.toString(in.readerIndex(), length, StandardCharsets.UTF_8);
        in.skipBytes(length + 1);
        headBytes += frame == null ? 0 : length + 1;
        return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
    }

    private void addLine(String line) {
        if (frame != null && line.isEmpty()) {
            isInBody = true;
            // Some clients copy all headers of a message into its ACK.
            bodyBytes =
                    frame.command.equals("SEND")
                            ? (int) frame.number(Frame.CONTENT_LENGTH, -1, bodyBytesMax())
                            : -1;
        } else if (frame != null) {
            addHeader(frame, line);
        } else if (COMMANDS.contains(line)) {
            frame = new Frame(line);
        } else if (!line.isEmpty()) {
            throw unknownCommand(line);
        }
    }

    private void addHeader(Frame parsed, String line) {
        int colon = line.indexOf(':');
        if (colon < 1) {
            throw Frame.invalid("A header lacks its name or colon");
        } else if (++headerCount > HEADERS_MAX) {
            throw Frame.invalid("A frame has more than " + HEADERS_MAX + " headers");
        }
        String name = line.substring(0, colon);
        String value = line.substring(colon + 1);
        if (version == null || version == Version.V1_0) {
            // Clients of 1.0 often write a space after the colon.
            parsed.with(name, name.equals("passcode") ? value : value.strip());
        } else {
            parsed.with(version.unescape(name), version.unescape(value));
        }
    }

    /** Returns the number of bytes before a delimiter, or -1. */
    private int find(ByteBuf in, byte delimiter) {
        int index = in.indexOf(in.readerIndex() + searchedBytes, in.writerIndex(), delimiter);
        searchedBytes = index < 0 ? in.readableBytes() : 0;
        return index < 0 ? -1 : index - in.readerIndex();
    }

    private int headBytesMax() {
        return version == null ? BYTES_MAX_BEFORE_LOGIN : HEAD_BYTES_MAX;
    }

    private int bodyBytesMax() {
        return version == null ? BYTES_MAX_BEFORE_LOGIN : QueueMessage.BODY_BYTES_MAX;
    }

    private static ProtocolException unknownCommand(String start) {
        return start.contains("MQTT")
                ? Frame.unsupported("MQTT")
                : Frame.invalid("The frame does not begin with a command of STOMP");
    }
}
