package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Operates the two sites of a local cluster that has a witness, and partitions the network between
 * them. Not thread-safe.
 */
public final class SiteControl implements AutoCloseable {
    /** The default delay between the sites, in each direction. */
    public static final Duration LATENCY = Duration.ofMillis(50);

    private final ClusterFile cluster;
    private final SiteRelays relays;

    SiteControl(ClusterFile cluster, Duration latency) {
        this.cluster = cluster;
        this.relays = new SiteRelays(cluster, latency);
    }

    /** Returns the name of the other site. */
    public static String other(String site) {
        return site.equals("a") ? "b" : "a";
    }

    /** Returns the names of a site's nodes. */
    public List<String> nodes(String site) {
        return cluster.nodes().stream()
                .filter(node -> node.site().equals(site))
                .map(ClusterNode::name)
                .toList();
    }

    /**
     * Returns each broker group's primary site and failover epoch, such as {@code a 1}, as reported
     * by the site {@code seenFrom}.
     */
    public List<String> epochs(String seenFrom) {
        try (ApiClient api = api(seenFrom)) {
            return api.get("/dr")
                    .valueStream()
                    .map(link -> link.path("primary").asText() + " " + link.path("epoch").asInt())
                    .toList();
        }
    }

    /** Returns the groups whose configured mode is not in force yet, as a site reports them. */
    public List<String> catchingUp(String seenFrom) {
        try (ApiClient api = api(seenFrom)) {
            return api.get("/dr")
                    .valueStream()
                    .filter(link -> !link.path("mode").equals(link.path("modeInForce")))
                    .map(link -> link.path("group").asText())
                    .toList();
        }
    }

    /** Makes a site the primary of all groups. */
    public void switchOver(String site) {
        try (ApiClient api = api(site)) {
            JsonNode _ = api.post("/dr/switchover", Map.of("to", site));
        }
    }

    /** Partitions the two sites from each other. */
    public void cutLink() {
        relays.partition("a", "b");
    }

    /** Partitions a site from the witness. */
    public void cutWitness(String site) {
        relays.partition(site, SiteLayout.WITNESS_NODE);
    }

    /** Closes the connections between the sites, and discards what a partition has held back. */
    public void dropConnections() {
        relays.dropConnections();
    }

    /** Returns the bytes that the sites and the witness have exchanged so far. */
    public long relayedBytes() {
        return relays.relayedBytes();
    }

    /** Removes all partitions. */
    public void heal() {
        relays.heal();
    }

    /**
     * Passes each quarantined message on a site's nodes to the visitor, together with its
     * quarantine entry.
     */
    public void visitQuarantine(String site, BiConsumer<JsonNode, JsonNode> visitor) {
        for (String node : nodes(site)) {
            try (ApiClient api = cluster.node(node).api(cluster.plan())) {
                for (JsonNode tail : quarantineOf(api, node)) {
                    String path =
                            "/quarantine/"
                                    + ApiClient.encoded(tail.path("id").asText())
                                    + "/messages?from=";
                    for (long next = 0; next >= 0; ) {
                        JsonNode page = api.get(path + next);
                        page.path("messages").forEach(message -> visitor.accept(tail, message));
                        next = page.path("next").asLong(-1);
                    }
                }
            }
        }
    }

    /**
     * Returns the size in bytes of each truncated log tail that is in quarantine at a site, keyed
     * by node and entry id.
     */
    public Map<String, Long> quarantinedBytes(String site) {
        Map<String, Long> sizes = new TreeMap<>();
        for (String node : nodes(site)) {
            try (ApiClient api = cluster.node(node).api(cluster.plan())) {
                for (JsonNode tail : quarantineOf(api, node)) {
                    if (isTail(tail)) {
                        sizes.put(
                                node + "/" + tail.required("id").asText(),
                                tail.required("bytes").asLong());
                    }
                }
            }
        }
        return sizes;
    }

    /**
     * Returns whether a quarantine entry holds a truncated log tail, as opposed to a replica's
     * entire former store.
     */
    public static boolean isTail(JsonNode entry) {
        return entry.path("cause").asText("truncated").equals("truncated");
    }

    /**
     * Returns the quarantine entries that are stored on the given node. The API response is
     * filtered, because it lists the entries of all nodes.
     */
    private static List<JsonNode> quarantineOf(ApiClient api, String node) {
        List<JsonNode> own = new ArrayList<>();
        api.get("/quarantine").forEach(own::add);
        own.removeIf(entry -> !entry.path("node").asText().equals(node));
        return own;
    }

    private ApiClient api(String site) {
        return cluster.node(nodes(site).getFirst()).api(cluster.plan());
    }

    @Override
    public void close() {
        relays.close();
    }
}
