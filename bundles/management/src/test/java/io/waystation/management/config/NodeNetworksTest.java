package io.waystation.management.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.VoterSet;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.state.ManualSubscription;
import io.waystation.spi.route.ClientZones;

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
    private Configuration document = Configuration.EMPTY;
    private boolean hasLeader = true;

    private NodeNetworks node(boolean isStandalone) {
        return new NodeNetworks(
                data, isStandalone, OWN, listener -> new ManualSubscription(listener, this::read));
    }

    private ControllerState read() {
        if (!hasLeader) {
            throw new ManagementException(Reason.FAILED, "No voter leads");
        }
        return ControllerState.of(List.of(), document, VoterSet.NONE);
    }

    private void setNetworks(String zone, String... networks) {
        document =
                new Configuration(
                        Map.of(
                                Configuration.networksKey(zone),
                                Configuration.networksValue(List.of(networks))),
                        List.of());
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
        node.refresh();
        assertEquals("unknown", zones.of(null, client));
        assertEquals("west", zone(node, "10.3.0.1"));
        assertEquals("east", zone(node, "10.1.0.1"));

        document = Configuration.EMPTY;
        node.refresh();
        assertEquals("west", zones.of(null, client));
    }

    @Test
    void usesCachedNetworksWithoutControllerLeader() throws IOException {
        setNetworks("east");
        node(false).refresh();

        hasLeader = false;
        NodeNetworks restarted = node(false);
        assertThrows(ManagementException.class, restarted::refresh);
        assertEquals("unknown", zone(restarted, "10.1.0.1"));
        assertEquals("east", zone(node(true), "10.1.0.1"), "a node that has left the cluster");

        Files.writeString(data.resolve("client-networks"), "damaged\n");
        assertEquals("east", zone(node(false), "10.1.0.1"));
    }

    @Test
    void describesEffectsOfChangedDocument() {
        Configuration before = document;
        setNetworks("east");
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
