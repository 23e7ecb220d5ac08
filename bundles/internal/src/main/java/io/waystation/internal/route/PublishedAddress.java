package io.waystation.internal.route;

import java.util.Map;

/**
 * The address of a TCP load balancer that leads to the master of a broker group. Applications get
 * it in place of the master's own. Immutable.
 *
 * @param internal the {@code host:port} for clients of {@code nameserver.port}, or empty
 * @param external the {@code host:port} for clients of {@code external.port}, or empty
 */
public record PublishedAddress(String internal, String external) {
    /** The name of the broker group option that sets the internal address. */
    public static final String OPTION = "publishedAddress";

    /** The name of the broker group option that sets the external address. */
    public static final String EXTERNAL_OPTION = "publishedExternalAddress";

    /** The value for a group without a load balancer. */
    public static final PublishedAddress NONE = new PublishedAddress("", "");

    /** Returns the addresses that are set in a broker group's options. */
    public static PublishedAddress of(Map<String, String> options) {
        return new PublishedAddress(
                options.getOrDefault(OPTION, ""), options.getOrDefault(EXTERNAL_OPTION, ""));
    }

    /**
     * Returns the address at which nodes reach the balancer: the internal one if there is one,
     * because an external one often exists only outside their network.
     */
    public String forNodes() {
        return internal.isEmpty() ? external : internal;
    }
}
