package io.waystation.management.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.ManualController;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Tests which installations open the ports of protocol plugins without being asked. */
final class NodeProtocolsTest {
    private static final FeatureLevel NEW = FeatureLevel.LATEST;
    private static final FeatureLevel OLD = FeatureLevel.BASE;
    private static final String KEY = Setting.PROTOCOLS.key();

    @TempDir Path directory = Path.of("");
    private final ManualController store = new ManualController();
    private final Map<String, NodeMetadata> running = new HashMap<>();

    private NodeProtocols node(String name, FeatureLevel level, boolean isStandalone)
            throws IOException {
        Optional.ofNullable(running.remove(name)).ifPresent(NodeMetadata::close);
        NodeMetadata node =
                NodeMetadata.open(
                        Files.createDirectories(directory.resolve(name)),
                        level.equals(OLD)
                                ? ClusterFeatures.converted(2, new ClusterId("abc"))
                                : ManualController.features(level),
                        isStandalone ? Optional.empty() : Optional.of(store));
        running.put(name, node);
        return new NodeProtocols(node);
    }

    @AfterEach
    void close() {
        running.values().forEach(NodeMetadata::close);
    }

    @Test
    void newInstallationListens() throws IOException {
        assertTrue(node("alone", NEW, true).isEnabled("grpc"));
        NodeProtocols member = node("member", NEW, false);
        assertFalse(member.isEnabled("grpc"), "the cluster may be an upgraded one");
        store.set(1, Map.of());
        store.publish();
        assertTrue(member.isEnabled("grpc"));
        assertTrue(node("member", NEW, false).isEnabled("grpc"), "also without a leader");
        assertEquals(Map.of(), store.state.keyValues().values());
    }

    @Test
    void upgradedStandaloneNodeStaysClosedAfterFinalization() throws IOException {
        assertFalse(node("alone", OLD, true).isEnabled("grpc"));
        assertFalse(node("alone", NEW, true).isEnabled("grpc"));
    }

    @Test
    void onlyAnUpgradeLeavesJmsLinksToOperators() throws IOException {
        assertEquals("administrator", linkRole("new", NEW));
        assertEquals("operator", linkRole("old", OLD));
        assertEquals("operator", linkRole("old", NEW));

        KeyValueCache finalized = store("old");
        finalized.change(_ -> Map.of(Setting.JMS_LINK_ROLE.key(), "administrator"));
        assertEquals("administrator", Setting.JMS_LINK_ROLE.effectiveIn(finalized));
    }

    private String linkRole(String name, FeatureLevel level) throws IOException {
        node(name, level, true).close();
        return Setting.JMS_LINK_ROLE.effectiveIn(store(name));
    }

    private KeyValueCache store(String name) {
        return Objects.requireNonNull(running.get(name)).store();
    }

    @Test
    void upgradedClusterAndItsLaterNodesWaitForTheOperator() throws IOException {

        assertFalse(node("old", OLD, false).isEnabled("grpc"));
        store.publish();
        assertEquals(KeyValues.EMPTY, store.state.keyValues());

        store.set(1, Map.of());
        List<NodeProtocols> nodes = List.of(node("old", NEW, false), node("new", NEW, false));
        store.publish();
        assertEquals(
                Map.of(KEY, "none", Setting.JMS_LINK_ROLE.key(), "operator"),
                store.state.keyValues().values());
        store.publish();
        assertTrue(nodes.stream().noneMatch(node -> node.isEnabled("grpc")));

        store.change(2, Map.of(KEY, "grpc"));
        store.publish();
        assertTrue(
                nodes.stream().allMatch(node -> node.isEnabled("grpc") && !node.isEnabled("amqp")));
    }
}
