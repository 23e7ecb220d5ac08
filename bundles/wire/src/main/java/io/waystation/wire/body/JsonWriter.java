package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/** Writes a JSON body, field by field. Fields without a value are left out. */
final class JsonWriter {

    private static final String HEX = "0123456789abcdef";

    private final StringBuilder out = new StringBuilder(256);
    private boolean first = true;

    /** Encodes an object whose fields the callback writes. */
    static byte[] object(Consumer<JsonWriter> fields) {
        JsonWriter writer = new JsonWriter();
        writer.inObject(fields);
        return writer.out.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Writes a JSON object without a preceding field name, for use as a value or as a map key. */
    void inObject(Consumer<JsonWriter> fields) {
        out.append('{');
        first = true;
        fields.accept(this);
        out.append('}');
        first = false;
    }

    private void separate() {
        if (!first) {
            out.append(',');
        }
        first = false;
    }

    private JsonWriter name(String name) {
        separate();
        quoted(name);
        out.append(':');
        return this;
    }

    JsonWriter field(String name, @Nullable String value) {
        if (value != null) {
            name(name).quoted(value);
        }
        return this;
    }

    JsonWriter field(String name, long value) {
        name(name).out.append(value);
        return this;
    }

    JsonWriter field(String name, double value) {
        name(name).out.append(Double.isFinite(value) ? value : 0);
        return this;
    }

    JsonWriter field(String name, boolean value) {
        name(name).out.append(value);
        return this;
    }

    JsonWriter object(String name, Consumer<JsonWriter> fields) {
        name(name).inObject(fields);
        return this;
    }

    <T> JsonWriter objects(String name, Collection<T> values, ObjectWriter<T> writer) {
        name(name).out.append('[');
        first = true;
        for (T value : values) {
            separate();
            inObject(out -> writer.write(value, out));
        }
        out.append(']');
        first = false;
        return this;
    }

    JsonWriter texts(String name, Collection<String> values) {
        name(name).out.append('[');
        first = true;
        for (String value : values) {
            separate();
            quoted(value);
        }
        out.append(']');
        first = false;
        return this;
    }

    JsonWriter ints(String name, Collection<? extends Number> values) {
        name(name).out.append('[');
        first = true;
        for (Number value : values) {
            separate();
            out.append(value.longValue());
        }
        out.append(']');
        first = false;
        return this;
    }

    <T> JsonWriter map(String name, Map<String, T> values, ObjectWriter<T> writer) {
        return object(
                name,
                in ->
                        values.forEach(
                                (key, value) -> in.object(key, out -> writer.write(value, out))));
    }

    JsonWriter textMap(String name, Map<String, String> values) {
        return object(name, in -> values.forEach(in::field));
    }

    /**
     * Writes a map whose keys are objects. This is not standard JSON, but RocketMQ 4.9.8 and 5.5.0
     * expect it.
     */
    <T> JsonWriter queueMap(String name, Map<MessageQueue, T> values, ValueWriter<T> writer) {
        return object(
                name,
                in ->
                        values.forEach((queue, value) -> {
                            in.separate();
                            in.inObject(queue::write);
                            in.out.append(':');
                            writer.write(value, in);
                            in.first = false;
                        }));
    }

    /** Writes a field whose name is a number without quotes, which is not standard JSON. */
    void numberedField(long name, String value) {
        separate();
        out.append(name).append(':');
        quoted(value);
    }

    /** Writes a number as the value of a map entry. */
    void number(long value) {
        out.append(value);
    }

    private void quoted(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ') {
                out.append("\\u00").append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 0xf));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /** Writes the fields of an object. */
    interface ObjectWriter<T> {
        void write(T value, JsonWriter out);
    }

    /**
     * Writes one complete value by calling {@link JsonWriter#number} or {@link
     * JsonWriter#inObject}.
     */
    interface ValueWriter<T> {
        void write(T value, JsonWriter out);
    }
}
