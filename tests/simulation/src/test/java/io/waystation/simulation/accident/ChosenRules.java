package io.waystation.simulation.accident;

import static io.waystation.simulation.accident.Deployment.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.simulation.embedded.NodeApi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the administrator last chose, and the check that it is in force. Not thread-safe. */
final class ChosenRules {
    private static final String EVERYWHERE = "";

    /** The values by key, for a node, a site or {@link #EVERYWHERE}. */
    private final Map<String, Map<String, String>> byPlace = new HashMap<>();

    private final Set<String> clientUsers = new TreeSet<>(Set.of(Administrator.APPLICATION));

    ChosenRules() {
        for (Rule rule : Rule.ALL) {
            if (rule.reach() == Owner.DATA || rule.command() == Rule.Command.CONSOLE) {
                at(EVERYWHERE).put(rule.key(), rule.setting().defaultText());
            }
        }
    }

    void choose(String node, Map<String, String> values) {
        values.forEach((key, value) -> at(placeOf(Rule.of(key), node)).put(key, value));
    }

    private static String placeOf(Rule rule, String node) {
        return switch (rule.reach()) {
            case DATA, INSTALLATION -> EVERYWHERE;
            case SITE -> Layout.siteOf(node);
            case NODE -> node;
        };
    }

    private Map<String, String> at(String place) {
        return byPlace.computeIfAbsent(place, _ -> new TreeMap<>());
    }

    /** Stops expecting the values that belong to just this node. */
    void forget(String node) {
        byPlace.remove(node);
    }

    void forgetLink() {
        at(EVERYWHERE).keySet().removeAll(SiteConfiguration.KEYS);
    }

    /** Adds a client user or removes it, and returns whether it now exists. */
    boolean toggleUser(String name) {
        return !clientUsers.remove(name) && clientUsers.add(name);
    }

    /** Returns the age at which unread messages expire. */
    long retentionHours() {
        String option = at(EVERYWHERE).get(Rule.GROUP_HOURS);
        String hours = option.isEmpty() ? at(EVERYWHERE).get(Rule.HOURS) : option;
        return hours.isEmpty() || hours.equals("0") ? Long.MAX_VALUE : Long.parseLong(hours);
    }

    /** Asserts that a node reports the chosen values as those in force. */
    void check(Deployment deployment, String node, NodeApi api) {
        Map<String, String> inForce =
                inForce(api, deployment.node(node).id().value(), deployment.layout);
        for (String place : List.of(EVERYWHERE, Layout.siteOf(node), node)) {
            at(place)
                    .forEach((key, value) ->
                            assertEquals(
                                    value, inForce.getOrDefault(key, ""), key + " on " + node));
        }
        assertEquals(
                clientUsers,
                Set.copyOf(api.get("/client-users").findValuesAsText("accessKey")),
                "The client users on " + node);
        assertTrue(api.get("/access-control").path("on").asBoolean(), "Access control on " + node);
        assertEquals("enforcing", api.get("/tls").path("mode").asText(), "TLS on " + node);
    }

    private static Map<String, String> inForce(NodeApi api, String id, Layout layout) {
        Map<String, String> values = new HashMap<>();
        for (JsonNode setting : api.get("/node-settings", Map.of("nodes", id)).path("settings")) {
            values.put(
                    setting.at("/declaration/key").asText(),
                    setting.at("/values/0/effective").asText());
        }
        api.get("/settings").forEachEntry((key, value) -> values.put(key, value.asText()));
        api.get("/dr/settings")
                .path("settings")
                .forEachEntry((key, value) -> values.put(key, value.asText()));
        if (!layout.isStandalone()) {
            for (JsonNode option : api.get("/configuration").path("entries")) {
                String desired = option.path("desired").asText();
                // A raft replica reports only some of the options.
                String actual = option.path("actual").path(id).asText();
                values.put(
                        option.path("key").asText().replace("group." + GROUP + ".", ""),
                        desired.isEmpty() || actual.isEmpty() ? desired : actual);
            }
        }
        return values;
    }
}
