package io.waystation.launcher.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.StagedRestore;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tests the installation of a staged restore, with a crash after each of its steps. */
final class RestoreSwitchTest {
    private static final Map<String, String> BEFORE =
            Map.ofEntries(
                    Map.entry("groups/g1/log", "old g1"),
                    Map.entry("groups/gone/log", "old gone"),
                    Map.entry("groups/g1.members", "n1"),
                    Map.entry("groups/g1.restored-1/log", "older g1"),
                    Map.entry("controller/raft", "old controller"),
                    Map.entry("cluster.properties", "old id"),
                    Map.entry("topology", "old topology"),
                    Map.entry("management/audit", "audit log"),
                    Map.entry("restore-staged/data/groups/g1/log", "new g1"),
                    Map.entry("restore-staged/data/groups/g1.members", "n1+n2"),
                    Map.entry("restore-staged/data/topology", "new topology"),
                    Map.entry("restore-staged/data/new-node", "clusterId=abc"));

    private static final Map<String, String> AFTER =
            Map.ofEntries(
                    Map.entry("groups/g1/log", "new g1"),
                    Map.entry("groups/g1.members", "n1+n2"),
                    Map.entry("groups/g1.restored-1/log", "older g1"),
                    Map.entry("groups/g1.restored-2/log", "old g1"),
                    Map.entry("groups/gone.restored-1/log", "old gone"),
                    Map.entry("topology", "new topology"),
                    Map.entry("new-node", "clusterId=abc"),
                    Map.entry("management/audit", "audit log"),
                    Map.entry("replaced-abc/groups/g1.members", "n1"),
                    Map.entry("replaced-abc/controller/raft", "old controller"),
                    Map.entry("replaced-abc/cluster.properties", "old id"),
                    Map.entry("replaced-abc/topology", "old topology"));

    @TempDir Path directory;

    @Test
    void anUndecidedRestoreChangesNothing() throws IOException {
        Home home = prepare("undecided");
        new RestoreSwitch(home).runIfDecided();
        assertEquals(BEFORE, files(home));
    }

    @Test
    void theNextStartCompletesTheSwitchAfterACrashAtAnyStep() throws IOException {
        for (int completed = 0; ; completed++) {
            Home home = prepare("crash-" + completed);
            Files.writeString(new StagedRestore(home.data()).decided(), "abc");
            List<RestoreSwitch.Step> steps = new RestoreSwitch(home).steps();
            for (RestoreSwitch.Step step : steps.subList(0, completed)) {
                step.run();
            }
            new RestoreSwitch(home).runIfDecided();
            assertEquals(new TreeMap<>(AFTER), files(home), "after step " + completed);
            if (completed == steps.size()) {
                return;
            }
        }
    }

    @Test
    void anOfflineRestoreReplacesAnUndecidedOneAndSparesOtherStandaloneGroups() throws IOException {
        Home home = prepare("offline");
        RestoreSwitch installer = new RestoreSwitch(home);
        Path store = Files.createDirectories(installer.draft().content().resolve("groups/g1"));
        Files.writeString(store.resolve("log"), "offline g1");

        installer.decideDraft(false);
        installer.runIfDecided();

        assertEquals("offline g1", files(home).get("groups/g1/log"));
        assertEquals("old g1", files(home).get("groups/g1.restored-2/log"));
        assertEquals("old gone", files(home).get("groups/gone/log"));
    }

    @Test
    void aStandaloneNodeGetsANewIdAndKeepsItsLevelAfterACrashAtAnyStep() throws IOException {
        String former = "featureLevel=6\nclusterId=former\nconfirmedId=former\n";
        for (int completed = 0; ; completed++) {
            Home home = prepare("standalone-" + completed);
            StagedRestore staged = new StagedRestore(home.data());
            Files.delete(staged.content().resolve(StagedRestore.NEW_NODE));
            Files.writeString(home.data().resolve("cluster.properties"), former);
            Files.writeString(staged.decided(), "abc");
            List<RestoreSwitch.Step> steps = new RestoreSwitch(home).steps();
            for (RestoreSwitch.Step step : steps.subList(0, completed)) {
                step.run();
            }
            new RestoreSwitch(home).runIfDecided();
            assertLinesMatch(
                    List.of("featureLevel=6", "clusterId = [\\w-]{36}", "confirmedId = [\\w-]{36}"),
                    Files.readAllLines(home.data().resolve("cluster.properties")));
            String id =
                    SettingsFile.values(home.data().resolve("cluster.properties"))
                            .getOrDefault("confirmedId", "");
            assertTrue(staged.isOwnCluster(id) && staged.isOwnCluster("former"));
            assertEquals(former, files(home).get("replaced-abc/cluster.properties"));
            if (completed == steps.size()) {
                return;
            }
        }
    }

    private Home prepare(String name) throws IOException {
        Home home = new Home(directory.resolve(name));
        for (Map.Entry<String, String> file : BEFORE.entrySet()) {
            Path path = home.data().resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        return home;
    }

    private static Map<String, String> files(Home home) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(home.data())) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                files.put(home.data().relativize(path).toString(), Files.readString(path));
            }
        }
        return files;
    }
}
