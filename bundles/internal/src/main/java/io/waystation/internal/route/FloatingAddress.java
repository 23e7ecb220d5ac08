package io.waystation.internal.route;

import io.waystation.spi.Check;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A virtual IPv4 address that moves to whichever node is the master of a broker group. Immutable.
 *
 * @param host the address in dotted decimal notation
 */
public record FloatingAddress(String host) {
    /** The name of the broker group option that sets the floating address. */
    public static final String OPTION = "floatingAddress";

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final int LOOPBACK = 127;
    private static final int MULTICAST = 224;

    public FloatingAddress {
        Check.input(isValid(host), "'%s' is not a unicast IPv4 address", host);
    }

    /** Returns whether a text is a unicast IPv4 address that is neither loopback nor link-local. */
    public static boolean isValid(String text) {
        if (!IPV4.matcher(text).matches() || text.startsWith("169.254.")) {
            return false;
        }
        int first = Integer.parseInt(text.substring(0, text.indexOf('.')));
        return first != 0 && first != LOOPBACK && first < MULTICAST;
    }

    /** Returns the floating address that is set in a broker group's options, if any. */
    public static Optional<FloatingAddress> of(Map<String, String> options) {
        return Optional.ofNullable(options.get(OPTION)).map(FloatingAddress::new);
    }
}
