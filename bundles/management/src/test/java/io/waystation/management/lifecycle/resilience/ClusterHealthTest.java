package io.waystation.management.lifecycle.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.cluster.Node;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.lifecycle.resilience.ClusterHealth.State;
import io.waystation.management.recovery.site.LinkObservation;
import io.waystation.management.recovery.site.Sites;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

final class ClusterHealthTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Optional<ResilienceReport> RESILIENT =
            Optional.of(new ResilienceReport(true, true, true, 3, NAMES, List.of()));

    @Test
    void isHealthyOnlyIfEverythingWasChecked() {
        ClusterHealth health = health(group(Replica.State.SLAVE, Replica.State.SLAVE));
        assertEquals(new ClusterHealth(3, 3, 1, 1, false), health);
        assertEquals(State.HEALTHY, health.state(true, RESILIENT));
        assertEquals(State.RUNNING, health.state(false, RESILIENT));
        assertEquals(State.RUNNING, health.state(true, Optional.empty()));
        assertEquals(State.UNKNOWN, health().state(true, RESILIENT));
    }

    @Test
    void aFailedReplicaDoesNotCountWhileTheInSyncSetStillNamesIt() {
        assertEquals(
                State.DEGRADED,
                health(group(Replica.State.SLAVE, Replica.State.STOPPED)).state(true, RESILIENT));
        assertEquals(
                State.CRITICAL,
                health(group(Replica.State.SILENT, Replica.State.SILENT)).state(true, RESILIENT));
    }

    @Test
    void aNodeThatRefusesAllClientsIsNotHealthy() {
        Finding closed =
                new Finding(
                        Finding.Kind.ACCESS_NOT_CHOSEN,
                        Finding.Severity.WARNING,
                        "",
                        NAMES.stream().map(Text::plain).toList(),
                        "");
        ResilienceReport report = new ResilienceReport(true, true, true, 3, NAMES, List.of(closed));
        ClusterHealth health = health(group(Replica.State.SLAVE, Replica.State.SLAVE));
        assertEquals(State.CLOSED, health.state(true, Optional.of(report)));
    }

    @Test
    void aLostSiteCountsBeforeItsAlarm() {
        assertEquals(State.HEALTHY, stateAt("west", "mirroring", "east", "west"));
        assertEquals(State.CRITICAL, stateAt("west", "disconnected", "west"));
        assertEquals(State.DEGRADED, stateAt("east", "disconnected", "east"));
    }

    private static State stateAt(String site, String linkState, String... sitesWithMaster) {
        Sites.Link link =
                new Sites.Link(
                        "g1",
                        "east",
                        "west",
                        1,
                        linkState,
                        0,
                        0,
                        0,
                        Text.EMPTY,
                        "async",
                        "async",
                        "unknown",
                        -1,
                        Text.EMPTY,
                        0,
                        0,
                        0);
        List<Sites.SiteNode> masters =
                Stream.of(sitesWithMaster)
                        .map(each -> new Sites.SiteNode(each, "", "", "", true, List.of("g1")))
                        .toList();
        return health(
                        new LinkObservation(site, List.of(link), masters),
                        group(Replica.State.SLAVE, Replica.State.SLAVE))
                .state(true, RESILIENT);
    }

    private static ClusterHealth health(BrokerGroup... groups) {
        return health(LinkObservation.NONE, groups);
    }

    private static ClusterHealth health(LinkObservation link, BrokerGroup... groups) {
        List<Node> nodes =
                NAMES.stream()
                        .map(id ->
                                new Node(
                                        id,
                                        id,
                                        List.of(),
                                        "",
                                        Node.State.UP,
                                        "",
                                        0,
                                        0,
                                        true,
                                        false,
                                        false,
                                        List.of(),
                                        List.of()))
                        .toList();
        return ClusterHealth.of(nodes, List.of(groups), List.of(), link);
    }

    private static BrokerGroup group(Replica.State second, Replica.State third) {
        return new BrokerGroup(
                "g1",
                "sync",
                "0.0.1",
                "a",
                NAMES,
                NAMES,
                2,
                BrokerGroup.Knowledge.SETTLED,
                List.of(
                        replica("a", Replica.State.MASTER),
                        replica("b", second),
                        replica("c", third)));
    }

    private static Replica replica(String node, Replica.State state) {
        return new Replica(node, node, "", state, true, true, false, false, 0, 0, 0);
    }
}
