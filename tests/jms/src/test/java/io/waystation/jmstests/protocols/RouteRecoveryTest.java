package io.waystation.jmstests.protocols;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Tests that routes, and policies of feature level 7, outlast the loss of a master or a site. */
@Tag("full")
@Tag("jms")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RouteRecoveryTest {
    private static final String COPIES = "COPIES";
    private static final String READER = "Readers.A.EVENTS";

    @Test
    void aKilledMasterLeavesEachTargetOneCopy() throws Exception {
        try (QueuePlugins plugins =
                new QueuePlugins(new TestCluster(PROCESS, 1, "sync", Map.of()))) {
            TestCluster cluster = plugins.cluster();
            TestCluster.NAMES.forEach(plugins::awaitOpen);
            define(cluster, "n1");
            String master = cluster.writableMaster().node();
            loseUnderTraffic(plugins, master, master.equals("n1") ? "n2" : "n1");
        }
    }

    @Test
    void theSecondSiteContinuesWithTheRoutes() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(
                        1,
                        1,
                        ClusterPlan.SINGLE,
                        Map.of("dr.mode", "sync"),
                        SiteLayout.TWO_AND_WITNESS);
        try (QueuePlugins plugins = new QueuePlugins(new TestCluster(PROCESS, plan))) {
            plugins.installAt("b1");
            plugins.cluster().cluster().start(TestCluster.LIMIT);
            define(plugins.cluster(), "a1");
            loseUnderTraffic(plugins, "a1", "b1");
        }
    }

    @Test
    void aRestoreBringsTheRoutesBack(@TempDir Path directory) throws Exception {
        try (QueuePlugins plugins = new QueuePlugins(TestCluster.standalone(PROCESS, Map.of()))) {
            TestCluster node = plugins.cluster();
            String backup = directory.resolve("backup").toString();
            define(node, "n1");
            node.command("n1", "backup", "create", "--no-encryption", "--to", backup);
            node.command("n1", "jms", "delete-route", "copies", "--yes");
            node.cluster().stop("n1");
            node.command("n1", "backup", "restore", backup, "--replace", "--settings");
            node.cluster().restart("n1", TestCluster.LIMIT);
            plugins.awaitOpen("n1");
            assertRoutedInOrder(plugins, "n1");
        }
    }

    private static void define(TestCluster cluster, String node) {
        for (String route :
                List.of(
                        "copies copy queue://TRAFFIC.> queue://" + COPIES + " topic://EVENTS",
                        "readers copy topic://EVENTS queue://Readers.*.{name}")) {
            cluster.commandAsAdministratorAt(node, ("jms put-route " + route).split(" "));
        }
        cluster.command(node, "jms", "put", READER, "messagesMax=0");
        cluster.command(node, "jms", "put-policy", "queue://>", "messageOrder=arrival");
    }

    private static void loseUnderTraffic(QueuePlugins plugins, String lost, String survivor)
            throws Exception {
        TestCluster cluster = plugins.cluster();
        List<Traffic> running =
                QueuePlugins.PROTOCOLS.stream()
                        .map(each ->
                                new Traffic(
                                        each,
                                        List.of(
                                                plugins.port(each, lost),
                                                plugins.port(each, survivor))))
                        .toList();
        long stored = 0;
        try {
            running.forEach(Traffic::awaitProgress);
            cluster.cluster().kill(lost);
            running.forEach(Traffic::awaitProgress);
            for (Traffic traffic : running) {
                traffic.finish();
                stored += figure(cluster, survivor, traffic.queue, "enqueued");
            }
        } finally {
            for (Traffic traffic : running) {
                traffic.close();
            }
        }
        System.out.println("The sources have stored " + stored + " messages");
        assertTrue(stored >= running.stream().mapToInt(each -> each.confirmed.get()).sum());
        for (String target : List.of(COPIES, READER)) {
            assertEquals(stored, figure(cluster, survivor, target, "depth"), target);
            cluster.command(survivor, "jms", "purge", target, "--yes");
        }
        assertRoutedInOrder(plugins, survivor);
    }

    private static long figure(TestCluster cluster, String node, String queue, String name) {
        return cluster.query(node, "jms", "show", queue).findValue(name).asLong();
    }

    private static void assertRoutedInOrder(QueuePlugins plugins, String node) throws IOException {
        try (StompClient client = StompClient.connect(plugins.port("stomp", node), "1.2")) {
            client.confirm("SEND", "create", "destination:/queue/TRAFFIC.LAST", "priority:1");
            client.confirm("SEND", "cancel", "destination:/queue/TRAFFIC.LAST", "priority:9");
            for (String target : List.of(COPIES, READER)) {
                client.write("SUBSCRIBE", "", "id:" + target, "destination:/queue/" + target);
                client.expectMessage("create");
                client.expectMessage("cancel");
            }
        }
    }
}
