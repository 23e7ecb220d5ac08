package io.waystation.management.lifecycle.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    void nodeThatIsBoundToOneNetworkStaysThere() {
        Map<String, String> bound = new TreeMap<>(FIRST);
        bound.put("bind.address", "10.9.0.4");

        Map<String, String> after = after(bound, choice("n1", "host4", "sync", ""));

        assertEquals("10.9.0.4", after.get("bind.address"));
        assertEquals("host4", after.get("advertised.address"));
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
                        Map.entry("broker.minInSync", "auto")),
                changes(FIRST, choice("n1", "host1", "sync", "")));
    }

    @Test
    void joiningNodeAdoptsSharedClusterSettings() {
        Map<String, String> existing = after(FIRST, choice("n1", "host1", "sync", ""));
        String token =
                new NodePlan(existing)
                        .joinToken(List.of("n1@host1:10913"), List.of("n1", "n5"))
                        .text();
        Map<String, String> joined = after(FIRST, choice("n2", "host2", "single", token));
        assertEquals("n1@host1:10913,n2@host2:10913", joined.get("cluster.nodes"));
        assertEquals("n1", joined.get("controller.voters"));
        assertEquals("host1:9876,host2:9876", joined.get("nameserver.list"));
        assertEquals("host1:5701,host2:5701", joined.get("hazelcast.list"));
        assertEquals("broker-a@n1", joined.get("broker.groups"));
        assertEquals("sync", joined.get("broker.strategy"));
        assertEquals("a secret", joined.get("cluster.secret"));

        assertRejected("Node n5 already exists", choice("n5", "host2", "single", token));
        assertRejected("cannot reach 127.0.0.1", choice("n2", "127.0.0.1", "single", token));
        assertRejected("invalid or incomplete", choice("n2", "host2", "", token.substring(0, 40)));
    }

    @Test
    void refusesToCreateARaftGroupThatCouldNotGrow() {
        assertRejected("Choose sync", choice("n1", "host1", "raft", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    my node 1 | a      | host1          | NAME    | A node name must have
                    ''        | a      | host1          | NAME    | A node name must have
                    节点       | a      | host1          | NAME    | A node name must have
                    n1@host   | a      | host1          | NAME    | A node name must have
                    n1        | room 1 | host1          | ZONE    | A zone name must have
                    n1        | ''     | host1          | ZONE    | A zone name must have
                    n1        | a      | ''             | ADDRESS | Enter a host name
                    n1        | a      | host1:9876     | ADDRESS | Enter a host name
                    n1        | a      | 10.0.0.5:9876  | ADDRESS | Enter a host name
                    n1        | a      | 10.0.0.256     | ADDRESS | Enter a host name
                    n1        | a      | 10.0.0.0/24    | ADDRESS | Enter a host name
                    n1        | a      | http://host1   | ADDRESS | Enter a host name
                    n1        | a      | host1,host2    | ADDRESS | Enter a host name
                    n1        | a      | 0.0.0.0        | ADDRESS | Other machines cannot reach
                    n1        | a      | ::             | ADDRESS | Other machines cannot reach
                    """)
    void badInputHasOneMessageAtItsField(
            String name, String zone, String address, SetupCheck field, String message) {
        NodeChoice desired = new NodeChoice(name, zone, address, "sync", "");
        assertEquals(Set.of(field), ChoiceRules.problems(desired).keySet());
        assertRejected(message, desired);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.5", "fd00::5", "::1", "mq-1.example.com", "1a"})
    void acceptsHostNamesAndAddresses(String address) {
        assertEquals(Map.of(), ChoiceRules.problems(choice("MQ_1.a", address, "sync", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "{}",
                "[]",
                "{\"settings\":{},\"nodes\":[],\"nameServers\":[],\"exchanges\":[],\"names\":[]}",
                "{\"settings\":{},\"nodes\":[\"n1\"],\"nameServers\":[],\"exchanges\":[],\"names\":[]}"
            })
    void otherEncodedTextIsNoJoinToken(String json) {
        String token = Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
        assertRejected("join token is invalid", choice("n2", "host2", "", token));
    }

    @Test
    void aJoinTokenSurvivesLineWrapping() {
        Map<String, String> existing = after(FIRST, choice("n1", "host1", "sync", ""));
        JoinToken token = new NodePlan(existing).joinToken(List.of("n1@host1:10913"), List.of());
        assertEquals(token, JoinToken.of(token.text().replaceAll(".{72}", "$0\r\n\u00a0")));
    }

    private static void assertRejected(String message, NodeChoice desired) {
        ManagementException refused =
                assertThrows(ManagementException.class, () -> changes(FIRST, desired));
        assertEquals(Reason.INVALID, refused.reason());
        assertTrue(refused.getMessage().contains(message), refused::getMessage);
    }
}
