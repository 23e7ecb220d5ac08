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
 * Tests a rolling upgrade of three nodes from the last release while a producer sends. The nodes
 * are upgraded one by one, downgraded and upgraded again, and the upgrade is then finalized. No
 * send may fail and no message may be lost.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class RollingUpgradeTest {

    private static final Duration DELAY = Duration.ofSeconds(30);

    @Test
    @Tag("full")
    @Tag("upgrade")
    void sync() throws Exception {
        roll("sync", 3);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void raft() throws Exception {
        roll("raft", 1);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void standalone() throws Exception {
        roll("single", 1);
    }

    private static void roll(String strategy, int groups) throws Exception {
        try (Deployment nodes =
                        new Deployment(
                                Released.LATEST.installed(),
                                strategy,
                                groups,
                                ServerKind.WAYSTATION.newDirectory());
                ConsoleApi api = nodes.api()) {
            nodes.start();
            api.createUsers();
            if (strategy.equals("raft")) {
                nodes.enforceTls(api);
            }
            try (PlannedLoad load = new PlannedLoad(nodes.clientOptions(), "Load")) {
                upgradeDowngradeAndUpgrade(nodes, api, load);
                assertEquals(Released.LATEST.level(), nodes.featureLevel(Deployment.FIRST));
                nodes.finalizeUpgrade(Deployment.FIRST);
                load.awaitMore();
                // Restart a node, to test the first election and the first node start after
                // finalization has raised the feature level.
                nodes.install(Deployment.FIRST, Release.CURRENT);
                load.awaitMore();
                load.check();
            }
            verifyLevelThree(nodes, api);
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
            Deployment nodes, ConsoleApi api, PlannedLoad load) throws Exception {
        Release previous = Released.LATEST.installed();
        // The application keeps the JMS jar of the previous release.
        JmsData jms = new JmsData(nodes, previous, "New");
        try (Waystation client = nodes.connect()) {
            SampleData fromOld = SampleData.write(client, "Old", DELAY);
            new DuplicateData(nodes, "Old").write(api);
            installEverywhere(nodes, Release.CURRENT, load);
            fromOld.verify(client);
            api.signIn();
            jms.write(api);
            new LevelThreeData(nodes, previous).write(api);
            new LevelFourData(nodes).write(api);
            new DuplicateData(nodes, "Old").verifyStoredKeys(api);
            new DuplicateData(nodes, "New").write(api);
            SampleData fromNew = SampleData.write(client, "New", DELAY);

            installEverywhere(nodes, previous, load);
            fromNew.verify(client);
            api.signIn();
            assertTrue(
                    api.get("/audit?words=ADD_CLIENT_USER")
                            .findValuesAsText("action")
                            .contains("ADD_CLIENT_USER"));
            jms.verify(api);
            verifyLevelThree(nodes, api);
            new LevelFourData(nodes).verify(api);
            new DuplicateData(nodes, "New").verifyStoredKeys(api);

            installEverywhere(nodes, Release.CURRENT, load);
        }
    }

    private static void verifyLevelThree(Deployment nodes, ConsoleApi api) throws Exception {
        api.signIn();
        new LevelThreeData(nodes, Released.LATEST.installed()).verify(api);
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
