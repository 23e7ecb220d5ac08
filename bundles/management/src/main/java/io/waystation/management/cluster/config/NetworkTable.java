package io.waystation.management.cluster.config;

import io.waystation.controller.Configuration;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.ZoneNetworks;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The client networks of each zone.
 *
 * @param zones the networks, as {@code address/bits}, by the zone's {@linkplain
 *     ClientZones#canonical canonical} name
 */
public record NetworkTable(Map<String, List<String>> zones) {

    /**
     * Builds the table from the node's settings and the configuration document. For a zone that
     * appears in both, the document takes precedence.
     *
     * @param own the node's settings, each as {@code zone@address/bits}
     */
    static NetworkTable of(List<String> own, Configuration document) {
        Map<String, List<String>> zones = new TreeMap<>();
        for (String network : own) {
            int at = network.indexOf('@');
            zones.computeIfAbsent(
                            ClientZones.canonical(network.substring(0, at)),
                            zone -> new ArrayList<>())
                    .add(network.substring(at + 1));
        }
        zones.putAll(document.networks());
        return new NetworkTable(zones);
    }

    /**
     * Computes the effect of assigning the given networks to one zone, which removes them from all
     * other zones. Returns the new networks of each affected zone.
     */
    public Map<String, List<String>> changes(String zone, List<String> networks) {
        Map<String, List<String>> desired = new TreeMap<>(zones);
        desired.replaceAll((name, previous) ->
                previous.stream().filter(each -> !networks.contains(each)).toList());
        desired.put(ClientZones.canonical(zone), networks);
        desired.entrySet()
                .removeIf(each ->
                        each.getValue().equals(zones.getOrDefault(each.getKey(), List.of())));
        return desired;
    }

    /**
     * Describes the effect on clients for each zone whose networks differ between two documents.
     */
    static List<String> effects(Configuration now, Configuration next) {
        TreeSet<String> zones = new TreeSet<>(now.networks().keySet());
        zones.addAll(next.networks().keySet());
        return zones.stream()
                .filter(zone ->
                        !Objects.equals(now.networks().get(zone), next.networks().get(zone)))
                .map(zone -> effect(zone, next.networks().get(zone)))
                .toList();
    }

    private static String effect(String zone, @Nullable List<String> networks) {
        if (networks == null) {
            return "Zone %s: its client networks revert to each node's zone.networks"
                    .formatted(zone);
        }
        return networks.isEmpty()
                ? "Zone %s: no client belongs to it by its address".formatted(zone)
                : "Zone %s: clients from %s belong to it unless they declare another"
                        .formatted(zone, String.join(", ", networks));
    }

    /** Returns the table in the form that the node's servers use for address lookups. */
    public ZoneNetworks networks() {
        return ZoneNetworks.of(
                zones.entrySet().stream()
                        .flatMap(zone ->
                                zone.getValue().stream()
                                        .map(network -> zone.getKey() + "@" + network))
                        .toList());
    }
}
