package io.waystation.management.security.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.RateLimit;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupSettings;
import io.waystation.launcherapi.PendingSetup;
import io.waystation.launcherapi.PendingSetup.Protection;
import io.waystation.management.ManagementException;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.ManualController;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Tests that a node enforces access control from startup, with or without a controller leader. */
final class NodeAccessTest {
    private static final ClientUser SHOP = new ClientUser("shop", false, Map.of(), Map.of());

    private Path data = Path.of("");
    private final ManualController controller = new ManualController();
    private @Nullable NodeMetadata metadata;

    @BeforeEach
    void createHome(@TempDir Path home) throws IOException {
        data = Files.createDirectory(home.resolve("data"));
        Files.createDirectory(home.resolve("etc"));
    }

    /** Starts or restarts the node. */
    private NodeAccess node() {
        if (metadata != null) {
            metadata.close();
        }
        metadata = controller.node(data);
        metadata.store().start();
        return new NodeAccess(
                data,
                metadata.store(),
                () -> {},
                SecretCipher.disabled(),
                new NetworkGuard(false, false, ClusterFeatures.latest(), List::of));
    }

    private void switchOn() {
        Map<String, String> values = new TreeMap<>(Map.of("account.ada", "secret of ada"));
        values.putAll(
                ClientUserChanges.add(
                        values,
                        List.of(new NewClientUser(SHOP, "secret-of-the-shop")),
                        ClusterFeatures.latest()));
        values.putAll(ClientUserChanges.control(values, true));
        values.values().removeIf(String::isEmpty);
        controller.set(7, values);
    }

    @Test
    void usesCachedRateLimitsAndSignatureSettingWithoutControllerLeader() {
        controller.set(
                1, Map.of("quota.0", "SEND,shop,*,500,0,0", "setting.SOFAMQ_SIGNATURE", "on"));
        assertSame(AccessRules.NONE, node().rules());
        controller.publish();

        controller.hasLeader = false;
        NodeAccess restarted = node();
        assertEquals(
                List.of(new RateLimit(RateLimit.Kind.SEND, "shop", "*", 500)),
                restarted.rateLimits());
        assertTrue(restarted.acceptsSofaMqSignature());
        assertSame(AccessRules.NONE, restarted.rules());
    }

