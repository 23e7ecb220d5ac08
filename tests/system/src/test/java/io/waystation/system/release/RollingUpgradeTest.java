package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.drill.PlannedLoad;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.time.Duration;

/**
 * Tests a rolling upgrade of three nodes from an earlier release while a producer sends. The nodes
 * are upgraded one by one, downgraded and upgraded again, and the upgrade is then finalized. No
 * send may fail and no message may be lost.
 */
@Tag("full")
@Tag("upgrade")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class RollingUpgradeTest {

    private static final Duration DELAY = Duration.ofSeconds(30);

    @Test
    void sync() throws Exception {
        roll(Released.FIRST, "sync", 3);
    }

    @Test
    void raft() throws Exception {
        roll(Released.FIRST, "raft", 1);
    }

    @Test
    void standalone() throws Exception {
        roll(Released.FIRST, "single", 1);
    }

    @Test
    void syncFromTheSecondRelease() throws Exception {
        roll(Released.SECOND, "sync", 3);
    }

    @Test
    void raftWithTlsFromTheSecondRelease() throws Exception {
        roll(Released.SECOND, "raft", 1);
    }

    @Test
    void standaloneFromTheSecondRelease() throws Exception {
        roll(Released.SECOND, "single", 1);
    }

    @Test
    void syncFromTheThirdRelease() throws Exception {
        roll(Released.THIRD, "sync", 3);
    }

    @Test
    void raftWithTlsFromTheThirdRelease() throws Exception {
        roll(Released.THIRD, "raft", 1);
    }

    @Test
    void standaloneFromTheThirdRelease() throws Exception {
        roll(Released.THIRD, "single", 1);
    }

    private static void roll(Released from, String strategy, int groups) throws Exception {
        try (Deployment nodes =
                        new Deployment(
                                from.installed(),
                                strategy,
                                groups,
                                ServerKind.WAYSTATION.newDirectory());
                ConsoleApi api = nodes.api()) {
            nodes.start();
            if (from.hasLevelTwo()) {
                api.createUsers();
                if (strategy.equals("raft")) {
                    nodes.enforceTls(api);
                }
            }
            try (PlannedLoad load = new PlannedLoad(nodes.clientOptions(), "Load")) {
                upgradeDowngradeAndUpgrade(from, nodes, api, load);
                assertEquals(from.level(), nodes.featureLevel(Deployment.FIRST));
                nodes.finalizeUpgrade(Deployment.FIRST);
                load.awaitMore();
                // Restart a node, to test the first election and the first node start after
                // finalization has raised the feature level.
                nodes.install(Deployment.FIRST, Release.CURRENT);
                load.awaitMore();
                load.check();
            }
            verifyLevelThree(from, nodes, api);
            for (ClusterPlan.Group group : nodes.cluster().plan().placement()) {
                nodes.cluster().awaitSameState(group.name(), Deployment.TIMEOUT);
            }
            nodes.assertNothingWasUndecodable();
            String finalized = "Feature level " + FeatureLevel.LATEST;
            for (String node : nodes.nodes()) {
                assertTrue(
                        nodes.log(node).stream().anyMatch(line -> line.contains(finalized)), node);
            }
        }
    }

    private static void upgradeDowngradeAndUpgrade(
            Released from, Deployment nodes, ConsoleApi api, PlannedLoad load) throws Exception {
        Release previous = from.installed();
        // The application keeps the JMS jar of the previous release.
        JmsData jms = new JmsData(nodes, previous, "New");
        try (Waystation client = nodes.connect()) {
            SampleData fromOld = SampleData.write(client, "Old", DELAY);
            installEverywhere(nodes, Release.CURRENT, load);
            fromOld.verify(client);
            if (from.hasLevelTwo()) {
                api.signIn();
                jms.write(api);
            } else {
                api.createUsers();
            }
            if (from.hasLevelThree()) {
                new LevelThreeData(nodes, previous).write(api);
            }
            SampleData fromNew = SampleData.write(client, "New", DELAY);

            installEverywhere(nodes, previous, load);
            fromNew.verify(client);
            api.signIn();
            assertTrue(api.get("/audit").findValuesAsText("action").contains("ADD_CLIENT_USER"));
            if (from.hasLevelTwo()) {
                jms.verify(api);
            }
            verifyLevelThree(from, nodes, api);

            installEverywhere(nodes, Release.CURRENT, load);
        }
    }

    private static void verifyLevelThree(Released from, Deployment nodes, ConsoleApi api)
            throws Exception {
        if (from.hasLevelThree()) {
            api.signIn();
            new LevelThreeData(nodes, from.installed()).verify(api);
        }
    }

    private static void installEverywhere(Deployment nodes, Release release, PlannedLoad load) {
        for (String node : nodes.nodes()) {
            nodes.install(node, release);
            load.awaitMore();
            if (node.equals(Deployment.FIRST) && !nodes.isStandalone()) {
                // Move all masters to this node, so that masters on the newly installed release
                // replicate to slaves on the other release.
                nodes.cluster()
                        .plan()
                        .placement()
                        .forEach(group -> nodes.makeMaster(group.name(), node));
                load.awaitMore();
                String upgraded = release.equals(Release.CURRENT) ? node : nodes.nodes().getLast();
                assertFinalizationIsRefused(nodes, upgraded);
            }
        }
    }

    private static void assertFinalizationIsRefused(Deployment nodes, String node) {
        String reason = "runs an older release";
        Deployment.eventually()
                .until(
                        () -> nodes.attempt(node, "cluster", "finalize-upgrade", "--dry-run"),
                        preview -> preview.err().contains(reason));
        Outcome refused = nodes.attempt(node, "cluster", "finalize-upgrade");
        assertTrue(refused.code() == 1 && refused.err().contains(reason), refused::toString);
    }
}
