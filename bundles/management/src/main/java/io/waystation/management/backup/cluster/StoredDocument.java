package io.waystation.management.backup.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A JSON document in the shared key-value store. Values are short, so the text is split among the
 * keys {@code PREFIX0}, {@code PREFIX1} and so on. Immutable.
 */
record StoredDocument<T>(String prefix, Class<T> type) {
    /** Writes only ASCII, so that splitting the text never separates a surrogate pair. */
    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    boolean isIn(KeyValues shared) {
        return shared.values().containsKey(prefix + 0);
    }

    Optional<T> read(KeyValues shared) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; shared.values().containsKey(prefix + i); i++) {
            text.append(shared.values().get(prefix + i));
        }
        try {
            return text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(JSON.readValue(text.toString(), type));
        } catch (JsonProcessingException e) {
            // Omit the cause, which quotes the text and with it the secrets.
            throw new ManagementException(
                    Reason.FAILED, "The stored entries " + prefix + "* cannot be read");
        }
    }

    /** Returns the changes that store a document. They are never empty, even if it is unchanged. */
    Map<String, String> changes(KeyValues shared, T document) {
        Map<String, String> changes = removal(shared);
        String text;
        try {
            text = JSON.writeValueAsString(document);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
        for (int i = 0; i * KeyValues.VALUE_CHARS_MAX < text.length(); i++) {
            int start = i * KeyValues.VALUE_CHARS_MAX;
            String part =
                    text.substring(
                            start, Math.min(text.length(), start + KeyValues.VALUE_CHARS_MAX));
            if (i > 0 && part.equals(shared.values().get(prefix + i))) {
                changes.remove(prefix + i);
            } else {
                changes.put(prefix + i, part);
            }
        }
        return changes;
    }

    /** Returns the changes that remove the document. */
    Map<String, String> removal(KeyValues shared) {
        Map<String, String> changes = new TreeMap<>();
        shared.values().keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> changes.put(key, ""));
        return changes;
    }
}
