package io.waystation.simulation.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.wire.body.TopicConfig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/** In-process nodes with one client that sends trace records and one that does not. */
final class TracedCluster implements AutoCloseable {
    final EmbeddedCluster cluster;
    final Waystation traced;
    final Waystation plain;

    TracedCluster(Path directory, EmbeddedCluster.Shape shape, int nodes) throws Exception {
        cluster = new EmbeddedCluster(directory, shape, nodes, Map.of("broker.delay.levels", "1s"));
        traced = Waystation.connect(ClientOptions.of(cluster.nameServer()).trace(true));
        plain = Waystation.connect(ClientOptions.of(cluster.nameServer()));
    }

    String topic(String name) throws Exception {
        plain.admin().putTopic(new TopicConfig(name, 1, 1, 6, false));
        cluster.await("the topic's route", () -> plain.admin().topics().contains(name));
        return name;
    }

    static ConsumerOptions group(String name) {
        return ConsumerOptions.group(name).startFrom(StartFrom.earliest()).commitMs(50);
    }

    /** Returns the API's response; {@code by} is {@code id} or {@code key}. */
    JsonNode search(String topic, String by, String value) {
        return cluster.nodes.getFirst().api().get("/traces/-", Map.of("name", topic, by, value));
    }

    JsonNode trace(String topic, String id) {
        return search(topic, "id", id).path("messages").path(0);
    }

    /** Returns each event as its kind, group, attempt and result. */
    static List<String> events(JsonNode trace) {
        return rows(trace.path("events"), "kind", "group", "attempt", "result");
    }

    static List<String> states(JsonNode trace) {
        return rows(trace.path("groups"), "group", "state");
    }

    static List<String> rows(JsonNode objects, String... fields) {
        return objects.valueStream()
                .map(object ->
                        List.of(fields).stream()
                                .map(field -> object.path(field).asText())
                                .filter(text -> !text.isEmpty())
                                .toList())
                .map(values -> String.join(" ", values))
                .toList();
    }

    void awaitEvents(String topic, String id, String... expected) throws Exception {
        await(() -> events(trace(topic, id)), expected);
    }

    void awaitStates(String topic, String id, String... expected) throws Exception {
        await(() -> states(trace(topic, id)), expected);
    }

    /** Waits for a list, and reports the last one if it does not come. */
    void await(Callable<List<String>> actual, String... expected) throws Exception {
        AtomicReference<List<String>> last = new AtomicReference<>();
        try {
            cluster.await(
                    "the trace",
                    () -> {
                        last.set(actual.call());
                        return List.of(expected).equals(last.get());
                    });
        } catch (AssertionError timeout) {
            assertEquals(List.of(expected), last.get(), timeout.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        traced.close();
        plain.close();
        cluster.close();
    }
}
