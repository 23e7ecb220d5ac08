package io.waystation.simulation.daily;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.controller.KeyValues;
import io.waystation.grpc.GrpcProtocol;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.monitoring.alert.ThresholdRules;
import io.waystation.management.monitoring.metrics.ConsumerHealth;
import io.waystation.management.service.Management;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the alarms and metrics of dead, blocked and failing consumers, on one whole node. */
@Tag("full")
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
final class ConsumerAlarmsTest {
    @Test
    void byDefaultEighteenMinutesRaiseAnAlarmAndOneDoesNot() {
        assertEquals(
                Map.of(new Alarm.Cause("CONSUMER_ABSENT", "dead"), 1_080L),
                ThresholdRules.ofConsumers()
                        .find(
                                KeyValues.EMPTY,
                                List.of(
                                        new ConsumerHealth("dead", 1_080_000, true, 0),
                                        new ConsumerHealth("restarting", 60_000, true, 0))));
    }

    @Test
    void theAlarmsAreAdviceAndEndWithTheirRemedies(@TempDir Path directory) throws Exception {
        try (Gateways node = new Gateways(directory, 1, "grpc", GrpcProtocol::new, Map.of());
                Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            NodeApi api = node.administrator();
            api.post("/settings", Map.of("CONSUMER_DELAY_SECONDS", "1"));
            node.createTopic("orders", 1);
            JsonNode findings = api.get("/cluster/check").required("findings");
            client.producer(ProducerOptions.group("shop")).send(Message.of("orders", "a"));
            for (String group : List.of("dead", "nightly")) {
                node.createGroup(group, 0, false);
                client.puller(group).commit(new MessageQueue("orders", Gateways.GROUP, 0), 0);
            }
            api.put(
                    "/quotas",
                    Map.of(
                            "kind",
                            "CONSUME",
                            "name",
                            "nightly",
                            "topic",
                            "*",
                            "delaySeconds",
                            86_400));
            consumeAndFail(client, "blocked", Integer.MAX_VALUE);
            consumeAndFail(client, "failing", 1);

            node.await(
                    "the alarms",
                    () ->
                            alarms(api)
                                    .equals(
                                            List.of(
                                                    "CONSUMER_ABSENT dead",
                                                    "CONSUMER_DELAY blocked",
                                                    "DEAD_LETTERS failing")));
            String metrics =
                    node.node(0).service(Management.class).orElseThrow().monitoring().scrape();
            assertTrue(
                    metrics.contains(
                            "waystation_consumer_dead_letter_messages{consumer_group=\"failing\"}"
                                    + " 1.0"),
                    metrics);
            assertTrue(
                    metrics.contains("waystation_consumer_lag_seconds{consumer_group=\"dead\"}"),
                    metrics);
            assertEquals(findings, api.get("/cluster/check").required("findings"));

            api.delete("/groups/dead", Map.of("acceptLoss", "true"));
            api.post(
                    "/groups/blocked/skip",
                    Map.of(
                            "topic",
                            "orders",
                            "brokerGroup",
                            Gateways.GROUP,
                            "queue",
                            0,
                            "offset",
                            0));
            for (String group : List.of("blocked", "failing")) {
                api.post(
                        "/groups/" + group + "/dead-letters/discard",
                        Map.of("all", true, "acceptLoss", true));
            }
            node.await("their end", () -> alarms(api).isEmpty());
        }
    }

    private static void consumeAndFail(Waystation client, String group, int attemptsMax) {
        client.consumer(
                ConsumerOptions.group(group)
                        .subscribe("orders")
                        .startFrom(StartFrom.earliest())
                        .ordered()
                        .maxAttempts(attemptsMax),
                _ -> {
                    throw new IllegalStateException("the database is down");
                });
    }

    private static List<String> alarms(NodeApi api) {
        return api.get("/alarms")
                .valueStream()
                .map(alarm -> alarm.path("name").asText() + " " + alarm.path("of").asText())
                .filter(alarm -> alarm.matches("(CONSUMER|DEAD).*"))
                .sorted()
                .toList();
    }
}
