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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;

/**
 * Tests a rolling upgrade of three nodes from an earlier release while a producer sends. The nodes
 * are upgraded one by one, downgraded and upgraded again, and the upgrade is then finalized. No
 * send may fail and no message may be lost. If the release has the latest feature level,
 * finalization changes nothing.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class RollingUpgradeTest {

    private static final Duration DELAY = Duration.ofSeconds(30);

    @Test
    @Tag("full")
    @Tag("upgrade")
    void sync() throws Exception {
        roll(Released.LATEST, "sync", 3);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void raft() throws Exception {
        roll(Released.LATEST, "raft", 1);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void standalone() throws Exception {
        roll(Released.LATEST, "single", 1);
    }

    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("old-releases")
    void syncFromAnOlderRelease(Released from) throws Exception {
        roll(from, "sync", 3);
    }

    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("old-releases")
    void raftFromAnOlderRelease(Released from) throws Exception {
        roll(from, "raft", 1);
    }

    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("old-releases")
    void standaloneFromAnOlderRelease(Released from) throws Exception {
        roll(from, "single", 1);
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
            if (from.hasLevelFive()) {
                new DuplicateData(nodes, "Old").write(api);
            }
            installEverywhere(from, nodes, Release.CURRENT, load);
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
            if (from.hasLevelFour()) {
                new LevelFourData(nodes).write(api);
            }
            if (from.hasLevelFive()) {
                new DuplicateData(nodes, "Old").verifyStoredKeys(api);
                new DuplicateData(nodes, "New").write(api);
            }
            SampleData fromNew = SampleData.write(client, "New", DELAY);

            installEverywhere(from, nodes, previous, load);
            fromNew.verify(client);
            api.signIn();
            assertTrue(
                    api.get("/audit?words=ADD_CLIENT_USER")
                            .findValuesAsText("action")
                            .contains("ADD_CLIENT_USER"));
            if (from.hasLevelTwo()) {
                jms.verify(api);
            }
            verifyLevelThree(from, nodes, api);
            if (from.hasLevelFour()) {
                new LevelFourData(nodes).verify(api);
            }
            if (from.hasLevelFive()) {
                new DuplicateData(nodes, "New").verifyStoredKeys(api);
            }

            installEverywhere(from, nodes, Release.CURRENT, load);
        }
    }

    private static void verifyLevelThree(Released from, Deployment nodes, ConsoleApi api)
            throws Exception {
        if (from.hasLevelThree()) {
            api.signIn();
            new LevelThreeData(nodes, from.installed()).verify(api);
        }
    }

    private static void installEverywhere(
            Released from, Deployment nodes, Release release, PlannedLoad load) {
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
                if (from.level() < FeatureLevel.LATEST.number()) {
                    String upgraded =
                            release.equals(Release.CURRENT) ? node : nodes.nodes().getLast();
                    assertFinalizationIsRefused(nodes, upgraded);
                }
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
