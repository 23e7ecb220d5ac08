package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.ResponseCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Unpaired in-process nodes, which tests pair and change through the management API. The first
 * letter of a node's name is its site; {@code v} and {@code w} are witnesses.
 */
public final class SiteNodes extends EmbeddedNodes {
    private final Map<String, NodeApi> administrators = new HashMap<>();
    private final List<TcpRelay> relays = new CopyOnWriteArrayList<>();

    public SiteNodes(Path directory) {
        super(directory, SMALL_FILES);
        lendCertificatesToNameServers();
    }

    public void startStandalone(String... names) throws Exception {
        for (String name : names) {
            add(
                    name,
                    standaloneSettings(name),
                    name.charAt(0) == 'v' ? Map.of("node.roles", "nameserver") : Map.of());
        }
    }

    /** Starts the first node of a cluster, or a later node that joins it. */
    public void startInCluster(String name, String groups) throws Exception {
        startInCluster(name, groups, Map.of());
    }

    public void startInCluster(String name, String groups, Map<String, String> own)
            throws Exception {
        add(name, joinedSettings(name, groups), own);
        await(
                "the topology",
                () ->
                        api(name)
                                .get("/topology")
                                .path("nodes")
                                .findValuesAsText("id")
                                .contains(id(name)));
    }

    private void add(String name, Map<String, String> settings, Map<String, String> own)
            throws Exception {
        settings.put("store.tail.bytes", "4MB");
        settings.putAll(own);
        create(name, settings);
        start(name);
    }

    @Override
    public void start(String name) throws Exception {
        administrators.remove(name);
        super.start(name);
    }

    public NodeApi api(String name) {
        return node(name).api();
    }

    /** Returns a client for the site's first administrator, whom the first call creates. */
    public NodeApi administrator(String name) throws IOException {
        if (!administrators.containsKey(name)) {
            administrators.put(name, createAdministrator(name));
        }
        return administrators.get(name);
    }

    /** Starts a pairing at node a1, and returns its token. */
    String invite(Map<String, String> fields) throws IOException {
        Map<String, String> body = new HashMap<>(Map.of("site", "a", "mirror", "b"));
        body.putAll(fields);
        return administrator("a1").post("/dr/pair", body).path("token").asText();
    }

    JsonNode join(String name, String token) throws IOException {
        return administrator(name)
                .post("/dr/join", Map.of("token", token, "asWitness", name.charAt(0) >= 'v'));
    }

    /** Pairs a1 and b1, and lets them reach each other through relays. */
    public void pair(Map<String, String> fields, String... witness) throws Exception {
        Map<String, String> body = new HashMap<>(fields);
        Stream.of(witness).forEach(name -> body.put("witness", linkAddress(name)));
        String token = invite(body);
        // Adding a witness takes a lease period.
        JsonNode _ = set("a1", "leaseMs", "3s");
        JsonNode unusedMirror = join("b1", token);
        for (String name : witness) {
            JsonNode unusedWitness = join(name, token);
        }
        awaitComplete();
        // A busy machine must not make a lease expire.
        JsonNode unusedLease = set("a1", "leaseMs", "10s");
        relay("a1", "b1");
        relay("b1", "a1");
        awaitComplete();
    }

    private void relay(String from, String to) throws Exception {
        TcpRelay relay = relayTo(to);
        relays.add(relay);
        SiteConfigurations sites = node(from).sites();
        await(
                "the relay",
                () -> {
                    SiteConfiguration old = sites.refresh();
                    String nodes =
                            old.text(SiteConfiguration.NODES)
                                    .replace(linkAddress(to), "127.0.0.1:" + relay.port());
                    return sites.replace(old.with(SiteConfiguration.NODES, nodes)).isPaired();
                });
    }

    /** Cuts the link between the sites. Both still reach the witness. */
    void cut() {
        for (TcpRelay relay : relays) {
            Stream.of(TcpRelay.Direction.values()).forEach(relay::hold);
            relay.reset();
        }
    }

    void heal() {
        for (TcpRelay relay : relays) {
            relay.reset();
            relay.release();
        }
    }

    JsonNode set(String name, String key, String value) {
        return api(name).post("/dr/settings", Map.of("values", Map.of(key, value)));
    }

    JsonNode overview(String name) {
        return api(name).get("/dr/settings");
    }

    SiteConfiguration configuration(String name) {
        return node(name).sites().current();
    }

    /** Waits until both sites report a complete pairing, and no change is in progress. */
    public void awaitComplete() throws Exception {
        for (String name : List.of("a1", "b1")) {
            await(
                    "mirroring at " + name,
                    () -> {
                        JsonNode progress = api(name).get("/dr/progress");
                        if (!progress.path("complete").asBoolean()) {
                            throw new IllegalStateException(progress.toString());
                        }
                        return overview(name).path("waitingFor").asText().isEmpty();
                    });
        }
    }

    /** Sends a message to the node's first group, and returns whether it was acknowledged. */
    boolean accepts(String name) throws Exception {
        return accepts(name, 0);
    }

    boolean accepts(String name, int groupIndex) throws Exception {
        try (RawClient client = new RawClient(address(name, BROKER + groupIndex), 10_000)) {
            return client.send("T", "body").code() == ResponseCode.SUCCESS;
        }
    }

    public static void assertRefused(String expected, Callable<?> request) {
        String message = assertThrows(NodeApi.Refused.class, request::call).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Override
    protected boolean meansNotYet(RuntimeException failure) {
        return true;
    }
}
