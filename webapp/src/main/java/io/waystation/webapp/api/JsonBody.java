package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The JSON object of a request. Immutable.
 *
 * <p>Unambiguous spellings such as {@code "True"} and {@code "8"} are accepted. Any other mismatch
 * throws a {@link ManagementException} (INVALID) that names the field but not the value, which may
 * be a secret. A default applies only to a field that is absent or null.
 */
public final class JsonBody {
    private static final int BYTES_MAX = 4 << 20;
    private static final int NUMBER_CHARS_MAX = 40;
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .build();

    private final JsonNode object;

    private JsonBody(JsonNode object) {
        this.object = object;
    }

    /** Reads at most 4 MiB. An empty body counts as an object without fields. */
    public static JsonBody read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw invalid("The request is larger than 4 MiB");
        }
        try {
            JsonNode root = JSON.readTree(bytes);
            if (!root.isObject() && !root.isMissingNode()) {
                throw invalid("The request must be a JSON object");
            }
            return new JsonBody(root);
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            throw invalid(
                    "The request is not valid JSON in UTF-8, or repeats a field"
                            + (at == null
                                    ? ""
                                    : " (line "
                                            + at.getLineNr()
                                            + ", column "
                                            + at.getColumnNr()
                                            + ")"));
        } catch (NumberFormatException e) {
            throw invalid("The request contains a number that is out of range");
        }
    }

    /** Rejects other fields. For requests in which a misspelt "preview" would apply a change. */
    public void allowOnly(String... fields) {
        List<String> known = List.of(fields);
        for (String field : object.propertyNames()) {
            if (!known.contains(field)) {
                throw invalid("Unknown field \"" + field + "\"; the fields are " + known);
            }
        }
    }

    /** Returns whether the field is present and not null. */
    public boolean has(String field) {
        if (!object.has(field)
                && object.propertyNames().stream().anyMatch(field::equalsIgnoreCase)) {
            throw mustBe(field, "spelt exactly so: field names are case-sensitive");
        }
        return object.hasNonNull(field);
    }

    /** Returns a string, number or boolean as text; empty by default. */
    public String text(String field) {
        return text(field, "");
    }

    public String text(String field, String defaultValue) {
        return has(field) ? scalar(field, "a string") : defaultValue;
    }

    /** Returns a required boolean. */
    public boolean flag(String field) {
        return switch (scalar(field, "true or false").strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> true;
            case "false", "no", "0" -> false;
            default -> throw mustBe(field, "true or false");
        };
    }

    public boolean flag(String field, boolean defaultValue) {
        return has(field) ? flag(field) : defaultValue;
    }

    /** Returns a required whole number. */
    public long longValue(String field) {
        String expected = "a whole number";
        String text = scalar(field, expected).strip();
        // In a string, "1.000" may mean a thousand.
        if (text.length() > NUMBER_CHARS_MAX
                || (object.path(field).isString() && text.contains("."))) {
            throw mustBe(field, expected);
        }
        try {
            return new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw mustBe(field, expected);
        }
    }

    public long longValue(String field, long defaultValue) {
        return has(field) ? longValue(field) : defaultValue;
    }

    public int intValue(String field, int defaultValue) {
        long value = longValue(field, defaultValue);
        if (value != (int) value) {
            throw mustBe(field, "a whole number of at most 32 bits");
        }
        return (int) value;
    }

    /** Returns a nested object; without fields by default. */
    public JsonBody object(String field) {
        if (has(field) && !object.path(field).isObject()) {
            throw mustBe(field, "an object");
        }
        return new JsonBody(object.path(field));
    }

    /** Returns every field as {@linkplain #text(String) text}. */
    public Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        object.propertyNames().forEach(field -> texts.put(field, text(field)));
        return texts;
    }

    private String scalar(String field, String expected) {
        if (!has(field) || !object.path(field).isValueNode()) {
            throw mustBe(field, expected);
        }
        return object.path(field).asString();
    }

    private static ManagementException mustBe(String field, String expected) {
        return invalid("The field \"" + field + "\" must be " + expected);
    }

    private static ManagementException invalid(String message) {
        return new ManagementException(Reason.INVALID, message);
    }
}
