package io.waystation.management.monitoring.jolokia;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.management.monitoring.jolokia.Beans.Bean;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.management.monitoring.metrics.VisibleSample;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** Answers one HTTP request, whose outcomes are all in the body. Not thread-safe. */
public final class Jolokia {
    /** The largest body of a POST request. */
    public static final int BODY_BYTES_MAX = 256 << 10;

    static final int REQUESTS_MAX = 1_000;

    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
                    .build();

    private final VisibleSample sample;
    private final Beans beans;

    /** Writes the value of a response. The values of a pattern are too many to build first. */
    private interface Value {
        void writeTo(JsonGenerator out) throws IOException;
    }

    /**
     * Creates an instance for the destinations that the caller may see.
     *
     * @param memory reserves heap for the request, or throws a {@code ManagementException}
     */
    public Jolokia(VisibleSample sample, LongConsumer memory) {
        this.sample = sample;
        beans = new Beans(sample, memory);
    }

    /** Answers a GET request, given its decoded path below the endpoint. */
    public void get(String path, OutputStream response) throws IOException {
        try (JsonGenerator out = JSON.createGenerator(response)) {
            answer(Query.toBody(path), out);
        }
    }

    /** Answers a POST request, whose body is one request or a list of them. */
    public void post(byte[] body, OutputStream response) throws IOException {
        JsonNode requests = parse(body);
        try (JsonGenerator out = JSON.createGenerator(response)) {
            if (requests.isObject()) {
                answer(requests, out);
            } else if (requests.isArray() && requests.size() <= REQUESTS_MAX) {
                out.writeStartArray();
                for (JsonNode request : requests) {
                    answer(request, out);
                }
                out.writeEndArray();
            } else {
                String expected = "a JSON object, or a list of at most " + REQUESTS_MAX;
                out.writeStartObject();
                writeError(JolokiaException.invalid("The body must be " + expected), out);
                out.writeEndObject();
            }
        }
    }

    private static JsonNode parse(byte[] body) {
        try {
            return JSON.readTree(body);
        } catch (IOException malformed) {
            return MissingNode.getInstance();
        }
    }

    private void answer(JsonNode request, JsonGenerator out) throws IOException {
        out.writeStartObject();
        // Clients match the responses of a bulk request by these fields.
        if (request instanceof ObjectNode fields) {
            out.writeObjectField("request", fields.deepCopy().retain("type", "mbean", "attribute"));
        }
        try {
            Value value = valueOf(Query.of(request));
            out.writeFieldName("value");
            value.writeTo(out);
            out.writeNumberField("timestamp", sample.timeMs() / 1_000);
            out.writeNumberField("status", 200);
        } catch (JolokiaException e) {
            writeError(e, out);
        }
        out.writeEndObject();
    }

    private static void writeError(JolokiaException error, JsonGenerator out) throws IOException {
        out.writeStringField("error_type", error.type);
        out.writeStringField("error", error.getMessage());
        out.writeNumberField("status", error.status);
    }

    private Value valueOf(Query query) {
        requireFigures();
        List<Bean> found = beans.find(query.name());
        if (query.isSearch()) {
            return out -> out.writeObject(found.stream().map(Bean::name).toList());
        } else if (found.isEmpty()) {
            throw JolokiaException.noBean(query.name().toString());
        } else if (query.name().isPattern()) {
            return valueOfEach(found, query);
        }
        Map<String, Object> values = select(found.getFirst(), query);
        for (String attribute : query.attributes()) {
            if (!values.containsKey(attribute)) {
                throw JolokiaException.noAttribute(
                        "There is no attribute %s. This MBean has %s"
                                .formatted(
                                        attribute,
                                        new TreeSet<>(
                                                found.getFirst().attributes().get().keySet())));
            }
        }
        return out ->
                out.writeObject(
                        query.isScalar() ? values.get(query.attributes().getFirst()) : values);
    }

    private void requireFigures() {
        if (sample.state() != JmsSample.State.MEASURED) {
            throw JolokiaException.unavailable(
                    sample.state() == JmsSample.State.UNUSED
                            ? "There are no figures yet, because JMS is not known to be in use"
                            : "The figures cannot be read at present, as during a failover");
        } else if (!sample.hasStates()) {
            throw JolokiaException.unavailable(
                    "The figures are unknown until the JMS home group's master is upgraded");
        }
    }

    /** As in Jolokia, a pattern omits the attributes that an MBean lacks. */
    private static Value valueOfEach(List<Bean> found, Query query) {
        if (found.stream().allMatch(bean -> select(bean, query).isEmpty())) {
            throw JolokiaException.noAttribute("No matching MBean has any of these attributes");
        }
        return out -> {
            out.writeStartObject();
            for (Bean bean : found) {
                Map<String, Object> values = select(bean, query);
                if (!values.isEmpty()) {
                    out.writeObjectField(bean.name(), values);
                }
            }
            out.writeEndObject();
        };
    }

    private static Map<String, Object> select(Bean bean, Query query) {
        Map<String, Object> values = new TreeMap<>(bean.attributes().get());
        if (!query.attributes().isEmpty()) {
            values.keySet().retainAll(query.attributes());
        }
        return values;
    }
}
