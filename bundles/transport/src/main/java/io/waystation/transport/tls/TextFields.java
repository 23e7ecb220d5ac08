package io.waystation.transport.tls;

import io.waystation.spi.Check;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Named multi-line values in the properties format. Readers ignore unknown names. */
final class TextFields {
    private final Properties values = new Properties();

    static TextFields decode(String text) {
        TextFields fields = new TextFields();
        try {
            fields.values.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return fields;
    }

    TextFields put(String name, Object value) {
        values.setProperty(name, value.toString());
        return this;
    }

    String text(String name) {
        Check.input(values.containsKey(name), "'%s' is missing", name);
        return values.getProperty(name, "");
    }

    /** Returns an optional value. */
    String text(String name, String absent) {
        return values.getProperty(name, absent);
    }

    long number(String name) {
        return Long.parseLong(text(name));
    }

    String encode() {
        StringWriter text = new StringWriter();
        try {
            values.store(text, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // Strip the date comment that Properties writes, so that equal values produce equal text.
        return text.toString().replaceFirst("^#.*\\R", "");
    }
}
