package io.waystation.management.security.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.file.Marker;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.store.BackupSettings;
import io.waystation.management.core.conversion.OldFiles;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.ManualController;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.recovery.transfer.MirroredSections;
import io.waystation.management.recovery.transfer.SiteSettings;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Tests that users, tokens and the access control switch survive power failures and lost files. */
final class SecurityDurabilityTest {
    private static final String TOKEN = "token.1234";
    private static final String DATABASE = "data/management/management.mv.db";
    private static final String KEY_VALUES = "data/management/key-values";
    private static final String COPY = "data/client-access";
    private static final String IMAGE = "data/metadata";
    private static final String SPARE = "data/metadata.spare";

    @TempDir Path directory = Path.of("");
    private Path home = Path.of("");

    /** The components of a standalone node, wired together as the management service wires them. */
    private static final class Node implements AutoCloseable {
        final NodeAccess access;
        final NodeMetadata metadata;
        final KeyValueCache store;

        Node(Path home) {
            Path data = home.resolve("data");
            metadata = NodeMetadata.standalone(data);
            store = metadata.store();
            access =
                    new NodeAccess(
                            data,
                            store,
                            () -> {},
                            SecretCipher.disabled(),
                            new NetworkGuard(false, false, ClusterFeatures.latest(), List::of));
            access.storeStartupRules();
        }

        List<String> damagedFiles() {
            return metadata.alarms().stream().map(ReplicaAlarm::subject).toList();
        }

        void change(UnaryOperator<Map<String, String>> work) {
            store.change(now -> work.apply(now.values()));
        }

        void restrictAccess() {
            change(seen -> ClientUserChanges.control(seen, true));
            change(seen -> ClientUserChanges.remove(seen, "former"));
            change(_ -> Map.of(TOKEN, ""));
        }

        void assertRestricted() {
            assertTrue(access.rules().isOn(), "access control is on");
            assertEquals(Set.of("shop", StoredClientUsers.NODE), access.rules().users().keySet());
            assertTrue(StoredClientUsers.isOn(store.current().values()));
            assertFalse(store.current().values().containsKey(TOKEN), "the token is back");
            assertEquals(Optional.empty(), access.lockout());
        }

        @Override
        public void close() {
            access.close();
            metadata.close();
        }
    }

    @BeforeEach
    void createUsers() throws IOException {
        home = directory.resolve("home");
        Files.createDirectories(home.resolve("etc"));
        Files.createDirectories(home.resolve("data"));
        try (Node node = new Node(home)) {
            node.change(_ -> Map.of(TOKEN, "a token", "account.ada", "hash-of-ada"));
            node.change(seen ->
                    ClientUserChanges.add(
                            seen,
                            List.of(new NewClientUser(user("shop"), "secret-of-the-shop")),
                            ClusterFeatures.latest()));
            node.change(seen ->
                    ClientUserChanges.add(
                            seen,
                            List.of(new NewClientUser(user("former"), "a-former-secret")),
                            ClusterFeatures.latest()));
        }
    }

    private static ClientUser user(String name) {
        return new ClientUser(name, false, Map.of(), Map.of());
    }

    @Test
    void aChangeFromTheOtherSiteIsInForceWhenItsMergeReturns(@TempDir Path otherData) {
        try (Node node = new Node(home);
                NodeMetadata other = NodeMetadata.standalone(otherData)) {
            SiteSettings own = link(node.store);
            SiteSettings mirror = link(other.store());
            node.change(_ -> Map.of("account.ada", "", TOKEN, ""));
            own.merge(mirror.export(), true);
            mirror.merge(own.export(), false);
            other.store().change(seen -> ClientUserChanges.control(seen.values(), true));
            other.store().change(seen -> ClientUserChanges.remove(seen.values(), "former"));
            assertFalse(node.access.rules().isOn());

            own.merge(mirror.export(), true);

            node.assertRestricted();
        }
    }

