package io.waystation.simulation.restore;

import static io.waystation.simulation.restore.ClusterRestoreTest.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupSettings;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests that no backup is unencrypted unless an operator has asked for that. */
final class BackupPassphraseTest {
    private static final String REFUSAL = "--no-encryption";
    private static final String SCHEDULE = "/cluster-backups/schedule";
    private static final String FINALIZE = "/cluster/finalize-upgrade";
    private static final String FIRST = "the first recovery passphrase";
    private static final String SECOND = "the second recovery passphrase";

    @TempDir private Path directory;

    @Test
    void aBackupNeedsAPassphraseOrConsent() throws Exception {
        try (EmbeddedCluster cluster = standalone(Map.of());
                ApiPort port = new ApiPort(cluster.nodes.getFirst())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            port.signInAsAdministrator();
            Path plain = directory.resolve("plain");
            String target = "--target=" + Files.createDirectory(directory.resolve("target"));

            assertRefused(REFUSAL, () -> node.execute("backup", "create", "--to=" + plain));
            assertFalse(Files.exists(plain));
            assertRefused(REFUSAL, () -> node.execute("backup", "schedule", target));

            node.execute("backup", "create", "--to=" + plain, "--no-encryption");
            assertFalse(BackupSettings.hasPassphrase(plain.resolve(BackupSettings.IN_BACKUP)));
            Path sealed = directory.resolve("sealed");
            Path file = Files.writeString(directory.resolve("passphrase"), FIRST);
            node.execute("backup", "create", "--to=" + sealed, "--passphrase-file=" + file);
            assertOpensOnlyWith(FIRST, sealed);

            // The consent of the schedule holds for its later changes, and for nothing else.
            node.execute("backup", "schedule", target, "--interval-minutes=0", "--no-encryption");
            node.execute("backup", "schedule", "--keep=3");
            assertRefused(
                    REFUSAL,
                    () -> node.execute("backup", "create", "--to=" + directory.resolve("more")));
        }
    }

    @Test
    @Tag("full")
    @Tag("backup")
    void theRecoveryPassphraseServesAllBackupsAndIsNotStored() throws Exception {
        try (EmbeddedCluster cluster = standalone(Map.of())) {
            NodeApi admin = cluster.admin();
            admin.put("/secrets/passphrase", Map.of("passphrase", FIRST));
            Path backup = backUpNode(cluster, "sealed", Map.of());
            assertOpensOnlyWith(FIRST, backup);
            Path plain = backUpNode(cluster, "plain", Map.of("passphrase", ""));
            assertEquals(
                    List.of(),
                    BackupSettings.read(plain.resolve(BackupSettings.IN_BACKUP), "")
                            .values()
                            .keySet()
                            .stream()
                            .filter(key -> key.contains("passphrase"))
                            .toList());

            String target = Files.createDirectory(directory.resolve("target")).toString();
            admin.put(SCHEDULE, Map.of("location", target));
            Restores.awaitClusterBackups(cluster, 1);
            assertEquals(List.of(0, 1, 0), readable(admin, target));

            admin.put("/secrets/passphrase", Map.of("passphrase", SECOND));
            Restores.awaitClusterBackups(cluster, 2);
            assertEquals(List.of(0, 1, 1), readable(admin, target));
            Path later = backUpNode(cluster, "later", Map.of());
            assertOpensOnlyWith(SECOND, later);
            assertFalse(
                    BackupSettings.read(later.resolve(BackupSettings.IN_BACKUP), SECOND)
                            .values()
                            .values()
                            .toString()
                            .contains(SECOND));
        }
    }

    @Test
    @Tag("full")
    @Tag("backup")
    void aScheduledNodeBackupWithoutAPassphraseRaisesAnAlarm() throws Exception {
        Path sets = Files.createDirectory(directory.resolve("sets"));
        try (EmbeddedCluster cluster = standalone(Map.of("backup.directory", sets.toString()))) {
            cluster.await(
                    "the alarm",
                    () -> cluster.admin().get("/alarms").toString().contains("BACKUP_FAILED"));
            try (Stream<Path> files = Files.walk(sets)) {
                assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
            }
        }
    }

    @Test
    void anUpgradedClusterKeepsItsBackupsUntilAnOperatorHasChosen() throws Exception {
        try (EmbeddedCluster cluster = standalone(Map.of())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            node.stop();
            Path file = node.data().resolve("cluster.properties");
            Files.writeString(
                    file, Files.readString(file).replaceAll("featureLevel=\\d+", "featureLevel=6"));
            cluster.start(0);
            cluster.send("served");
            NodeApi admin = cluster.admin();
            assertFalse(admin.get("/cluster").toString().contains("BACKUP_ENCRYPTION"));

            backUpNode(cluster, "before", Map.of());
            cluster.await(
                    "the choice",
                    () -> admin.get("/cluster").toString().contains("BACKUP_ENCRYPTION"));
            assertRefused(
                    "--choose BACKUP_ENCRYPTION=required|optional",
                    () -> admin.post(FINALIZE, Map.of()));
            String target = Files.createDirectory(directory.resolve("target")).toString();
            admin.put(SCHEDULE, Map.of("location", target, "intervalMinutes", 0));
            assertRefused(
                    "--choose BACKUP_ENCRYPTION=optional.",
                    () -> admin.post(FINALIZE, choice("required")));

            admin.post(FINALIZE, choice("optional"));
            assertEquals("optional", admin.get("/settings").path("BACKUP_ENCRYPTION").asText());
            backUpNode(cluster, "after", Map.of());
            admin.post("/settings", Map.of("BACKUP_ENCRYPTION", "required"));
            assertRefused(REFUSAL, () -> backUpNode(cluster, "refused", Map.of()));
        }
    }

    private static Map<String, ?> choice(String value) {
        return Map.of("choices", Map.of("BACKUP_ENCRYPTION", value, "GRPC_NAMESPACES", "separate"));
    }

    private EmbeddedCluster standalone(Map<String, String> settings) throws Exception {
        return new EmbeddedCluster(directory, Shape.STANDALONE, 1, settings);
    }

    private Path backUpNode(EmbeddedCluster cluster, String name, Map<String, String> options)
            throws Exception {
        Map<String, String> request = new HashMap<>(options);
        request.put("to", directory.resolve(name).toString());
        cluster.admin().post("/backups", request);
        cluster.await(
                "the backup",
                () ->
                        cluster.admin().get("/backups").findValuesAsText("state").stream()
                                .allMatch("DONE"::equals));
        return directory.resolve(name);
    }

    /** Counts the backups that no passphrase, the first and the second one open. */
    private static List<Integer> readable(NodeApi admin, String location) {
        return Stream.of("", FIRST, SECOND)
                .map(each -> Map.of("target", Map.of("location", location, "passphrase", each)))
                .map(request -> admin.post("/restore/backups", request).path("backups").size())
                .toList();
    }

    private static void assertOpensOnlyWith(String passphrase, Path backup) throws Exception {
        Path file = backup.resolve(BackupSettings.IN_BACKUP);
        assertThrows(WaystationException.class, () -> BackupSettings.read(file, ""));
        assertTrue(BackupSettings.read(file, passphrase).values().containsKey("account.admin"));
    }
}
