package io.waystation.management.core.proxy;

import io.waystation.internal.route.IpNetwork;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The addresses of the reverse proxies in front of the consoles and the client ports. Immutable.
 */
public record TrustedProxies(List<IpNetwork> networks) {
    private static final int ENTRIES_MAX = 20;

    /** Excludes abbreviated and octal-looking IPv4 forms, which programs read differently. */
    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}|\\[?[\\p{XDigit}.]*:[\\p{XDigit}:.]+]?");

    /** A prefix of 0 bits is excluded, because every client could then choose its own address. */
    private static final Pattern ENTRY = Pattern.compile("([^/]+)(?:/([1-9]\\d{0,2}))?");

    /**
     * Parses addresses and networks, separated by commas or spaces. No name is resolved.
     *
     * @throws ManagementException INVALID if an entry is malformed, or there are too many
     */
    public static TrustedProxies parse(String text) {
        List<String> entries =
                Stream.of(text.split("[,\\s]+")).filter(entry -> !entry.isEmpty()).toList();
        if (entries.size() > ENTRIES_MAX) {
            throw Rejection.TOO_MANY_PROXIES.exception(ENTRIES_MAX);
        }
        return new TrustedProxies(
                entries.stream()
                        .map(entry ->
                                network(entry)
                                        .orElseThrow(
                                                () -> Rejection.PROXY_ADDRESS.exception(entry)))
                        .toList());
    }

    /** Parses an address, or a network in CIDR notation. Returns empty for anything else. */
    public static Optional<IpNetwork> network(String entry) {
        Matcher parts = ENTRY.matcher(entry);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return address(parts.group(1))
                .flatMap(address -> {
                    int bitsMax = address.getAddress().length * Byte.SIZE;
                    int bits = parts.group(2) == null ? bitsMax : Integer.parseInt(parts.group(2));
                    return Optional.of(new IpNetwork(address, bits)).filter(_ -> bits <= bitsMax);
                });
    }

    /** Parses an IPv4 or IPv6 address. Returns empty for anything else, including a host name. */
    public static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(text).filter(ADDRESS.asMatchPredicate()).map(InetAddress::ofLiteral);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns whether an address belongs to a trusted proxy. */
    public boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
