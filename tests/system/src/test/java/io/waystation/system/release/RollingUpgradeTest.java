package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Waystation;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.drill.PlannedLoad;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Three nodes of the previous release are upgraded one by one, downgraded, upgraded again and
 * finalized, while a producer sends. No send fails and nothing is lost.
 */
@Tag("full")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class RollingUpgradeTest {

    private static final Duration DELAY = Duration.ofSeconds(30);

    /** What either release logs when it cannot decode something. */
    private static final Pattern UNDECODABLE =
            Pattern.compile(
                    "not understood|this version does not know|newer release|dropped a"
                            + " message|(message|command|record) of (version|kind)");

    @Test
    void sync() throws Exception {
        roll("sync", 3);
    }

    @Test
    void raft() throws Exception {
        roll("raft", 1);
    }

    @Test
    void standalone() throws Exception {
        roll("single", 1);
    }

    private static void roll(String strategy, int groups) throws Exception {
        Release previous = Release.previous();
        try (Deployment nodes =
                        new Deployment(
                                previous, strategy, groups, ServerKind.WAYSTATION.emptyFolder());
                ConsoleApi api = nodes.api()) {
            nodes.start();
            try (Waystation client = nodes.connect();
                    PlannedLoad load = new PlannedLoad(nodes.cluster().nameServers(), "Load")) {
                SampleData fromOld = SampleData.write(client, "Old", DELAY);
                installEverywhere(nodes, Release.CURRENT, load);
                fromOld.verify(client);
                api.createUsers();
                SampleData fromNew = SampleData.write(client, "New", DELAY);

                installEverywhere(nodes, previous, load);
                fromNew.verify(client);
                api.signIn();
                assertTrue(
                        api.get("/audit").findValuesAsText("action").contains("ADD_CLIENT_USER"));

                installEverywhere(nodes, Release.CURRENT, load);
                nodes.run("cluster", "finalize-upgrade");
                load.awaitMore();
                load.check();
            }
            nodes.cluster()
                    .plan()
                    .placement()
                    .forEach(
                            group ->
                                    nodes.cluster()
                                            .awaitSameState(group.name(), Deployment.TIMEOUT));
            for (String node : nodes.nodes()) {
                List<String> log =
                        Files.readAllLines(
                                nodes.folder().resolve(node).resolve("log/waystation.log"));
                assertEquals(List.of(), log.stream().filter(UNDECODABLE.asPredicate()).toList());
                assertTrue(
                        log.stream()
                                .anyMatch(
                                        line ->
                                                line.contains(
                                                        "Feature level " + FeatureLevel.LATEST)),
                        node);
            }
        }
    }

    private static void installEverywhere(Deployment nodes, Release release, PlannedLoad load) {
        for (String node : nodes.nodes()) {
            nodes.install(node, release);
            load.awaitMore();
            if (node.equals(Deployment.FIRST) && !nodes.isStandalone()) {
                // So that a master of each release serves slaves of the other.
                nodes.cluster()
                        .plan()
                        .placement()
                        .forEach(group -> makeMaster(nodes, group.name(), node));
                load.awaitMore();
                String upgraded = release.equals(Release.CURRENT) ? node : nodes.nodes().getLast();
                Deployment.eventually()
                        .untilAsserted(
                                () -> {
                                    Outcome refused =
                                            nodes.attempt(upgraded, "cluster", "finalize-upgrade");
                                    assertTrue(
                                            refused.code() == 1
                                                    && refused.err()
                                                            .contains("runs an older release"),
                                            refused::toString);
                                });
            }
        }
    }

    private static void makeMaster(Deployment nodes, String group, String node) {
        Deployment.eventually()
                .until(
                        () ->
                                nodes.cluster()
                                                .status()
                                                .master(group)
                                                .orElseThrow()
                                                .node()
                                                .equals(node)
                                        || nodes.attempt(
                                                                node,
                                                                "broker-group",
                                                                "hand-over",
                                                                group,
                                                                node)
                                                        .code()
                                                == 0);
        nodes.cluster().awaitInSync(Deployment.TIMEOUT);
    }
}
