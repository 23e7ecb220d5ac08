package io.waystation.management.lifecycle.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.management.ManagementException;
import io.waystation.management.lifecycle.resilience.ClusterLayout;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Health;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Member;
import io.waystation.management.lifecycle.resilience.GroupLayout;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;

class RollingRestartTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final List<String> restarted = new ArrayList<>();
    private String lagsAfterRestart = "";
    private String losesRoutesAfterRestart = "";
    private String installed = "2";
    private Map<String, String> savedQuorum = Map.of();
    private List<String> failAfterRestart = List.of();

    private RollingPlan observe() {
        return observe(RollingPlan.Selection.OUTDATED);
    }

    private RollingPlan observe(RollingPlan.Selection selection) {
        List<String> inSync =
                NODES.stream()
                        .filter(node ->
                                !(restarted.contains(node) && node.equals(lagsAfterRestart)))
                        .toList();
        ClusterLayout layout =
                new ClusterLayout(
                        NODES.stream()
                                .map(node -> new Member(node, "a", List.of(), Health.UP, true))
                                .toList(),
                        NODES,
                        List.of(
                                new GroupLayout(
                                        "g1",
                                        NODES,
                                        inSync,
                                        "n1",
                                        Map.of("strategy", "sync"),
                                        "")));
        return RollingPlan.of(layout, NODES.stream().map(this::release).toList(), "n1", selection);
    }

    private NodeRelease release(String node) {
        boolean isNew = restarted.contains(node);
        return new NodeRelease(
                node,
                isNew ? "2" : "1",
                installed,
                isNew ? 2 : 1,
                Map.of("g1", isNew && node.equals(losesRoutesAfterRestart) ? "" : "n1"),
                NodeRelease.Progress.NONE,
                "",
                isNew ? List.of() : List.of("backup.keep"),
                "",
                "",
                isNew ? Map.of() : savedQuorum,
                isNew ? failAfterRestart : List.of());
    }

    private void upgrade() throws InterruptedException {
        new RollingRestart(
                        this::observe,
                        restarted::add,
                        _ -> 0,
                        _ -> {},
                        Duration.ZERO,
                        Duration.ZERO,
                        false)
                .run(observe());
    }

    @Test
    void stopsAtTheFirstUnhealthyNodeAndResumesWithTheCoordinatorLast() throws Exception {
        lagsAfterRestart = "n2";
        assertEquals(
                "The upgrade stopped at node n2, which did not recover within 0 s. Group g1 has"
                    + " replicas that are not in sync: n2. They catch up while their nodes run. If"
                    + " a node is lost, run 'waystation broker-group remove-replica g1 NODE'.",
                assertThrows(ManagementException.class, this::upgrade).getMessage());
        assertEquals(List.of("n2"), restarted);
        assertEquals(List.of("n3", "n1"), observe().interrupting());
        assertEquals(
                "Restarting n3, n1 interrupts the service of these groups: g1.",
                assertThrows(
                                ManagementException.class,
                                () -> observe().checkDowntime(false, Text.plain(".")))
                        .getMessage());

        lagsAfterRestart = "";
        upgrade();
        assertEquals(List.of("n2", "n3", "n1"), restarted);
    }

    @Test
    void reportsAWaitForClientsAndDoesNotCountItTowardsTheTimeout() throws Exception {
        restarted.addAll(List.of("n2", "n3"));
        List<String> steps = new ArrayList<>();
        AtomicInteger polls = new AtomicInteger(60);
        ToLongFunction<String> countdown =
                node -> {
                    if (polls.decrementAndGet() == 0) {
                        restarted.add(node);
                    }
                    return Math.max(0, polls.get());
                };
        new RollingRestart(
                        this::observe,
                        _ -> {},
                        countdown,
                        step -> steps.add(step.toString()),
                        Duration.ZERO,
                        Duration.ZERO,
                        false)
                .run(observe());
        assertEquals(
                List.of(
                        "Restarting node n1 (1 of 1)",
                        "Node n1 is forwarding for up to 35 s, until clients have refreshed their"
                                + " routes",
                        "Node n1 is restarting"),
                steps);
    }

    @Test
    void applyingSettingsDoesNotUpgradeANode() {
        restarted.addAll(List.of("n1", "n2"));
        assertEquals(
                List.of(
                        "A restart would change the release of node n3. Start the rolling upgrade,"
                                + " which also applies the settings."),
                observe(RollingPlan.Selection.RECONFIGURED).problems().stream()
                        .map(Text::toString)
                        .toList());
    }

    @Test
    void aResumedRunWaitsForTheClusterAndSkipsRestartedNodes() throws Exception {
        List<NodeRelease> nodes = observe().pendingNodes();
        RollingRestart restart =
                new RollingRestart(
                        this::observe,
                        restarted::add,
                        _ -> 0,
                        _ -> {},
                        Duration.ZERO,
                        Duration.ZERO,
                        false);
        restarted.add("n1");
        lagsAfterRestart = "n1";
        assertThrows(ManagementException.class, () -> restart.resume(nodes));
        assertEquals(List.of("n1"), restarted);

        lagsAfterRestart = "";
        restart.resume(nodes);
        assertEquals(List.of("n1", "n2", "n3"), restarted);
    }

    private String failureOf(RollingPlan plan) {
        RollingRestart restart =
                new RollingRestart(
                        this::observe,
                        restarted::add,
                        _ -> 0,
                        _ -> {},
                        Duration.ZERO,
                        Duration.ZERO,
                        false);
        return assertThrows(ManagementException.class, () -> restart.run(plan)).getMessage();
    }

    @Test
    void stopsIfAStricterQuorumIsSavedDuringTheRun() {
        RollingPlan plan = observe();
        assertEquals(List.of(), plan.interrupting());
        savedQuorum = Map.of("minInSync", "3");
        assertEquals(
                "The restart stopped, because restarting node n3 would now interrupt the service",
                failureOf(plan));
        assertEquals(List.of("n2"), restarted);
    }

    @Test
    void stopsIfAnotherReleaseIsInstalledDuringTheRun() {
        RollingPlan plan = observe();
        installed = "3";
        assertEquals(
                "The restart stopped, because another release was installed on node n3",
                failureOf(plan));
        assertEquals(List.of("n2"), restarted);
    }

    @Test
    void stopsIfAPluginFailsWithTheNewSettings() {
        failAfterRestart = List.of("grpc");
        assertEquals(
                "The restart stopped, because the plugins [grpc] fail with the new settings of node"
                        + " n2. See its log, and correct them",
                failureOf(observe()));
        assertEquals(List.of("n2"), restarted);
    }

    @Test
    void stopsIfAnUpgradedNameServerDoesNotLearnTheRoutes() {
        losesRoutesAfterRestart = "n2";
        assertThrows(ManagementException.class, this::upgrade);
        assertEquals(List.of("n2"), restarted);
    }
}
