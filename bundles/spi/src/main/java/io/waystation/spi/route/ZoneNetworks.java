package io.waystation.spi.route;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Which addresses of clients belong to which zone. Immutable. */
public final class ZoneNetworks {
    public static final ZoneNetworks NONE = new ZoneNetworks(List.of());

    /** The smallest first. */
    private final List<Network> networks;

    private record Network(String zone, InetAddress address, int bits) {
        static Network parse(String text) {
            int at = text.indexOf('@');
            int slash = text.lastIndexOf('/');
            Check.input(at > 0 && slash > at, "'%s' is not zone@address/bits", text);
            try {
                InetAddress address = InetAddress.ofLiteral(text.substring(at + 1, slash));
                int bits = Integer.parseInt(text.substring(slash + 1));
                Check.input(
                        bits >= 0 && bits <= address.getAddress().length * Byte.SIZE,
                        "'%s' has a prefix that is too long",
                        text);
                return new Network(ClientZones.canonical(text.substring(0, at)), address, bits);
            } catch (IllegalArgumentException e) {
                throw new WaystationException(
                        Category.ERROR, "'" + text + "' is not zone@address/bits", e);
            }
        }

        boolean holds(byte[] other) {
            byte[] own = address.getAddress();
            if (other.length != own.length) {
                return false;
            }
            int whole = bits / Byte.SIZE;
            int rest = bits % Byte.SIZE;
            return Arrays.equals(own, 0, whole, other, 0, whole)
                    && (rest == 0 || (own[whole] ^ other[whole]) >> (Byte.SIZE - rest) == 0);
        }
    }

    private ZoneNetworks(List<Network> networks) {
        this.networks = networks;
    }

    /**
     * @param networks each as {@code zone@address/bits}; the longest matching prefix wins, then the
     *     first
     * @throws WaystationException ({@code ERROR}) if an entry is malformed
     */
    public static ZoneNetworks of(List<String> networks) {
        return new ZoneNetworks(
                networks.stream()
                        .map(Network::parse)
                        .sorted(Comparator.comparingInt(Network::bits).reversed())
                        .toList());
    }

    /** Returns the {@linkplain ClientZones#canonical canonical} zone of an address, or null. */
    @Nullable String zoneOf(InetAddress address) {
        if (networks.isEmpty()) {
            return null;
        }
        byte[] bytes = address.getAddress();
        for (Network network : networks) {
            if (network.holds(bytes)) {
                return network.zone();
            }
        }
        return null;
    }
}
