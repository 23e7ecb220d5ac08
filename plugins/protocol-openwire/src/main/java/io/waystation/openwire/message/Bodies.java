package io.waystation.openwire.message;

import io.waystation.openwire.codec.Primitives;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQStreamMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.DataByteArrayOutputStream;
import org.apache.activemq.util.MarshallingSupport;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.InflaterInputStream;

/** Converts bodies. They are stored uncompressed. Stateless. */
final class Bodies {
    private static final String PROTOCOL = "openwire";

    /** Marks a text that is not in the modified UTF-8 of Java, as the C++ client sends it. */
    private static final QueueMessage.Original RAW_TEXT =
            new QueueMessage.Original(PROTOCOL, new byte[] {CommandTypes.ACTIVEMQ_TEXT_MESSAGE, 0});

    /** A compressed body, and the most that is read from it. */
    private record Deflated(ByteBuffer content, boolean hasLength, int bytesMax) {
        /** A bytes message begins with its length, and the client compresses unused bytes too. */
        static Deflated of(Message message) {
            ByteBuffer in = Primitives.bufferOf(message.getContent());
            boolean hasLength =
                    message.getDataStructureType() == CommandTypes.ACTIVEMQ_BYTES_MESSAGE;
            int limit = QueueMessage.BODY_BYTES_MAX + 1;
            return new Deflated(
                    in, hasLength, hasLength ? Math.clamp(in.getInt(), 0, limit) : limit);
        }

        InputStream open() {
            return new InflaterInputStream(
                    new ByteArrayInputStream(
                            content.array(),
                            content.arrayOffset() + content.position(),
                            content.remaining()));
        }
    }

    private Bodies() {}

    /** Measures a compressed body without keeping it. A malformed one counts as the largest. */
    static long inflatedBytes(Message message) {
        try {
            Deflated deflated = Deflated.of(message);
            try (InputStream inflater = deflated.open()) {
                return deflated.hasLength ? deflated.bytesMax : inflater.skip(deflated.bytesMax);
            }
        } catch (IOException | BufferUnderflowException e) {
            return QueueMessage.BODY_BYTES_MAX;
        }
    }

    /** Begins the SPI's message. A body with nested values stays encoded, as bytes. */
    static Function<QueueAddress, QueueMessage.Builder> decode(Message message) throws IOException {
        byte type = message.getDataStructureType();
        byte[] content = contentOf(message);
        QueueBody raw =
                type == CommandTypes.ACTIVEMQ_TEXT_MESSAGE && content != null
                        ? rawText(content)
                        : null;
        if (raw != null) {
            return target -> QueueMessage.to(target, raw).original(RAW_TEXT);
        }
        try {
            QueueBody body = bodyOf(type, content);
            return target -> QueueMessage.to(target, body);
        } catch (Primitives.NestedValueException e) {
            QueueBody body = new QueueBody.Bytes(Objects.requireNonNull(content));
            return target ->
                    QueueMessage.to(target, body)
                            .original(new QueueMessage.Original(PROTOCOL, new byte[] {type}));
        }
    }

