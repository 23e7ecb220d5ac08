package io.waystation.management.core.state;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException.Reason;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A JSON document in the shared key-value store. Immutable. */
public record StoredDocument<T>(DocumentType type, Class<T> content) {

    public boolean isIn(KeyValues shared) {
        return shared.values().containsKey(type.key());
    }

    public Optional<T> read(KeyValues shared) {
        return read(shared, type.key());
    }

    /** Reads one of the documents of a type that has many. */
    public Optional<T> read(KeyValues shared, String key) {
        String text = shared.values().getOrDefault(key, "");
        try {
            return text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(JsonMappers.LENIENT.readValue(text, content));
        } catch (JsonProcessingException e) {
            // Omit the cause, which quotes the text and with it the secrets.
            throw Reason.FAILED.because(
                    "DOCUMENT_UNREADABLE", "The stored document {0} cannot be read", key);
        }
    }

    /** Returns the changes that store a document. They are never empty, even if it is unchanged. */
    public Map<String, String> changes(T document) {
        try {
            String text = write(JsonMappers.LENIENT, document);
            // Capacities allow for the wording of messages; their codes must not make a write fail.
            return put(
                    text.length() <= type.charsMax() ? text : write(JsonMappers.STRICT, document));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes only ASCII, which the capacity of a single document assumes. */
    private String write(ObjectMapper mapper, T document) throws JsonProcessingException {
        return mapper.writer()
                .with(JsonWriteFeature.ESCAPE_NON_ASCII.mappedFeature())
                .writeValueAsString(document);
    }

    /** Returns the changes that remove the document. */
    public Map<String, String> removal() {
        return put("");
    }

    private Map<String, String> put(String text) {
        return new TreeMap<>(Map.of(type.key(), text));
    }
}
