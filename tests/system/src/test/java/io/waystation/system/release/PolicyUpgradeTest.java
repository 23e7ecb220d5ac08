package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.Waystation;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Upgrades a cluster of 1.0.0 whose topic policies overlap. */
@Tag("full")
@Tag("old-releases")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class PolicyUpgradeTest {
    /** In 1.0.0, the size of {@code payments} has replaced the age of {@code pay*}. */
    private static final Map<String, String> IN_FORCE =
            new TreeMap<>(
                    Map.of(
                            "payroll", "age=30d size=unlimited quota=500GiB",
                            "payments", "age=unlimited size=100GiB quota=500GiB",
                            "jobs", "age=unlimited size=unlimited untilConsumed=2h quota=1GiB",
                            "orders", "age=unlimited size=unlimited quota=500GiB"));

    @Test
    void everyTopicKeepsTheLimitsThatWereInForce() throws Exception {
        try (Deployment nodes =
                new Deployment(
                        Released.FOURTH.installed(),
                        "sync",
                        1,
                        ServerKind.WAYSTATION.newDirectory())) {
            nodes.start();
            try (Waystation client = nodes.connect()) {
                for (String topic : IN_FORCE.keySet()) {
                    SampleTopic.create(client, topic).send(List.of("kept"));
                }
            }
            nodes.run("retention", "set", "*", "--quota=500GB");
            nodes.run("retention", "set", "pay*", "--age=30d");
            nodes.run("retention", "set", "payments", "--size=100GB");
            nodes.run("retention", "set", "jobs", "--until-consumed=2h", "--quota=1GB");

            for (String node : nodes.nodes()) {
                nodes.install(node, Release.CURRENT);
            }
            assertEquals(IN_FORCE, limitsInForce(nodes));
            nodes.finalizeUpgrade(Deployment.FIRST);
            assertEquals(IN_FORCE, limitsInForce(nodes));
        }
    }

    /** Reads the limits from the preview of a change to each topic's quota. */
    private static Map<String, String> limitsInForce(Deployment nodes) throws Exception {
        Map<String, String> limits = new TreeMap<>();
        for (String topic : IN_FORCE.keySet()) {
            String preview =
                    nodes.run("retention", "set", topic, "--quota=900GB", "--dry-run", "--json");
            limits.put(topic, TestCluster.JSON.readTree(preview).at("/0/limits/0/before").asText());
        }
        return limits;
    }
}