    private static SiteSettings link(KeyValueCache store) {
        return new SiteSettings(
                store,
                new MirroredSections(Optional.empty(), () -> SiteConfiguration.NONE, _ -> false),
                _ -> {},
                InstantSource.system());
    }

    @Test
    void changesSurviveAPowerFailure() throws IOException {
        Path image;
        try (Node node = new Node(home)) {
            image = imageAfterPowerFailure(node::restrictAccess);
        }

        try (Node node = new Node(image)) {
            node.assertRestricted();
        }
        Files.delete(image.resolve(IMAGE));
        try (Node node = new Node(image)) {
            node.assertRestricted();
        }
    }

    @Test
    void theCopyOfAClusterNodeSurvivesAPowerFailure() throws IOException {
        ManualController controller = new ManualController();
        controller.set(99, Map.of("account.ada", "new"));
        Path image = imageAfterPowerFailure(controller.node(home.resolve("data")).store()::refresh);
        assertEquals(
                controller.state.keyValues(),
                controller.node(image.resolve("data")).store().current());
    }

    @ParameterizedTest
    @CsvSource({
        DATABASE + ",delete",
        DATABASE + ",empty",
        DATABASE + ",zero",
        DATABASE + ",flip",
        KEY_VALUES + ",delete",
        KEY_VALUES + ",empty",
        KEY_VALUES + ",flip",
        COPY + ",delete",
        COPY + ",empty",
        COPY + ",flip",
        IMAGE + ",delete",
        IMAGE + ",empty",
        IMAGE + ",flip",
        SPARE + ",delete",
        SPARE + ",zero"
    })
    void oneLostFileLosesNothingAndIsRepaired(String file, String damage)
            throws IOException, SQLException {
        KeyValues before = restrictAccess();
        boolean isOld = !file.startsWith(IMAGE);
        if (isOld) {
            OldFiles.write(home.resolve("data"), before);
        }
        damage(home.resolve(file), damage);

        try (Node node = new Node(home)) {
            node.assertRestricted();
            assertEquals(before.values(), node.store.current().values());
            boolean isReported =
                    file.equals(DATABASE) || !(file.equals(COPY) || damage.equals("delete"));
            assertEquals(
                    isReported ? List.of(home.resolve(file).toFile().getName()) : List.of(),
                    node.damagedFiles());
        }
        assertTrue(
                Files.readString(home.resolve(isOld ? IMAGE : file), StandardCharsets.ISO_8859_1)
                        .contains("secret-of-the-shop"));
    }

    @Test
    void aDamagedImageRefusesClientsEvenWithoutTheMarker() throws IOException {
        KeyValues _ = restrictAccess();
        damage(home.resolve(IMAGE), "flip");
        damage(home.resolve(SPARE), "empty");
        Files.delete(Marker.ACCESS_CONTROL.of(home.resolve("data")));
        Files.delete(home.resolve("data/client-keys"));
        try (Node node = new Node(home)) {
            assertEquals(List.of("metadata", "metadata.spare"), node.damagedFiles());
            node.change(_ -> Map.of("account.new", "hash"));
        }
        try (Node node = new Node(home)) {
            assertTrue(node.access.lockout().isPresent());
        }
        assertTrue(Files.exists(home.resolve(IMAGE + ".damaged")));
    }

    @Test
    void inAnOldHomeClientUsersSurviveTheLossOfTheAccounts() throws IOException, SQLException {
        OldFiles.write(home.resolve("data"), restrictAccess());
        damage(home.resolve(DATABASE), "zero");
        damage(home.resolve(KEY_VALUES), "zero");
        try (Node node = new Node(home)) {
            node.change(_ -> Map.of("account.new", "hash"));
            node.assertRestricted();
            assertFalse(node.store.current().values().containsKey("account.ada"));
            assertEquals(List.of("key-values", "management.mv.db"), node.damagedFiles());
        }
    }

