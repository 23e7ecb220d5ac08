package io.waystation.management.monitoring.jolokia;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.management.monitoring.metrics.VisibleSample;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends the requests that KEDA and Telegraf build, as a user who may not see {@code SECRET}. */
class JolokiaTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String QUEUE =
            "org.apache.activemq:type=Broker,brokerName=old,destinationType=Queue,destinationName=";

    private final Map<String, JmsLoad> loads = new LinkedHashMap<>();
    private JmsSample sample = sampleOf(JmsFigures.NONE);

    JolokiaTest() {
        add("queue", "ORDERS", new JmsFigures(10, 0, 1, 30, 4, 0, false).plusStates(2, 5));
        add("topic", "ORDERS", ready(1));
        add("queue", "SECRET", ready(1_000));
        add("queue", "waystation.old.state", ready(100));
        add("queue", "a:b", ready(2));
        add("queue", "a_b", ready(3));
        add("queue", "x/y!z=*,", ready(4));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ORDERS/QueueSize | 5",
                "ORDERS/QueueSize/ | 5",
                "ORDERS/InFlightCount | 2",
                "ORDERS/ScheduledCount | 5",
                "ORDERS/EnqueueCount,DequeueCount | {\"DequeueCount\":20,\"EnqueueCount\":30}",
                "a_b/QueueSize | 3",
                "x!/y!!z&amp;&ast;_/QueueSize | 4"
            })
    void readsAQueueUnderAnyBrokerName(String rest, String expected) throws IOException {
        JsonNode response = get("read/" + QUEUE + rest);

        assertEquals(expected, response.path("value").toString(), response::toString);
        assertEquals(200, response.path("status").asInt());
        assertEquals(7, response.path("timestamp").asInt());
    }

    @Test
    void readsTheCountOfAnArtemisQueue() throws IOException {
        String path =
                "read/org.apache.activemq.artemis:broker=\"b\",component=addresses,address=\"a\","
                        + "subcomponent=queues,routing-type=\"anycast\",queue=\"%s\"/MessageCount";

        assertEquals(10, get(path.formatted("ORDERS")).path("value").asInt());
        assertEquals(2, get(path.formatted("a:b")).path("value").asInt());
        assertEquals(404, get(path.formatted("SECRET")).path("status").asInt());
    }

    @Test
    void aBulkOfPatternsOmitsWhatIsUnknownOrHidden() throws IOException {
        String queues =
                "org.apache.activemq:brokerName=*,destinationName=*,destinationType=Queue,type=Broker";
        List<Map<String, Object>> requests =
                List.of(
                        read("java.lang:type=Runtime", "Uptime"),
                        read(queues, List.of("DispatchCount", "QueueSize")),
                        read("org.apache.activemq:brokerName=*,type=Broker", "TotalMessageCount"),
                        read(queues, "ProducerCount"),
                        Map.of("type", "search", "mbean", "*:destinationType=Topic,*"));

        JsonNode responses = post(JSON.writeValueAsString(requests));

        assertEquals(
                List.of("404", "200", "200", "404", "200"), responses.findValuesAsText("status"));
        assertEquals(JSON.valueToTree(requests), JSON.valueToTree(responses.findValues("request")));
        String name =
                "org.apache.activemq:brokerName=waystation,destinationName=%s,destinationType=%s,type=Broker";
        assertEquals(
                JSON.valueToTree(
                        Map.of(
                                name.formatted("ORDERS", "Queue"), Map.of("QueueSize", 5),
                                name.formatted("a_b", "Queue"), Map.of("QueueSize", 3),
                                name.formatted("x/y!z&amp;&ast;_", "Queue"),
                                        Map.of("QueueSize", 4))),
                responses.at("/1/value"));
        assertEquals(List.of("15"), responses.path(2).findValuesAsText("TotalMessageCount"));
        assertEquals(
                JSON.valueToTree(List.of(name.formatted("ORDERS", "Topic"))),
                responses.at("/4/value"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "read/%sSECRET/QueueSize | 404 | has no MBean",
                "read/%sMISSING_/QueueSize | 404 | has no MBean",
                "read/%sORDERS,endpoint=Consumer/QueueSize | 404 | has no MBean",
                "read/%sORDERS/QueueSize,MemoryLimit | 404 | no attribute MemoryLimit",
                "read/%sORDERS/QueueSize/inner | 400 | inner path",
                "read/%sa:b/QueueSize | 400 | malformed",
                "read | 400 | 1 to 2000 characters",
                "exec/%sORDERS/purge | 403 | read-only",
                "write/%sORDERS/MemoryLimit/1 | 403 | read-only",
                "/ | 403 | read-only"
            })
    void aRequestWithoutAnAnswerHasNoValue(String path, int status, String error)
            throws IOException {
        assertError(status, error, get(path.formatted(QUEUE)));
    }

    @Test
    void unknownFiguresAreAnError() throws IOException {
        JmsFigures older = JmsFigures.of(new JmsFields().with(JmsField.FIGURES, new long[11]));
        for (JmsSample unknown : List.of(JmsSample.UNKNOWN, JmsSample.UNUSED, sampleOf(older))) {
            sample = unknown;
            assertError(503, "figures", get("read/" + QUEUE + "ORDERS/QueueSize"));
            assertError(503, "figures", get("read/org.apache.activemq:type=Broker,brokerName=b"));
        }
    }

    @Test
    void aBodyIsCheckedAndLimited() throws IOException {
        String tooMany = Collections.nCopies(Jolokia.REQUESTS_MAX + 1, "{}").toString();
        for (String body : List.of("", "{", "7", "{}{}", tooMany)) {
            assertError(400, "The body must be", post(body));
        }
        assertError(403, "read-only", post("[null]").path(0));
        String read = "{\"type\":\"READ\",\"mbean\":\"" + QUEUE + "ORDERS\",%s}";
        assertError(400, "field attribute", post(read.formatted("\"attribute\":[1]")));
        assertError(403, "no proxy", post(read.formatted("\"target\":{}")));
        assertEquals(5, post(read.formatted("\"path\":null")).at("/value/QueueSize").asInt());
    }

    @Test
    void theWorkOfPatternsIsLimited() throws IOException {
        loads.clear();
        for (int i = 0; i < Beans.COMPARISONS_MAX / 10 + 1; i++) {
            add("queue", "q" + i, JmsFigures.NONE);
        }

        JsonNode responses =
                post(JSON.writeValueAsString(Collections.nCopies(10, read(QUEUE + "q7?", "Name"))));

        assertEquals(10, responses.at("/8/value").size());
        assertError(400, "fewer patterns", responses.path(9));
    }

    private static void assertError(int status, String error, JsonNode response) {
        assertEquals(status, response.path("status").asInt(), response::toString);
        assertTrue(response.path("error").asText().contains(error), response::toString);
        assertFalse(response.has("value"));
    }

    private static Map<String, Object> read(String mbean, Object attribute) {
        return Map.of("type", "read", "mbean", mbean, "attribute", attribute);
    }

    private JsonNode get(String path) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        jolokia().get(path, response);
        return JSON.readTree(response.toByteArray());
    }

    private JsonNode post(String body) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        jolokia().post(body.getBytes(StandardCharsets.UTF_8), response);
        return JSON.readTree(response.toByteArray());
    }

    private Jolokia jolokia() {
        return new Jolokia(
                new VisibleSample(sample, load -> !load.name().equals("SECRET")), _ -> {});
    }

    private JmsSample sampleOf(JmsFigures temporary) {
        return new JmsSample(
                JmsSample.State.MEASURED,
                7_000,
                loads,
                loadOf(JmsLoad.TEMPORARY, "", temporary),
                List.of());
    }

    private void add(String type, String name, JmsFigures figures) {
        loads.put(JmsLoad.subject(type, name), loadOf(type, name, figures));
    }

    private static JmsFigures ready(long messages) {
        return new JmsFigures(messages, 0, 0, messages, 0, 0, false);
    }

    private static JmsLoad loadOf(String type, String name, JmsFigures figures) {
        return new JmsLoad(type, name, figures, 0, 0, 0, 0, 0, 0, 0, -1, -1);
    }
}
