package io.waystation.simulation.accident;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.system.server.DiskImage;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Adds, replaces and removes an {@link Administrator}'s nodes, and changes their {@code etc}. Not
 * thread-safe.
 */
final class NodeMaintenance {
    private static final Map<String, String> PASSPHRASE =
            Map.of("passphrase", "recovery passphrase of the site");

    private final Deployment deployment;
    private final Administrator administrator;
    private final Map<String, DiskImage> copies = new HashMap<>();

    NodeMaintenance(Deployment deployment, Administrator administrator) {
        this.deployment = deployment;
        this.administrator = administrator;
    }

    void handOver(String node) {
        String id = administrator.id(node);
        if (!administrator
                .api(node)
                .get(Administrator.GROUP_PATH)
                .path("master")
                .asText()
                .equals(id)) {
            administrator.perform(node, Administrator.GROUP_PATH + "/hand-over", Map.of("to", id));
        }
    }

    void join(String node) throws Exception {
        String site = Layout.siteOf(node);
        setUp(node, joinToken(site));
        administrator.awaitStable();
        administrator.perform(
                site,
                Administrator.GROUP_PATH + "/add-replica",
                Map.of("node", administrator.id(node)));
    }

    void replace(String node) throws Exception {
        JsonNode plan =
                administrator.perform(Layout.siteOf(node), pathOf(node) + "/replace", Map.of());
        setUp(node, plan.path("joinToken").asText());
    }

    private void setUp(String node, String token) throws Exception {
        EmbeddedNode machine = deployment.addMachine(node);
        administrator.restart(node);
        String zone = deployment.layout.hasTwoSites() ? Layout.siteOf(node) : "";
        machine.api().post("/node-setup", Map.of("invitation", token, "zone", zone));
        administrator.restart(node);
    }

    private String joinToken(String site) {
        return administrator.api(site).post("/invitations", Map.of()).path("invitation").asText();
    }

    void decommission(String node) throws Exception {
        String peer = peersOf(node).getFirst();
        administrator.perform(peer, pathOf(node) + "/decommission", Map.of());
        Deadline.eventually(() ->
                assertFalse(
                        administrator
                                .api(peer)
                                .get("/nodes")
                                .findValuesAsText("id")
                                .contains(administrator.id(node)),
                        node + " is still listed"));
        deployment.remove(node);
    }

    /**
     * Edits a node's settings file, restarts it, and returns the values that the file did not have.
     */
    Map<String, String> edit(String node, Map<String, String> values) throws Exception {
        Map<String, String> file = settingsOf(node);
        Map<String, String> changed = new HashMap<>(values);
        changed.entrySet().removeAll(file.entrySet());
        file.putAll(values);
        deployment.node(node).configure(file);
        administrator.restart(node);
        return changed;
    }

    void copyEtc(String node) throws IOException {
        copies.put(node, DiskImage.of(etc(node)));
    }

    void restoreEtc(String node) throws Exception {
        deployment.node(node).stop();
        copies.get(node).writeTo(etc(node));
        administrator.restart(node);
    }

    void loseEtc(String name, boolean hasFile) throws Exception {
        EmbeddedNode node = deployment.node(name);
        Map<String, String> file = settingsOf(name);
        // The key of the secrets is in etc, and only a peer would have another copy.
        boolean isAlone = peersOf(name).isEmpty();
        if (isAlone) {
            administrator.api(name).put("/secrets/passphrase", PASSPHRASE);
        }
        String[] rejoin =
                isAlone
                        ? new String[] {"node", "rejoin"}
                        : new String[] {"node", "rejoin", joinToken(peersOf(name).getFirst())};
        node.stop();
        DiskImage.EMPTY.writeTo(etc(name));
        node.configure(deployment.packagedSettings(name));
        String outcome = node.start(Duration.ZERO).orElse("it runs alone with its data");
        assertTrue(
                outcome.contains("waystation node rejoin"), name + " lost its etc, and " + outcome);
        if (hasFile) {
            node.configure(file);
        } else {
            node.execute(rejoin);
        }
        administrator.restart(name);
        if (isAlone) {
            administrator.api(name).post("/secrets/unlock", PASSPHRASE);
        }
    }

    private Map<String, String> settingsOf(String node) throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(Files.readString(etc(node).resolve("waystation.properties"))));
        Map<String, String> values = new HashMap<>();
        file.stringPropertyNames().forEach(key -> values.put(key, file.getProperty(key)));
        return values;
    }

    private List<String> peersOf(String node) {
        return deployment.running(Layout.siteOf(node)).stream()
                .filter(peer -> !peer.equals(node))
                .toList();
    }

    private String pathOf(String node) {
        return "/nodes/" + administrator.id(node);
    }

    private Path etc(String node) {
        return deployment.node(node).data().resolveSibling("etc");
    }
}
