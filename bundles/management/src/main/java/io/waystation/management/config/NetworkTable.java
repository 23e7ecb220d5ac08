package io.waystation.management.config;

import io.waystation.controller.Configuration;
import io.waystation.spi.route.ClientZones;
import io.waystation.spi.route.ZoneNetworks;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * From which networks the clients of each zone come.
 *
 * @param zones {@code address/bits} each, by the zone's {@linkplain ClientZones#canonical
 *     canonical} name
 */
public record NetworkTable(Map<String, List<String>> zones) {

    /**
     * As the configuration document says, and of zones that it does not name as a node's own
     * settings do.
     *
     * @param own {@code zone@address/bits} each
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

    /** The zones that have others when one is given these, which are taken from the others. */
    public Map<String, List<String>> changes(String zone, List<String> networks) {
        Map<String, List<String>> wanted = new TreeMap<>(zones);
        wanted.replaceAll(
                (name, had) -> had.stream().filter(each -> !networks.contains(each)).toList());
        wanted.put(ClientZones.canonical(zone), networks);
        wanted.entrySet()
                .removeIf(
                        each ->
                                each.getValue()
                                        .equals(zones.getOrDefault(each.getKey(), List.of())));
        return wanted;
    }

    /** What another document means for the clients of the zones that it says something else of. */
    static List<String> effects(Configuration now, Configuration then) {
        TreeSet<String> zones = new TreeSet<>(now.networks().keySet());
        zones.addAll(then.networks().keySet());
        return zones.stream()
                .filter(
                        zone ->
                                !Objects.equals(
                                        now.networks().get(zone), then.networks().get(zone)))
                .map(zone -> effect(zone, then.networks().get(zone)))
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

    /** For the servers of a node. */
    public ZoneNetworks networks() {
        return ZoneNetworks.of(
                zones.entrySet().stream()
                        .flatMap(
                                zone ->
                                        zone.getValue().stream()
                                                .map(network -> zone.getKey() + "@" + network))
                        .toList());
    }
}
