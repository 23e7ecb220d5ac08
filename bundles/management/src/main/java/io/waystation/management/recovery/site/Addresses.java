package io.waystation.management.recovery.site;

import io.waystation.internal.settings.catalog.SettingsCatalog;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the lists and link addresses that operators enter. */
final class Addresses {
    private static final String DEFAULT_PORT = SettingsCatalog.get("dr.port").defaultText();

    private Addresses() {}

    static List<String> split(String list) {
        return Stream.of(list.split("[,\\s]+", -1)).filter(entry -> !entry.isEmpty()).toList();
    }

    /** Adds the default link port to each address in a list that has no port. */
    static String withPorts(String list) {
        return split(list).stream()
                .map(entry ->
                        entry.contains(":") && !entry.endsWith("]")
                                ? entry
                                : entry + ":" + DEFAULT_PORT)
                .collect(Collectors.joining(","));
    }

    /** Returns the addresses as entries of {@code dr.nodes}. */
    static String ofSite(String site, List<String> addresses) {
        return addresses.stream()
                .map(address -> site + "@" + address)
                .collect(Collectors.joining(","));
    }
}
