package io.waystation.bridge.config;

import static io.waystation.bridge.config.Bridge.Direction.INBOUND;
import static io.waystation.bridge.config.Bridge.Direction.OUTBOUND;
import static io.waystation.management.messaging.jms.DestinationKind.QUEUE;
import static io.waystation.management.messaging.jms.DestinationKind.TOPIC;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.management.ManagementException;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.wire.jms.JmsAddress;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.Map;

final class DefinitionsTest {
    private static final RemoteBroker OLD =
            new RemoteBroker(
                    "old",
                    "tcp://u:one@mq.example:61616?trustStorePassword=two&a=b",
                    "u",
                    "three",
                    "",
                    Map.of("keyStorePassword", "four five"),
                    "com.example",
                    Map.of("a.jar", "00"));
    private static final Definitions ONE_BROKER = Definitions.NONE.with(OLD);

    @Test
    void patternsMayNeitherOverlapNorCircle() {
        Definitions orders = ONE_BROKER.with(bridge("in", INBOUND, QUEUE, "A.>", "A.>"));
        assertRefused(
                "BRIDGE_SAME_SOURCE", () -> orders.with(bridge("b", INBOUND, QUEUE, "*.B", "*.B")));
        assertRefused("BRIDGE_LOOP", () -> orders.with(bridge("b", OUTBOUND, QUEUE, "A.B", "A.B")));
        assertEquals(2, orders.with(bridge("b", OUTBOUND, QUEUE, "B.*", "B.*")).bridges().size());
        for (String name : List.of("A*", "A.>.B", "A.>>", "A.#", "waystation.>")) {
            assertRefused(
                    "BRIDGE_DESTINATION",
                    () -> ONE_BROKER.with(bridge("a", INBOUND, QUEUE, name, name)));
        }
        assertRefused(
                "BRIDGE_DESTINATION", () -> ONE_BROKER.with(bridge("a", INBOUND, TOPIC, ">", ">")));
        Bridge all = bridge("all", OUTBOUND, QUEUE, ">", ">");
        assertFalse(all.covers(JmsAddress.queue(all.asideQueue())));
    }

    @Test
    void keepsTheFormatOfFeatureLevel4() throws Exception {
        String stored =
                """
                {"brokers": [{"name": "old", "url": "tcp://u:one@mq.example:61616?trustStorePassword=two&a=b", "user": "u",
                  "password": "three", "factoryClass": "", "properties": {"keyStorePassword": "four five"},
                  "allowedClasses": "com.example", "files": {"a.jar": "00"}}],
                 "bridges": [{"name": "in", "broker": "old", "direction": "INBOUND", "kind": "QUEUE", "destination": "A",
                  "remoteDestination": "B", "paused": true, "retries": 1}]}
                """;
        assertEquals(
                ONE_BROKER.with(
                        bridge("in", INBOUND, QUEUE, "A", "B").withPaused(true).withRetry()),
                new ObjectMapper().readValue(stored, Definitions.class));
    }

    @Test
    void masksSecretsAndKeepsThemThroughAnEdit() {
        RemoteBroker shown = OLD.masked();
        assertEquals("tcp://u:***@mq.example:61616?trustStorePassword=***&a=b", shown.url());
        assertEquals(
                List.of("***", "***"),
                List.of(shown.password(), shown.properties().get("keyStorePassword")));
        assertFalse(OLD.toString().matches(".*(one|two|three|four|five).*"));
        assertEquals(OLD, shown.replacing(OLD));
    }

    @Test
    void refusesLoopsAndCompetingBridges() {
        Bridge in = bridge("in", INBOUND, QUEUE, "A", "A");
        Bridge out = bridge("out", OUTBOUND, QUEUE, "A", "A");
        assertRefused("BRIDGE_LOOP", () -> ONE_BROKER.with(in).with(out));
        assertRefused(
                "BRIDGE_SAME_SOURCE",
                () -> ONE_BROKER.with(in).with(bridge("other", INBOUND, QUEUE, "B", "A")));
        assertRefused("BRIDGE_EXISTS", () -> ONE_BROKER.with(in).withNew(in));
        assertRefused("BRIDGE_BROKER_IN_USE", () -> ONE_BROKER.with(in).withoutBroker("old"));
        assertEquals(2, ONE_BROKER.with(in.withPaused(true)).with(out).bridges().size());

        Definitions chain =
                ONE_BROKER
                        .with(bridge("a", INBOUND, TOPIC, "A", "X"))
                        .with(bridge("b", OUTBOUND, TOPIC, "A", "Y"))
                        .with(bridge("c", INBOUND, TOPIC, "B", "Y"));
        assertRefused("BRIDGE_LOOP", () -> chain.with(bridge("d", OUTBOUND, TOPIC, "B", "X")));
        assertEquals(4, chain.with(bridge("d", OUTBOUND, TOPIC, "B", "Y")).bridges().size());
    }

    @Test
    void startingAStoppedBridgeChecksTheRulesAndTheBroker() {
        Bridge stopped = new Bridge("in", "old", INBOUND, QUEUE, "A", "A", false, 0, true);
        Definitions restored = ONE_BROKER.with(stopped);
        assertEquals(stopped.started(), restored.withStarted("in").bridge("in"));
        Definitions reversed = restored.with(bridge("out", OUTBOUND, QUEUE, "A", "A"));
        assertRefused("BRIDGE_LOOP", () -> reversed.withStarted("in"));

        RemoteBroker blank = new RemoteBroker("old", "", "u", "", "", Map.of(), "", Map.of());
        assertRefused(
                "BRIDGE_URL_MISSING",
                () -> new Definitions(List.of(blank), List.of(stopped)).withStarted("in"));
    }

    @Test
    void refusesBadNames() {
        for (String name : List.of("", "a.b", "<b>", "x".repeat(28))) {
            assertRefused(
                    "BRIDGE_NAME", () -> ONE_BROKER.with(bridge(name, INBOUND, QUEUE, "A", "A")));
        }
        for (String name : List.of("A.>", "A,B", "A ", "waystation.x.state")) {
            assertRefused(
                    "BRIDGE_DESTINATION",
                    () -> ONE_BROKER.with(bridge("a", INBOUND, QUEUE, "A", name)));
        }
        assertRefused("BRIDGE_FILE_NAME", () -> RemoteBroker.requireFileName("../a.jar"));
    }

    private static Bridge bridge(
            String name,
            Bridge.Direction direction,
            DestinationKind kind,
            String local,
            String remote) {
        return new Bridge(name, "old", direction, kind, local, remote, false, 0, false);
    }

    private static void assertRefused(String code, Executable change) {
        assertEquals(code, assertThrows(ManagementException.class, change).text().code());
    }
}