    @Test
    void usesCachedRulesWithoutControllerLeader() throws IOException {
        NodeAccess node = node();
        assertSame(AccessRules.NONE, node.rules());
        switchOn();
        controller.publish();
        assertTrue(node.rules().isOn());

        controller.hasLeader = false;
        NodeAccess restarted = node();
        assertTrue(restarted.rules().isOn());
        assertEquals(node.rules().users().keySet(), restarted.rules().users().keySet());
        assertThrows(ManagementException.class, controller::publish);
        assertTrue(restarted.rules().isOn());
        assertEquals(
                restarted.own().orElseThrow().text(),
                Credentials.read(data.resolve("client-keys")).text());
        for (String file : List.of("metadata", "client-keys")) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(data.resolve(file))));
        }
    }

    /**
     * A new cluster's store is empty until a formerly standalone node has imported its users. The
     * node must keep enforcing its cached rules in the meantime.
     */
    @Test
    void keepsCachedRulesWhileClusterStoreIsEmpty() {
        switchOn();
        assertSame(AccessRules.NONE, node().rules());
        controller.publish();
        controller.state = ControllerState.EMPTY;
        NodeAccess node = node();
        controller.publish();
        assertTrue(node.rules().isOn());
        assertTrue(NodeAccess.isOn(controller.state.keyValues().values()), "imported");
    }

    @Test
    void followsChangesWhileItsFileCannotBeWrittenAndWritesItLater() throws IOException {
        switchOn();
        KeyValues restricted = controller.state.keyValues();
        NodeAccess node = node();
        controller.publish();
        Path obstacle = DurableFiles.temporary(data.resolve("metadata")).resolve("obstacle");
        Files.createDirectories(obstacle);

        controller.set(8, Map.of());
        assertThrows(ManagementException.class, controller::publish);
        assertFalse(node.rules().isOn());
        controller.set(9, restricted.values());
        assertThrows(ManagementException.class, controller::publish);
        assertTrue(node.rules().isOn());

        Files.delete(obstacle);
        Files.delete(DurableFiles.temporary(data.resolve("metadata")));
        Files.delete(data.resolve("metadata"));
        controller.publish();
        assertEquals(node.rules().users().keySet(), node().rules().users().keySet());
    }

    @Test
    void keepsRestoredRulesUntilTheImport() throws IOException {
        switchOn();
        Path pending = data.resolve(BackupSettings.PENDING);
        new BackupSettings(controller.state.keyValues().values(), Map.of(), "").write(pending, "");
        controller.set(1, Map.of());
        NodeAccess node = node();
        controller.publish();
        assertTrue(node.rules().isOn());

        Files.delete(pending);
        controller.publish();
        assertFalse(node.rules().isOn());
    }

    @Test
    void anOutdatedOrLostImageDoesNotTurnAccessControlOff() throws IOException {
        NodeAccess node = node();
        switchOn();
        controller.change(7, StoredClientUsers.control(false));
        controller.publish();
        assertFalse(node.rules().isOn());
        byte[] outdated = Files.readAllBytes(data.resolve("metadata"));
        controller.change(8, StoredClientUsers.control(true));
        controller.publish();

        Files.write(data.resolve("metadata"), outdated);
        assertTrue(node().rules().isOn());

        Files.delete(data.resolve("metadata"));
        Files.delete(data.resolve("client-keys"));
        controller.state = ControllerState.EMPTY;
        node = node();
        controller.publish();
        assertTrue(node.lockout().isPresent(), "although the controller has lost its data too");
    }

    @Test
    void refusesClientsUntilTheSetUpHasCreatedTheFirstAccount() throws IOException {
        requestSetUp(Protection.ACCESS_CONTROL, "The password is too short");
        NodeAccess node = node();
        controller.set(1, Map.of());
        controller.publish();
        assertTrue(node.rules().isOn());
        assertEquals(Set.of(NodeAccess.NODE_USER), node.rules().users().keySet());
        assertTrue(node.own().isPresent(), "the node can sample its own broker");
        assertTrue(node.lockout().orElseThrow().endsWith("The password is too short"));
        assertEquals("SETUP_FAILED", node.alarms().getFirst().kind());

        controller.set(2, Map.of("account.ada", "created without keys on another node"));
        controller.publish();
        assertTrue(node.lockout().orElseThrow().contains("create a client user"));

        switchOn();
        controller.publish();
        assertFalse(Files.exists(data.resolveSibling(PendingSetup.FILE)));
        assertTrue(node.rules().users().containsKey("shop"));
        assertEquals(List.of(), node.alarms());
        node.close();
    }

    @Test
    void staysClosedWhileItHasToApplyTheInitialValues() throws IOException {
        requestSetUp(Protection.OTHER, "");
        Files.createFile(data.resolveSibling(PendingSetup.INITIAL_VALUES_FILE));
        NodeAccess node = node();
        switchOn();
        controller.publish();
        assertEquals(Set.of(NodeAccess.NODE_USER), node.rules().users().keySet());

        Files.delete(data.resolveSibling(PendingSetup.FILE));
        controller.publish();
        assertTrue(node.rules().users().containsKey("shop"));
        node.close();
    }

    @Test
    void theStoredSettingDecidesOnANodeThatWasSetUpBefore() throws IOException {
        node();
        controller.set(1, Map.of("account.ada", "secret of ada"));
        controller.publish();

        requestSetUp(Protection.ACCESS_CONTROL, "");
        controller.hasLeader = false;
        NodeAccess node = node();
        assertSame(AccessRules.NONE, node.rules());
        assertEquals("SETUP_KEYS_UNUSED", node.alarms().getFirst().kind());
    }

    @Test
    void aSetUpThatEndsWithoutAnAccountDoesNotOpenTheNode() throws IOException {
        requestSetUp(Protection.ACCESS_CONTROL, "");
        NodeAccess node = node();

        Files.delete(data.resolveSibling(PendingSetup.FILE));
        controller.set(1, Map.of());
        controller.publish();

        assertTrue(node.rules().isOn());
        node.close();
    }

    private void requestSetUp(Protection protection, String failure) throws IOException {
        Files.writeString(
                data.resolveSibling(PendingSetup.FILE),
                new PendingSetup(protection, false, failure).text());
    }

    @Test
    void rejectsAllClientsIfCacheIsDamaged() throws IOException {
        Files.writeString(data.resolve("metadata"), "damaged\n");
        NodeAccess node = node();
        assertTrue(node.rules().isOn());
        assertEquals(Map.of(), node.rules().users());
        controller.set(1, Map.of());
        controller.publish();
        assertSame(AccessRules.NONE, node.rules());
    }
}
