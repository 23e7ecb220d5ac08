package io.waystation.amqp.message;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.amqp.codec.Descriptor;
import io.waystation.amqp.codec.Value;
import io.waystation.amqp.codec.ValueWriter;
import io.waystation.spi.protocol.queue.QueueBody;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts bodies. Each is stored once, in the nearest form of JMS that loses nothing. Stateless.
 */
final class Bodies {
    /** A larger map or list stays encoded, because its values would need many times its memory. */
    private static final int VALUES_MAX = 262_144;

    private static final Pattern TEXTUAL =
            Pattern.compile(
                    "(?i)(text/[^;]*|application/([^;]*\\+)?(json|xml))\\s*(;\\s*charset=\"?(utf-8|us-ascii)\"?)?");

    private Bodies() {}

    record Stored(Original.Form form, QueueBody body) {}

    /**
     * Converts the body of a message.
     *
     * @param jmsType the type that a JMS client has annotated, or -1
     */
    static Stored read(Sections sections, String contentType, long jmsType) {
        Value section = sections.singleBody();
        if (!sections.hasBody()) {
            return new Stored(Original.Form.ABSENT, empty(jmsType));
        } else if (section != null) {
            Value content = section.described();
            if (section.descriptor() == Descriptor.VALUE && content.isNull()) {
                return new Stored(Original.Form.NULL, empty(jmsType));
            } else if (section.descriptor() == Descriptor.DATA && !content.isNull()) {
                return new Stored(Original.Form.DATA, data(content.binary(), contentType, jmsType));
            }
            QueueBody body = value(content);
            if (body != null) {
                return new Stored(
                        section.descriptor() == Descriptor.VALUE
                                ? Original.Form.VALUE
                                : Original.Form.SEQUENCE,
                        body);
            }
        }
        return new Stored(Original.Form.ENCODED, new QueueBody.Bytes(sections.encodedBody()));
    }

    /** Returns the form for a message of another protocol. */
    static Original.Form formOf(QueueBody body) {
        return switch (body) {
            case QueueBody.Bytes _ -> Original.Form.DATA;
            case QueueBody.Serialized object ->
                    object.bytes() == null ? Original.Form.ABSENT : Original.Form.DATA;
            default -> Original.Form.VALUE;
        };
    }

    static byte jmsTypeOf(QueueBody body) {
        return switch (body) {
            case QueueBody.None _ -> Names.PLAIN;
            case QueueBody.Text _ -> Names.TEXT;
            case QueueBody.Bytes _ -> Names.BYTES;
            case QueueBody.Entries _ -> Names.MAP;
            case QueueBody.Values _ -> Names.STREAM;
            case QueueBody.Serialized _ -> Names.OBJECT;
        };
    }

    /** Estimates the bytes of a body, to size a buffer. */
    static int sizeOf(QueueBody body) {
        return switch (body) {
            case QueueBody.Text(String text) when text != null -> text.length();
            case QueueBody.Bytes(byte[] bytes) -> bytes.length;
            default -> 0;
        };
    }

    static void write(QueueBody body, Original.Form form, ValueWriter out) {
        if (form == Original.Form.ENCODED && body instanceof QueueBody.Bytes(byte[] sections)) {
            out.append(sections);
        } else if (form != Original.Form.ABSENT) {
            out.describe(
                    switch (form) {
                        case DATA -> Descriptor.DATA;
                        case SEQUENCE -> Descriptor.SEQUENCE;
                        default -> Descriptor.VALUE;
                    });
            writeContent(form == Original.Form.NULL ? new QueueBody.None() : body, form, out);
        }
    }

    private static void writeContent(QueueBody body, Original.Form form, ValueWriter out) {
        switch (body) {
            case QueueBody.None _ -> out.write(null);
            case QueueBody.Text text -> {
                String content = text.text();
                out.write(
                        form == Original.Form.DATA && content != null
                                ? content.getBytes(StandardCharsets.UTF_8)
                                : content);
            }
            case QueueBody.Bytes bytes -> out.write(bytes.bytes());
            case QueueBody.Serialized object -> out.write(object.bytes());
            case QueueBody.Values list -> out.list(() -> list.values().forEach(out::write));
            case QueueBody.Entries map ->
                    out.map(() ->
                            map.entries()
                                    .forEach((key, value) -> {
                                        out.write(key);
                                        out.write(value);
                                    }));
        }
    }

    private static QueueBody empty(long jmsType) {
        if (jmsType == Names.TEXT) {
            return new QueueBody.Text(null);
        } else if (jmsType == Names.BYTES) {
            return new QueueBody.Bytes(new byte[0]);
        }
        return new QueueBody.None();
    }

    private static QueueBody data(byte[] bytes, String contentType, long jmsType) {
        if (contentType.equals(Names.SERIALIZED)) {
            return new QueueBody.Serialized(bytes);
        }
        boolean isText =
                jmsType != Names.BYTES
                        && TEXTUAL.matcher(contentType).matches()
                        && ByteBufUtil.isText(
                                Unpooled.wrappedBuffer(bytes), StandardCharsets.UTF_8);
        return isText
                ? new QueueBody.Text(new String(bytes, StandardCharsets.UTF_8))
                : new QueueBody.Bytes(bytes);
    }

    private static @Nullable QueueBody value(Value content) {
        return switch (content.type()) {
            case STRING -> new QueueBody.Text(content.text());
            case BINARY -> new QueueBody.Bytes(content.binary());
            case LIST, MAP -> content.count() > VALUES_MAX ? null : collection(content);
            default -> null;
        };
    }

    private static @Nullable QueueBody collection(Value content) {
        Value[] elements = content.fields(content.count());
        if (!Stream.of(elements).allMatch(Value::isSimple)) {
            return null;
        } else if (content.type() == Value.Type.LIST) {
            List<@Nullable Object> values = new ArrayList<>(elements.length);
            Stream.of(elements).forEach(element -> values.add(element.toSimple()));
            return new QueueBody.Values(values);
        }
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        for (int i = 0; i < elements.length; i += 2) {
            if (elements[i].toSimple() instanceof String key) {
                entries.put(key, elements[i + 1].toSimple());
            }
        }
        return 2 * entries.size() == elements.length ? new QueueBody.Entries(entries) : null;
    }
}
