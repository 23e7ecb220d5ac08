package io.waystation.spi.route;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Locale;

/**
 * Determines a client's zone: the declared one, else that of its address, else a default. Zone
 * names are case-insensitive. Thread-safe and non-blocking.
 */
public final class ClientZones {
    private final String otherwise;
    private final ClientNetworks networks;

    /**
     * @param otherwise the default zone
     */
    public ClientZones(String otherwise, ClientNetworks networks) {
        this.otherwise = canonical(otherwise);
        this.networks = networks;
    }

    /**
     * @param declared the zone that the client declares; may be null or blank
     */
    public String of(@Nullable String declared, InetAddress address) {
        if (declared != null && !declared.isBlank()) {
            return canonical(declared);
        }
        String zone = networks.now().zoneOf(address);
        return zone == null ? otherwise : zone;
    }

    /** Returns the current mapping of addresses to zones. */
    public ZoneNetworks networks() {
        return networks.now();
    }

    /** The form of a zone's name in which two can be compared. */
    public static String canonical(String zone) {
        return zone.strip().toLowerCase(Locale.ROOT);
    }
}
