package io.waystation.launcher.node;

import static io.waystation.launcher.node.RecordedSettings.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.internal.file.DurableFiles;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Rebuilds the settings of a stopped node whose file is lost or outdated. It changes no data. A
 * rejected request throws {@link StartException}.
 */
public record Rejoin(Home home) {
    private static final String SECRET = "cluster.secret";
    private static final String TICKET = "ticket";
    private static final String REDEMPTION =
            "io.waystation.management.lifecycle.setup.OfflineRedemption";

    /**
     * Returns the validated changes to the settings file. An empty value restores the default.
     *
     * @param joinToken a token of the node's cluster, or an empty string
     * @param given the operator's values, which take precedence
     */
    public Map<String, String> plan(String joinToken, Map<String, String> given)
            throws IOException {
        DataOwner owner = new DataOwner(home);
        if (!owner.isShared()) {
            throw new StartException(
                    "The data in "
                            + home.data()
                            + " belongs to no cluster or paired site. To join one, use 'waystation"
                            + " join'");
        }
        Optional<JsonNode> token =
                Optional.of(joinToken).filter(text -> !text.isBlank()).map(Rejoin::decode);
        Map<String, String> written = SettingsFile.values(home.settings());
        Map<String, String> next = new TreeMap<>(written);
        Optional<Map<String, String>> recorded =
                new RecordedSettings(home)
                        .read()
                        .filter(values -> DataOwner.namesCluster(values) == owner.isMember());
        if (recorded.isPresent()) {
            next.keySet().removeIf(key -> !SettingsEditor.mayBeSecret(key));
            recorded.get().forEach(next::putIfAbsent);
        } else if (!given.containsKey(DataOwner.NODE_ID) || (owner.isMember() && token.isEmpty())) {
            throw new StartException(
                    "The data has no record of the node's settings. Give "
                            + (owner.isMember() ? "a join token, " : "")
                            + "-D node.id=NAME, and -D for node.zone, bind.address,"
                            + " advertised.address and every other setting that the node had"
                            + " changed");
        } else if (token.isPresent()) {
            next.putAll(given);
            next.putAll(clusterSettings(token.get(), next));
        }
        next.putAll(given);
        if (token.isPresent()) {
            next.put(SECRET, secret(token.get(), joinToken, text(next, DataOwner.NODE_ID)));
        }
        if (owner.isMember() && token.isEmpty() && "".equals(next.get(SECRET))) {
            throw new StartException(
                    "The cluster secret is not stored with the data. Give the output of 'waystation"
                            + " node join-token' on another node. If no node runs, write the same"
                            + " cluster.secret into the settings file of each");
        }
        written.keySet().forEach(key -> next.putIfAbsent(key, ""));
        next.entrySet().removeAll(written.entrySet());
        try {
            Settings _ = editor().preview(next);
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
        return next;
    }

    /** Writes the changes of {@link #plan}. The caller holds the node's lock. */
    public void run(Map<String, String> changes) throws IOException {
        // Compared with an outdated baseline, the restored data settings would count as edits.
        DurableFiles.delete(home.etc().resolve("waystation.baseline"));
        Settings settings = editor().applyWithoutFallback(changes);
        OfflineAudit.append(
                home,
                "REJOIN_NODE",
                settings.text(DataOwner.NODE_ID),
                String.join(", ", changes.keySet()));
    }

    private SettingsEditor editor() {
        return new SettingsEditor(home, Map.of());
    }

    private String secret(JsonNode token, String tokenText, String name) throws IOException {
        if (!texts(token, "names").contains(name)) {
            throw new StartException(
                    "The join token's cluster has no node %s; its nodes are %s"
                            .formatted(name, texts(token, "names")));
        }
        return token.has(TICKET)
                ? redeem(tokenText, name)
                : token.path("settings").path(SECRET).asText();
    }

    @SuppressWarnings("unchecked")
    private String redeem(String token, String name) throws IOException {
        try (OfflineBundles bundles = new OfflineBundles(ScratchDirectory.SYSTEM)) {
            Function<List<String>, String> redemption =
                    bundles.create(Function.class, REDEMPTION, "waystation-management");
            return redemption.apply(List.of(token, name, home.data().toString()));
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the settings of a node that joins with the token under a name that it already has.
     */
    private static Map<String, String> clusterSettings(JsonNode token, Map<String, String> own) {
        Map<String, String> settings = new TreeMap<>();
        token.path("settings")
                .properties()
                .forEach(entry -> settings.put(entry.getKey(), entry.getValue().asText()));
        String self = text(own, DataOwner.NODE_ID) + "@";
        List<String> nodes = new ArrayList<>(texts(token, "nodes"));
        nodes.removeIf(node -> node.startsWith(self));
        nodes.add(self + transportAddress(own));
        settings.put(DataOwner.NODES, String.join(",", nodes));
        // The groups' members are placeholders. This node must not take itself for the only one.
        String placeholder = "@" + nodes.getFirst().split("@", 2)[0];
        settings.computeIfPresent(
                DataOwner.GROUPS, (_, groups) -> groups.replaceAll("@[^,]*", placeholder));
        settings.put("nameserver.list", String.join(",", texts(token, "nameServers")));
        settings.put("hazelcast.list", String.join(",", texts(token, "exchanges")));
        return settings;
    }

    private static String transportAddress(Map<String, String> own) {
        String host =
                text(
                        own,
                        text(own, "advertised.address").isEmpty()
                                ? "bind.address"
                                : "advertised.address");
        String mapped = text(own, "transport.advertisedPort");
        return (host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + (mapped.equals("0") ? text(own, "transport.port") : mapped);
    }

    private static JsonNode decode(String text) {
        JsonNode token;
        try {
            token =
                    new ObjectMapper()
                            .readTree(
                                    Base64.getUrlDecoder().decode(text.replaceAll("[\\s\\h]", "")));
        } catch (IOException | IllegalArgumentException mayQuoteTheSecret) {
            token = MissingNode.getInstance();
        }
        if (!token.path("settings").has(SECRET) && !token.has(TICKET)) {
            throw new StartException(
                    "The join token is invalid or incomplete: copy all of it from 'waystation node"
                            + " join-token'");
        }
        return token;
    }

    private static List<String> texts(JsonNode token, String field) {
        return token.path(field).valueStream().map(JsonNode::asText).toList();
    }
}
