package io.waystation.jmstests.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** An administrator who manages bridges through one node's HTTP API. */
record BridgeAdmin(ApiClient api) implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("waystation.waitS", 120));

    /**
     * Waits for the account to arrive from the other site or a backup, which only a sign-in shows.
     */
    static BridgeAdmin signIn(TestCluster cluster, String node) {
        return await(
                () -> {
                    try {
                        return new BridgeAdmin(cluster.administrator(node));
                    } catch (ApiException unknownAccount) {
                        return null;
                    }
                },
                Objects::nonNull);
    }

    void install() {
        api.put("/optional-plugins/migration-jms", Map.of());
    }

    void register(VendorProcess broker) {
        String path = "/bridge-brokers/" + broker.vendor.id();
        api.put(path, Map.of("url", broker.url, "user", Vendor.USER, "password", Vendor.PASSWORD));
        upload(broker);
    }

    void upload(VendorProcess broker) {
        String path = "/bridge-brokers/" + broker.vendor.id();
        broker.vendor
                .clientJars()
                .forEach(jar -> api.upload(path + "/files/" + jar.getFileName(), jar));
    }

    /** Creates a running bridge for the queue of the same name, which it returns. */
    String bridge(Vendor vendor, String direction, String purpose) {
        String name = vendor.id() + "-" + purpose;
        JsonNode status = create(name, vendor.id(), direction, Map.of());
        assertEquals("RUNNING", status.path("state").asText(), status::toString);
        return name;
    }

    JsonNode create(String name, String broker, String direction, Map<String, String> more) {
        Map<String, String> fields =
                new HashMap<>(
                        Map.of(
                                "name",
                                name,
                                "broker",
                                broker,
                                "direction",
                                direction,
                                "destination",
                                name));
        fields.putAll(more);
        return api.post("/bridges", fields);
    }

    JsonNode control(String bridge, String verb) {
        return api.post("/bridges/" + bridge + "/" + verb, Map.of());
    }

    void limit(String queue, int messages) {
        api.put("/jms/queues/" + queue, Map.of("messagesMax", messages));
    }

    String alarms() {
        return api.get("/alarms").toString();
    }

    /** Waits until the plugin runs, and lists exactly these bridges. */
    void awaitBridges(String... names) {
        await(
                () -> {
                    try {
                        return api.get("/bridges").findValuesAsText("name");
                    } catch (ApiException notRunning) {
                        return List.of(notRunning.getMessage());
                    }
                },
                List.of(names)::equals);
    }

    /** Waits until the alarms name exactly these bridges as missing. */
    void awaitMissing(String... bridges) {
        await(
                () ->
                        api.get("/alarms")
                                .valueStream()
                                .filter(alarm ->
                                        alarm.path("name").asText().equals("BRIDGE_MISSING"))
                                .map(alarm -> alarm.path("of").asText())
                                .toList(),
                List.of(bridges)::equals);
    }

    long depth(String queue) {
        return api.get("/jms/queues/" + queue).required("depth").asLong();
    }

    /** Waits until a field of a bridge's status matches a regular expression. */
    JsonNode await(String bridge, String field, Object pattern) {
        return await(
                () ->
                        api.get("/bridges")
                                .valueStream()
                                .filter(each -> each.at("/bridge/name").asText().equals(bridge))
                                .findFirst()
                                .orElseThrow(),
                status -> status.required(field).asText().matches(pattern.toString()));
    }

    static <T> T await(Supplier<T> query, Predicate<T> condition) {
        long startNs = System.nanoTime();
        while (true) {
            T value = query.get();
            if (condition.test(value)) {
                return value;
            }
            assertTrue(System.nanoTime() - startNs < TIMEOUT.toNanos(), () -> "Still " + value);
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
    }

    static void assertRefused(String reason, Executable request) {
        String message = assertThrows(ApiException.class, request).getMessage();
        assertContains(reason, message);
        assertEquals(1, message.lines().count(), message);
    }

    static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    @Override
    public void close() {
        api.close();
    }
}
