package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Waystation;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests that the current release opens the node home directories and backups of earlier releases
 * without data loss. Also tests that the command and API output of the last release, on which
 * scripts rely, is unchanged.
 *
 * <p>The suite {@code upgrade} opens every form of the latest release, and one home and one backup
 * of each older release. The other forms of those are in the suite {@code old-releases}.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class ReleasedDataTest {

    @TempDir Path unpacked;

    @Test
    void standaloneHome() throws Exception {
        opensAndFinalizes(new Fixture(Released.LATEST, "single"));
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void raftCluster() throws Exception {
        opensAndFinalizes(new Fixture(Released.LATEST, "raft"));
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void syncClusterWithQuarantine() throws Exception {
        opensAndFinalizes(new Fixture(Released.LATEST, "sync"));
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void linkedSites() throws Exception {
        opensAndFinalizesSites(new Fixture(Released.LATEST, Fixture.SITES));
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void announcedReadersAndAPublishedAddress() throws Exception {
        opensGroups(Released.LATEST);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void duplicateWindowsKeepTheirKeys() throws Exception {
        recognizesStoredKeys(Released.LATEST);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void migrationFromRocketMqFinishes() throws Exception {
        finishesMigration(Released.LATEST);
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void backupRestoredToANewNode() throws Exception {
        restoresBackup(new Fixture(Released.LATEST, "single"));
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void backupRestoredToANewCluster() throws Exception {
        restoresBackup(new Fixture(Released.LATEST, "raft"));
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void encryptedClusterBackup() throws Exception {
        restoresClusterBackup(Released.LATEST);
    }

    /** This home has the most formats, including those of the controller and the quarantine. */
    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("upgrade")
    void syncClusterOfAnOlderRelease(Released release) throws Exception {
        opensAndFinalizes(new Fixture(release, "sync"));
    }

    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("upgrade")
    void backupOfAnOlderRelease(Released release) throws Exception {
        restoresBackup(new Fixture(release, "single"));
    }

    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("old-releases")
    void standaloneHomeOfAnOlderRelease(Released release) throws Exception {
        opensAndFinalizes(new Fixture(release, "single"));
    }

    @ParameterizedTest
    @MethodSource(Released.OLDER)
    @Tag("full")
    @Tag("old-releases")
    void raftClusterOfAnOlderRelease(Released release) throws Exception {
        opensAndFinalizes(new Fixture(release, "raft"));
    }

    @ParameterizedTest
    @MethodSource("olderFromLevelTwo")
    @Tag("full")
    @Tag("old-releases")
    void linkedSitesOfAnOlderRelease(Released release) throws Exception {
        opensAndFinalizesSites(new Fixture(release, Fixture.SITES));
    }

    @ParameterizedTest
    @MethodSource("olderFromLevelTwo")
    @Tag("full")
    @Tag("old-releases")
    void backupOfAnOlderCluster(Released release) throws Exception {
        restoresBackup(new Fixture(release, "raft"));
    }

    @ParameterizedTest
    @MethodSource("olderFromLevelThree")
    @Tag("full")
    @Tag("old-releases")
    void encryptedClusterBackupOfAnOlderRelease(Released release) throws Exception {
        restoresClusterBackup(release);
    }

    @ParameterizedTest
    @MethodSource("olderFromLevelFour")
    @Tag("full")
    @Tag("old-releases")
    void migrationOfAnOlderReleaseFinishes(Released release) throws Exception {
        finishesMigration(release);
    }

    @ParameterizedTest
    @MethodSource("olderFromLevelFive")
    @Tag("full")
    @Tag("old-releases")
    void brokerGroupsOfAnOlderRelease(Released release) throws Exception {
        opensGroups(release);
    }

    @ParameterizedTest
    @MethodSource("olderFromLevelFive")
    @Tag("full")
    @Tag("old-releases")
    void duplicateWindowsOfAnOlderRelease(Released release) throws Exception {
        recognizesStoredKeys(release);
    }

    static Stream<Released> olderFromLevelTwo() {
        return Released.older().filter(Released::hasLevelTwo);
    }

    static Stream<Released> olderFromLevelThree() {
        return Released.older().filter(Released::hasLevelThree);
    }

    static Stream<Released> olderFromLevelFour() {
        return Released.older().filter(Released::hasLevelFour);
    }

    static Stream<Released> olderFromLevelFive() {
        return Released.older().filter(Released::hasLevelFive);
    }

    private static void opensGroups(Released release) throws Exception {
        Fixture fixture = new Fixture(release, Fixture.GROUPS);
        try (Deployment nodes = deploy(fixture)) {
            fixture.openAndVerify(nodes);
        }
    }

    /** A window ends after eight hours, so the node runs at the time of the recording. */
    private static void recognizesStoredKeys(Released release) throws Exception {
        Fixture fixture = new Fixture(release, "single");
        try (Deployment nodes = deploy(fixture);
                ConsoleApi api = nodes.api()) {
            long recordedMs = fixture.unpack(nodes.directory()).data().dueMs();
            nodes.startWithClockOffset(Duration.ofMillis(recordedMs - System.currentTimeMillis()));
            nodes.awaitWritable();
            api.signIn();
            new DuplicateData(nodes, "").verifyStoredKeys(api);
        }
    }

    private static void finishesMigration(Released release) throws Exception {
        Fixture fixture = new Fixture(release, "single");
        try (Deployment nodes = deploy(fixture);
                ConsoleApi api = nodes.api()) {
            fixture.unpack(nodes.directory());
            nodes.reopen();
            nodes.start();
            api.signIn();
            new MigrationData(nodes).finish(api);
        }
    }

    private void restoresClusterBackup(Released release) throws Exception {
        Fixture fixture = new Fixture(release, "sync");
        Fixture.Expected expected = fixture.unpack(unpacked);
        Path passphrase =
                Files.writeString(unpacked.resolve("passphrase"), LevelThreeData.PASSPHRASE);
        try (Deployment nodes = deploy(fixture);
                ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            nodes.start();
            api.createUsers();
            nodes.awaitStable(Deployment.FIRST);
            CommandLine.Outcome restore =
                    CommandLine.run(
                            Map.of("WAYSTATION_PASSWORD", ConsoleApi.SECRET),
                            "",
                            "cluster",
                            "restore",
                            "--target=" + unpacked.resolve(Fixture.CLUSTER_BACKUPS),
                            "--passphrase-file=" + passphrase,
                            "--yes",
                            "--user=" + ConsoleApi.USER,
                            "--home=" + nodes.cluster().home(Deployment.FIRST));
            assertEquals(0, restore.code(), restore::toString);
            Deployment.eventually()
                    .until(() ->
                            nodes.run("cluster", "restore", "--status", "--json").contains("DONE"));

            expected.data().verify(client);
            fixture.verifyRestored(nodes, api, expected);
        }
    }

    private static void opensAndFinalizesSites(Fixture fixture) throws Exception {
        try (Deployment nodes = deploy(fixture)) {
            fixture.openAndVerify(nodes);
            assertSameOutput(fixture, nodes);
            // openAndVerify() switched the primary to site b. Site a is now the mirror, and the
            // mirror must be finalized first.
            nodes.finalizeUpgrade("a1");
            nodes.finalizeUpgrade("b1");
            nodes.switchOver("a");
        }
    }

    private void restoresBackup(Fixture fixture) throws Exception {
        Fixture.Expected expected = fixture.unpack(unpacked);
        try (Deployment nodes = deploy(fixture);
                ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            for (String node : nodes.nodes()) {
                nodes.runAt(node, "backup", "restore", unpacked.resolve(Fixture.BACKUP).toString());
            }
            // A node without a CA gets that of the backup, which its clients already trust.
            if (fixture.release().hasLevelThree()
                    && Files.exists(unpacked.resolve(Fixture.AUTHORITY))) {
                Files.copy(
                        unpacked.resolve(Fixture.AUTHORITY),
                        nodes.directory().resolve(Fixture.AUTHORITY));
            }
            nodes.reopen();
            nodes.start();
            expected.data().verify(client);
            assertEquals(FeatureLevel.LATEST.number(), nodes.featureLevel(Deployment.FIRST));
            fixture.verifyRestored(nodes, api, expected);
            if (nodes.isStandalone() && fixture.release() == Released.LATEST) {
                assertEquals(
                        Files.readAllLines(ExitCodes.GOLDEN),
                        ExitCodes.describe(Release.CURRENT, nodes));
            }
        }
    }

    private static void assertSameOutput(Fixture fixture, Deployment nodes) throws Exception {
        if (fixture.release() != Released.LATEST) {
            return;
        }
        List<String> golden = Files.readAllLines(fixture.shapes());
        OutputShapes first = new OutputShapes(fixture, nodes);
        if (first.missingOf(golden).isEmpty()) {
            return;
        }
        // Retry the comparison. Metrics and history are sampled periodically, so some expected
        // output lines appear only after a while.
        Deployment.eventually()
                .untilAsserted(() ->
                        assertEquals(List.of(), first.reread(fixture, nodes).missingOf(golden)));
    }

    /**
     * Asserts that the name of the deleted group g2 cannot be reused. Only the controller's stored
     * topology records the deletion.
     */
    private static void assertDeletedGroupIsRemembered(Deployment nodes) {
        String create = "broker-group create %s --members=n1 --strategy=raft --dry-run";
        nodes.query(create.formatted("g3").split(" ", -1));
        assertEquals(
                1, nodes.attempt(Deployment.FIRST, create.formatted("g2").split(" ", -1)).code());
    }

    private static void opensAndFinalizes(Fixture fixture) throws Exception {
        try (Deployment nodes = deploy(fixture);
                ConsoleApi api = nodes.api()) {
            fixture.openAndVerify(nodes);
            assertSameOutput(fixture, nodes);
            if (fixture.release().hasLevelTwo() && fixture.name().equals("raft")) {
                assertDeletedGroupIsRemembered(nodes);
            }

            api.signIn();
            nodes.query(nodes.finalization(Deployment.FIRST, "--dry-run"));
            assertThrows(
                    IOException.class,
                    () -> api.post("/cluster/finalize-upgrade", Map.of("dryRun", true)));
            assertEquals(
                    1,
                    nodes.attempt(
                                    Deployment.FIRST,
                                    "cluster",
                                    "finalize-upgrade",
                                    "--ignore-node=n9")
                            .code());
            assertEquals(Released.LATEST.level(), nodes.featureLevel(Deployment.FIRST));

            nodes.finalizeUpgrade(Deployment.FIRST);
            Deployment.eventually()
                    .untilAsserted(() -> {
                        JsonNode status = api.get("/cluster");
                        assertEquals(
                                Set.of(FeatureLevel.LATEST.toString()),
                                Set.copyOf(status.findValuesAsText("featureLevel")));
                        assertEquals(1, Set.copyOf(status.findValuesAsText("clusterId")).size());
                    });
            assertTrue(api.get("/audit").findValuesAsText("action").contains("FINALIZE_UPGRADE"));
        }
    }

    private static Deployment deploy(Fixture fixture) {
        return fixture.deploy(Release.CURRENT, ServerKind.WAYSTATION.newDirectory());
    }
}
