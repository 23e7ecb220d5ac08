package io.waystation.internal.route;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Locale;

/**
 * Determines a client's zone. This is the zone that the client declares, otherwise the zone of its
 * address, otherwise a default. Zone names are case-insensitive. Thread-safe and non-blocking.
 */
public final class ClientZones {
    private final String defaultZone;
    private final ClientNetworks networks;

    /**
     * Creates a zone resolver.
     *
     * @param defaultZone the zone of a client that declares none and whose address is not mapped to
     *     one
     */
    public ClientZones(String defaultZone, ClientNetworks networks) {
        this.defaultZone = canonical(defaultZone);
        this.networks = networks;
    }

    /**
     * Returns the canonical zone of a client.
     *
     * @param declared the zone that the client declares; may be null or blank
     */
    public String of(@Nullable String declared, InetAddress address) {
        if (declared != null && !declared.isBlank()) {
            return canonical(declared);
        }
        String zone = networks.now().zoneOf(address);
        return zone == null ? defaultZone : zone;
    }

    /** Returns the current mapping of addresses to zones. */
    public ZoneNetworks networks() {
        return networks.now();
    }

    /** Returns the canonical, comparable form of a zone name. */
    public static String canonical(String zone) {
        return zone.strip().toLowerCase(Locale.ROOT);
    }
}
