package io.waystation.management.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.VoterSet;
import io.waystation.internal.route.ClientZones;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.ManualController;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests how a node maps clients to zones from its settings and the document, with or without a
 * controller leader.
 */
final class NodeNetworksTest {
    private static final List<String> OWN = List.of("East@10.1.0.0/16", "west@10.2.0.0/16");

    @TempDir Path data = Path.of("");
    private final ManualController controller = new ManualController();

    private NodeNetworks node(boolean isStandalone) {
        return new NodeNetworks(
                OWN,
                (isStandalone ? NodeMetadata.standalone(data) : controller.node(data)).store());
    }

    private void setNetworks(String zone, String... networks) {
        controller.state =
                ControllerState.of(
                        List.of(),
                        new Configuration(
                                Map.of(
                                        Configuration.networksKey(zone),
                                        Configuration.networksValue(List.of(networks))),
                                List.of()),
                        VoterSet.NONE);
    }

    private static String zone(NodeNetworks node, String address) {
        return new ClientZones("unknown", node).of(null, InetAddress.ofLiteral(address));
    }

    @Test
    void theDocumentReplacesTheSettingsOfTheZonesThatItNames() {
        NodeNetworks node = node(false);
        ClientZones zones = new ClientZones("unknown", node);
        InetAddress client = InetAddress.ofLiteral("10.2.0.1");
        assertEquals("west", zones.of(null, client));

        setNetworks("west", "10.3.0.0/16");
        node.refreshIfPossible();
        assertEquals("unknown", zones.of(null, client));
        assertEquals("west", zone(node, "10.3.0.1"));
        assertEquals("east", zone(node, "10.1.0.1"));

        controller.state = ControllerState.EMPTY;
        node.refreshIfPossible();
        assertEquals("west", zones.of(null, client));
    }

    @Test
    void usesCachedNetworksWithoutControllerLeader() throws IOException {
        setNetworks("east");
        node(false).refreshIfPossible();

        controller.hasLeader = false;
        NodeNetworks restarted = node(false);
        restarted.refreshIfPossible();
        assertEquals("unknown", zone(restarted, "10.1.0.1"));
        assertEquals("east", zone(node(true), "10.1.0.1"), "a node that has left the cluster");
        assertEquals("unknown", zone(node(false), "10.1.0.1"));

        Files.writeString(data.resolve("metadata"), "damaged\n");
        assertEquals("east", zone(node(false), "10.1.0.1"));
    }

    @Test
    void describesEffectsOfChangedDocument() {
        Configuration before = Configuration.EMPTY;
        setNetworks("east");
        Configuration document = controller.state.configuration();
        assertEquals(
                List.of("Zone east: no client belongs to it by its address"),
                NetworkTable.effects(before, document));
        assertEquals(
                List.of("Zone east: its client networks revert to each node's zone.networks"),
                NetworkTable.effects(document, before));
        assertEquals(List.of(), NetworkTable.effects(document, document));
    }

    @Test
    void assigningNetworkRemovesItFromOtherZone() {
        NetworkTable table = NetworkTable.of(OWN, Configuration.EMPTY);
        assertEquals(
                Map.of("east", List.of(), "west", List.of("10.2.0.0/16", "10.1.0.0/16")),
                table.changes("West", List.of("10.2.0.0/16", "10.1.0.0/16")));
        assertEquals(Map.of(), table.changes("west", List.of("10.2.0.0/16")));
    }
}
