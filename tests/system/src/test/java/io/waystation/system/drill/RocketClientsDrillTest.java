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

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Adds two unmodified RocketMQ producers to a drill's load. One refreshes its routes every second,
 * and the other at the default interval of 30 s. The drill report shows how long each producer went
 * without an acknowledged send.
 *
 * <p>With {@code -Ddrill.balancer=true}, HAProxy stands in front of the groups, and the load has
 * default clients of 4.9.8 and 5.5.0 instead. The fault {@code pause} is then a silent master.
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
    void noMessageAcknowledgedToRocketMqClientsIsLost() throws IOException {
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
        try (cluster) {
            DrillReport report =
                    Boolean.getBoolean("drill.balancer")
                            ? runBalanced(options, cluster)
                            : runDirect(options, cluster);
            System.out.println(report.text());
            assertTrue(report.isGood(), report::text);
        }
    }

    private static DrillReport runBalanced(DrillOptions options, LocalCluster cluster)
            throws IOException {
        try (DefaultClients old = new DefaultClients(ClientVersion.V4_9_8, cluster.nameServers());
                DefaultClients current =
                        new DefaultClients(ClientVersion.V5_5_0, cluster.nameServers())) {
            Map<String, ExternalProducer> others = new TreeMap<>();
            for (DefaultClients clients : List.of(old, current)) {
                clients.senders()
                        .forEach((name, sender) -> others.put(name, consumed(clients, sender)));
            }
            // The drill prepares the nodes' network, so it must exist before they start.
            Drill drill = new Drill(options, cluster, others, System.out::println);
            cluster.start(TestCluster.LIMIT);
            cluster.awaitInSync(TestCluster.LIMIT);
            GeneratedBalancer balancer = new GeneratedBalancer(cluster);
            try (var _ = balancer.start(false)) {
                for (int i = 1; i <= options.plan().groups(); i++) {
                    balancer.publish("g" + i);
                    balancer.awaitPublished("g" + i);
                }
                DrillReport report = drill.run();
                System.out.println(old.describePauses());
                System.out.println(current.describePauses());
                return report;
            }
        } finally {
            cluster.killAll();
        }
    }

    /** Starts the consumer after the first send, because only the drill knows its topic. */
    private static ExternalProducer consumed(
            DefaultClients clients, BiFunction<String, String, Sent> sender) {
        return (topic, body) -> {
            Sent sent = sender.apply(topic, body);
            clients.consume(topic);
            return locationOf(sent);
        };
    }

    private static DrillReport runDirect(DrillOptions options, LocalCluster cluster) {
        try (RocketClient client = ClientVersion.V5_5_0.connect(cluster.nameServers())) {
            Map<String, ExternalProducer> others =
                    Map.of(
                            "rocketmq 1 s", sending(client, 1_000),
                            "rocketmq 30 s", sending(client, 30_000));
            return new Drill(options, cluster, others, System.out::println).run();
        } finally {
            cluster.killAll();
        }
    }

    private static ExternalProducer sending(RocketClient client, int pollMs) {
        Producer producer =
                client.producer(
                        ProducerOptions.of("drill-" + pollMs).timeoutMs(TIMEOUT_MS).pollMs(pollMs));
        return (topic, body) -> locationOf(producer.send(Outgoing.of(topic, body)));
    }

    private static MessageLocation locationOf(Sent sent) {
        return new MessageLocation(sent.queue().broker(), sent.queue().id(), sent.offset());
    }
}