    @Test
    void anEmptiedDataDirectoryRefusesClientsUntilAnOperatorDecides() throws IOException {
        KeyValues _ = restrictAccess();
        deleteTree(home.resolve("data"));
        Files.createDirectory(home.resolve("data"));

        try (Node node = new Node(home)) {
            node.change(_ -> Map.of("account.new", "hash"));
            assertTrue(node.access.rules().isOn());
            assertEquals(Set.of(StoredClientUsers.NODE), node.access.rules().users().keySet());
            assertTrue(node.access.lockout().orElseThrow().contains("waystation backup restore"));
        }
        try (Node node = new Node(home)) {
            assertTrue(node.access.lockout().isPresent());
            node.change(seen -> ClientUserChanges.control(seen, false));
        }
        try (Node node = new Node(home)) {
            assertFalse(node.access.rules().isOn());
            assertEquals(Optional.empty(), node.access.lockout());
        }
    }

    @Test
    void damagedRestoredUsersRefuseClientsAndNameTheRestore() throws IOException {
        Files.write(home.resolve("data").resolve(BackupSettings.PENDING), new byte[100]);

        try (Node node = new Node(home)) {
            String reason = node.access.lockout().orElseThrow();
            assertTrue(reason.contains("backup restore DIR --replace --settings"), reason);
        }
    }

    @Test
    void convertsRowsThatAreNewerThanTheFile() throws IOException, SQLException {
        OldFiles.write(home.resolve("data"), restrictAccess());
        try (H2Database database = open(home)) {
            assertTrue(database.update("delete from key_value where name = 'access-control'"));
            assertTrue(database.update("update key_value_revision set revision = revision + 1"));
        }
        Files.write(
                home.resolve(COPY),
                Files.readAllLines(home.resolve(COPY)).stream()
                        .filter(line -> line.startsWith("client-user."))
                        .toList());

        try (Node node = new Node(home)) {
            assertFalse(node.access.rules().isOn());
            assertFalse(StoredClientUsers.isOn(node.store.current().values()));
        }
    }

    private KeyValues restrictAccess() {
        try (Node node = new Node(home)) {
            node.restrictAccess();
            return node.store.current();
        }
    }

    private static H2Database open(Path home) {
        return NodeMetadata.openDatabase(home.resolve("data/management"));
    }

    private static void damage(Path file, String kind) throws IOException {
        switch (kind) {
            case "delete" -> Files.delete(file);
            case "empty" -> Files.write(file, new byte[0]);
            case "zero" -> Files.write(file, new byte[(int) Files.size(file)]);
            default -> {
                String intact = Files.readString(file, StandardCharsets.ISO_8859_1);
                String flipped = intact.replace("secret-of-the-shop", "secret-of-the-shoq");
                assertNotEquals(intact, flipped);
                Files.writeString(file, flipped, StandardCharsets.ISO_8859_1);
            }
        }
    }

    /**
     * Runs {@code work} and then simulates a power failure. Returns a copy of the node's home
     * directory that includes only those changes of {@code work} that were fsynced.
     */
    private Path imageAfterPowerFailure(Runnable work) throws IOException {
        Path image = directory.resolve("image");
        for (Path file : files()) {
            copy(file, image);
        }
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            work.run();
            recording.dump(events);
        }
        List<String> fsynced =
                RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> event.getString("path"))
                        .toList();
        for (Path file : files()) {
            int written = fsynced.lastIndexOf(DurableFiles.temporary(file).toString());
            boolean isRenamed =
                    written >= 0 && fsynced.lastIndexOf(String.valueOf(file.getParent())) > written;
            if (isRenamed || fsynced.contains(file.toString())) {
                copy(file, image);
            }
        }
        return image;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(home)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private void copy(Path file, Path image) throws IOException {
        Path target = image.resolve(home.relativize(file));
        Files.createDirectories(target.getParent());
        Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void deleteTree(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