    /** Returns the body of a text that Java would write with other bytes, or else null. */
    private static @Nullable QueueBody rawText(byte[] content) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(content);
        int length = in.getInt();
        if (length != in.remaining() || isModifiedUtf8(content)) {
            return null;
        }
        byte[] bytes = Arrays.copyOfRange(content, Integer.BYTES, content.length);
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
                ? new QueueBody.Text(text)
                : new QueueBody.Bytes(bytes);
    }

    private static boolean isModifiedUtf8(byte[] content) throws IOException {
        if (IntStream.range(Integer.BYTES, content.length).allMatch(i -> content[i] > 0)) {
            return true;
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(content);
            ByteSequence again = encodeText(Primitives.text(in, in.getInt()));
            return Primitives.bufferOf(again).equals(ByteBuffer.wrap(content));
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return false;
        }
    }

    private static boolean isRawText(QueueMessage message) {
        QueueMessage.Original original = message.original();
        return original != null
                && original.protocol().equals(PROTOCOL)
                && Arrays.equals(original.bytes(), RAW_TEXT.bytes());
    }

    private static Message textOf(byte[] raw) {
        ByteBuffer content = ByteBuffer.allocate(Integer.BYTES + raw.length);
        return with(
                new ActiveMQTextMessage(),
                new ByteSequence(content.putInt(raw.length).put(raw).array()));
    }

    /** Returns OpenWire's message, with only its body. */
    static Message encode(QueueMessage message) throws IOException {
        DataByteArrayOutputStream content = new DataByteArrayOutputStream(0);
        return switch (message.body()) {
            case QueueBody.None _ -> new ActiveMQMessage();
            case QueueBody.Text(String text) when text != null && isRawText(message) ->
                    textOf(text.getBytes(StandardCharsets.UTF_8));
            case QueueBody.Bytes body when isRawText(message) -> textOf(body.bytes());
            case QueueBody.Text body ->
                    with(
                            new ActiveMQTextMessage(),
                            body.text() == null ? null : encodeText(body.text()));
            case QueueBody.Bytes body ->
                    with(messageForBytes(message.original()), new ByteSequence(body.bytes()));
            case QueueBody.Entries body ->
                    with(new ActiveMQMapMessage(), encodeMap(body.entries()));
            case QueueBody.Values body -> {
                DataOutputStream out = new DataOutputStream(content);
                for (Object value : body.values()) {
                    MarshallingSupport.marshalPrimitive(out, value);
                }
                yield with(new ActiveMQStreamMessage(), content.toByteSequence());
            }
            case QueueBody.Serialized body ->
                    with(
                            new ActiveMQObjectMessage(),
                            body.bytes() == null ? null : new ByteSequence(body.bytes()));
        };
    }

    static ByteSequence encodeMap(Map<String, @Nullable Object> map) throws IOException {
        DataByteArrayOutputStream out = new DataByteArrayOutputStream(256);
        MarshallingSupport.marshalPrimitiveMap(map, new DataOutputStream(out));
        return out.toByteSequence();
    }

    private static ByteSequence encodeText(String text) throws IOException {
        DataByteArrayOutputStream out =
                new DataByteArrayOutputStream(Integer.BYTES + text.length());
        MarshallingSupport.writeUTF8(out, text);
        return out.toByteSequence();
    }

    private static Message messageForBytes(QueueMessage.@Nullable Original original) {
        if (original == null
                || !original.protocol().equals(PROTOCOL)
                || original.bytes().length != 1) {
            return new ActiveMQBytesMessage();
        }
        return original.bytes()[0] == CommandTypes.ACTIVEMQ_MAP_MESSAGE
                ? new ActiveMQMapMessage()
                : new ActiveMQStreamMessage();
    }

    private static Message with(Message message, @Nullable ByteSequence content) {
        message.setContent(content);
        return message;
    }

    private static QueueBody bodyOf(byte type, byte @Nullable [] content) {
        ByteBuffer in = ByteBuffer.wrap(content == null ? new byte[0] : content);
        return switch (type) {
            case CommandTypes.ACTIVEMQ_MESSAGE ->
                    content == null ? new QueueBody.None() : new QueueBody.Bytes(content);
            case CommandTypes.ACTIVEMQ_TEXT_MESSAGE -> {
                int length = content == null ? -1 : in.getInt();
                yield new QueueBody.Text(length < 0 ? null : Primitives.text(in, length));
            }
            case CommandTypes.ACTIVEMQ_BYTES_MESSAGE -> new QueueBody.Bytes(in.array());
            case CommandTypes.ACTIVEMQ_MAP_MESSAGE -> new QueueBody.Entries(Primitives.map(in));
            case CommandTypes.ACTIVEMQ_STREAM_MESSAGE ->
                    new QueueBody.Values(Primitives.stream(in));
            case CommandTypes.ACTIVEMQ_OBJECT_MESSAGE -> new QueueBody.Serialized(content);
            default ->
                    throw new ProtocolException(
                            Reason.UNSUPPORTED, "Blob messages are not supported");
        };
    }

    private static byte @Nullable [] contentOf(Message message) throws IOException {
        ByteSequence content = message.getContent();
        if (content == null || !message.isCompressed()) {
            return content == null ? null : content.data;
        }
        Deflated deflated = Deflated.of(message);
        try (InputStream inflater = deflated.open()) {
            byte[] inflated = inflater.readNBytes(deflated.bytesMax);
            if (inflated.length > QueueMessage.BODY_BYTES_MAX) {
                throw new ProtocolException(
                        Reason.LIMIT_EXCEEDED,
                        "The decompressed body exceeds " + QueueMessage.BODY_BYTES_MAX + " bytes");
            }
            if (deflated.hasLength && inflated.length < deflated.bytesMax) {
                throw new BufferUnderflowException();
            }
            return inflated;
        }
    }
}
