package io.waystation.management.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tests the setting changes that the setup wizard computes. */
final class NodePlanTest {
    private static final Map<String, String> FIRST =
            Map.ofEntries(
                    Map.entry("node.id", "node-1"),
                    Map.entry("node.zone", "default"),
                    Map.entry("bind.address", "127.0.0.1"),
                    Map.entry("cluster.name", "DefaultCluster"),
                    Map.entry("broker.group", "broker-a"),
                    Map.entry("broker.strategy", "single"),
                    Map.entry("broker.minInSync", "2"),
                    Map.entry("nameserver.port", "9876"),
                    Map.entry("hazelcast.port", "5701"),
                    Map.entry("transport.port", "10913"));

    private static NodeChoice choice(String name, String address, String strategy, String joins) {
        return new NodeChoice(name, "default", address, strategy, joins);
    }

    private static Map<String, String> changes(Map<String, String> now, NodeChoice desired) {
        return new NodePlan(now).changes(desired, () -> "a secret");
    }

    private static Map<String, String> after(Map<String, String> now, NodeChoice desired) {
        Map<String, String> after = new TreeMap<>(now);
        after.putAll(changes(now, desired));
        return after;
    }

    @Test
    void currentChoiceChangesNothing() {
        NodePlan plan = new NodePlan(FIRST);
        assertEquals(Map.of(), changes(FIRST, plan.choice()));
    }

    @Test
    void newClusterStartsWithOneNodeAndKeepsItsGroup() {
        assertEquals(
                Map.ofEntries(
                        Map.entry("node.id", "n1"),
                        Map.entry("bind.address", "0.0.0.0"),
                        Map.entry("advertised.address", "host1"),
                        Map.entry("console.address", "127.0.0.1"),
                        Map.entry("cluster.nodes", "n1@host1:10913"),
                        Map.entry("nameserver.list", "host1:9876"),
                        Map.entry("cluster.secret", "a secret"),
                        Map.entry("broker.groups", "broker-a@n1"),
                        Map.entry("broker.strategy", "sync"),
                        Map.entry("broker.minInSync", "1")),
                changes(FIRST, choice("n1", "host1", "sync", "")));
    }

    @Test
    void joiningNodeAdoptsSharedClusterSettings() {
        Map<String, String> existing = after(FIRST, choice("n1", "host1", "sync", ""));
        String invitation =
                new NodePlan(existing)
                        .joinToken(List.of("n1@host1:10913"), List.of("n1", "n5"))
                        .text();
        Map<String, String> joined = after(FIRST, choice("n2", "host2", "single", invitation));
        assertEquals("n1@host1:10913,n2@host2:10913", joined.get("cluster.nodes"));
        assertEquals("n1", joined.get("controller.voters"));
        assertEquals("host1:9876,host2:9876", joined.get("nameserver.list"));
        assertEquals("host1:5701,host2:5701", joined.get("hazelcast.list"));
        assertEquals("broker-a@n1", joined.get("broker.groups"));
        assertEquals("sync", joined.get("broker.strategy"));
        assertEquals("a secret", joined.get("cluster.secret"));

        assertRejected("Node n5 already exists", choice("n5", "host2", "single", invitation));
        assertRejected("cannot reach 127.0.0.1", choice("n2", "127.0.0.1", "single", invitation));
        assertRejected(
                "invalid or incomplete", choice("n2", "host2", "", invitation.substring(0, 40)));
    }

    @Test
    void refusesToCreateARaftGroupThatCouldNotGrow() {
        assertRejected("Choose sync", choice("n1", "host1", "raft", ""));
    }

    private static void assertRejected(String message, NodeChoice desired) {
        ManagementException refused =
                assertThrows(ManagementException.class, () -> changes(FIRST, desired));
        assertEquals(Reason.INVALID, refused.reason());
        assertTrue(refused.getMessage().contains(message), refused::getMessage);
    }
}
