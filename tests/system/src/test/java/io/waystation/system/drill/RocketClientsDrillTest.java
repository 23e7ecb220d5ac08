package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.Drill;
import io.waystation.drill.DrillOptions;
import io.waystation.drill.DrillReport;
import io.waystation.drill.ExternalProducer;
import io.waystation.drill.Fault;
import io.waystation.drill.MessageLocation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Adds two unmodified RocketMQ producers to a drill's load. One refreshes its routes every second,
 * and the other at the default interval of 30 s. The drill report shows how long each producer went
 * without an acknowledged send.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a cluster of nodes")
@Tag("full")
@Tag("drills")
final class RocketClientsDrillTest {
    private static final int RATE = 400;
    private static final Duration DRILL_TIMEOUT = Duration.ofHours(1);

    /**
     * The RocketMQ client's default send timeout, which covers the first attempt and two retries.
     */
    private static final int TIMEOUT_MS = 3_000;

    @Test
    void noMessageAcknowledgedToRocketMqClientsIsLost() {
        ClusterPlan plan =
                new ClusterPlan(
                        3,
                        Integer.getInteger("drill.groups", 1),
                        System.getProperty("drill.strategy", "sync"),
                        Map.of());
        List<Fault> faults =
                Arrays.stream(System.getProperty("drill.faults", "kill-master").split(",", -1))
                        .map(Fault::of)
                        .toList();
        DrillOptions options =
                new DrillOptions(
                        plan,
                        faults,
                        Integer.getInteger("drill.rounds", 1),
                        1,
                        RATE,
                        DRILL_TIMEOUT);
        LocalCluster cluster =
                LocalCluster.create(
                        ServerKind.WAYSTATION.newDirectory(),
                        plan,
                        Locations.installation().resolve("bin/waystation"),
                        System.out::println);
        try (cluster;
                RocketClient client = ClientVersion.V5_5_0.connect(cluster.nameServers())) {
            Map<String, ExternalProducer> others =
                    Map.of(
                            "rocketmq 1 s", sending(client, 1_000),
                            "rocketmq 30 s", sending(client, 30_000));
            DrillReport report = new Drill(options, cluster, others, System.out::println).run();
            System.out.println(report.text());
            assertTrue(report.isGood(), report::text);
        } finally {
            cluster.killAll();
        }
    }

    private static ExternalProducer sending(RocketClient client, int pollMs) {
        Producer producer =
                client.producer(
                        ProducerOptions.of("drill-" + pollMs).timeoutMs(TIMEOUT_MS).pollMs(pollMs));
        return (topic, body) -> {
            Sent sent = producer.send(Outgoing.of(topic, body));
            return new MessageLocation(sent.queue().broker(), sent.queue().id(), sent.offset());
        };
    }
}
