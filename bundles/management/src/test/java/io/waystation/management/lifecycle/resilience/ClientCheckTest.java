package io.waystation.management.lifecycle.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.lifecycle.resilience.ClusterLayout.Health;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Member;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

final class ClientCheckTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private final List<GroupLayout> groups = new ArrayList<>();
    private final Map<String, ClientCheck.Master> masters = new TreeMap<>();

    @Test
    void aRetryNeedsAMasterOnAnotherNodeWithinThreeAttempts() {
        List.of("a", "b", "c").forEach(name -> add(name, "n1", "n1:1", NODES));
        add("d", "n2", "n2:1", NODES);
        assertEquals("AWAIT_ELECTION[1] AWAIT_ROUTES[a, b]", advice(500, "a", "b"));
        assertEquals("AWAIT_ELECTION[1] RETRY[a, b, d]", advice(500, "a", "b", "d"));
        assertEquals(
                "AWAIT_ELECTION[1] AWAIT_ROUTES[a, b, c] RETRY[d]",
                advice(500, "a", "b", "c", "d"));
    }

    @Test
    void aFloatingAddressCountsOnlyWhileTheRouteHasIt() {
        add("a", "n1", "192.0.2.1:10911", NODES);
        add("b", "n1", "192.0.2.11:10911", NODES);
        assertEquals(
                "AWAIT_ELECTION[11] AWAIT_ROUTES[b] FOLLOW_ADDRESS[a]", advice(10_000, "a", "b"));
    }

    @Test
    void aLoadBalancerCountsOnlyForTheGroupsWhoseRoutesHaveIt() {
        add("balanced", "n1", "n1:1", NODES);
        add("direct", "n1", "n1:2", NODES);
        assertEquals(
                "AWAIT_ELECTION[1] AWAIT_ROUTES[direct] FOLLOW_ADDRESS[balanced]",
                advice(500, "balanced", "direct"));
    }

    @Test
    void promisesNothingForAGroupThatCannotFailOver() {
        add("a", "n1", "n1:1", List.of("n1", "n2"));
        assertEquals("", advice(500, "a"));
    }

    private void add(String name, String master, String address, List<String> inSync) {
        groups.add(
                new GroupLayout(
                        name,
                        NODES,
                        inSync,
                        master,
                        Map.of("strategy", "sync", "floatingAddress", "192.0.2.1"),
                        ""));
        masters.put(name, new ClientCheck.Master(master, address));
    }

    private String advice(long detectionMs, String... placement) {
        List<Member> nodes =
                NODES.stream()
                        .map(id -> new Member(id, "", List.of("nameserver"), Health.UP, true))
                        .toList();
        return new ClientCheck(
                        new ClusterLayout(nodes, NODES, groups),
                        masters,
                        Set.of(Set.of(placement)),
                        Set.of("balanced"))
                .findings(detectionMs).stream()
                        .map(finding ->
                                finding.kind().name().replace("CLIENTS_", "") + finding.subjects())
                        .collect(Collectors.joining(" "));
    }
}
