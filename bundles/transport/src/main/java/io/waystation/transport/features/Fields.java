package io.waystation.transport.features;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.FeatureLevel;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.function.Function;

/**
 * Typed access to text in properties format. Unknown keys are ignored, so later releases can add
 * some. Invalid input causes a {@link WaystationException} ({@code ERROR}).
 */
final class Fields {

    private final Properties values = new Properties();

    Fields(String text) {
        try {
            values.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new WaystationException(Category.ERROR, "not in properties format", e);
        }
    }

    <T> T get(String key, Function<String, T> parser) {
        String value = values.getProperty(key);
        if (value == null) {
            throw new WaystationException(Category.ERROR, key + " is missing");
        }
        try {
            return parser.apply(value.strip());
        } catch (IllegalArgumentException | WaystationException e) {
            throw new WaystationException(Category.ERROR, key + " is invalid", e);
        }
    }

    /** Returns a field's text, or an empty string if it is missing. */
    String optional(String key) {
        return values.getProperty(key, "").strip();
    }

    FeatureLevel level(String key) {
        return get(key, value -> new FeatureLevel(Integer.parseInt(value)));
    }
}
