package io.waystation.internal.route;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;

/** The mapping of client addresses to zones. Immutable. */
public final class ZoneNetworks {
    public static final ZoneNetworks NONE = new ZoneNetworks(List.of());

    /** The networks, longest prefix first. */
    private final List<Network> networks;

    private record Network(String zone, IpNetwork range) {
        static Network parse(String text) {
            Text malformed =
                    Text.of("NETWORK_FORMAT", "'{0}' is not zone@address/bits", text)
                            .at("networks");
            int at = text.indexOf('@');
            int slash = text.lastIndexOf('/');
            Check.input(at > 0 && slash > at, malformed);
            try {
                InetAddress address = InetAddress.ofLiteral(text.substring(at + 1, slash));
                int bits = Integer.parseInt(text.substring(slash + 1));
                Check.input(
                        bits >= 0 && bits <= address.getAddress().length * Byte.SIZE,
                        Text.of("NETWORK_PREFIX", "'{0}' has a prefix that is too long", text)
                                .at("networks"));
                return new Network(
                        ClientZones.canonical(text.substring(0, at)), new IpNetwork(address, bits));
            } catch (IllegalArgumentException e) {
                throw new WaystationException(Category.ERROR, malformed, e);
            }
        }

        int bits() {
            return range.bits();
        }
    }

    private ZoneNetworks(List<Network> networks) {
        this.networks = networks;
    }

    /**
     * Parses a list of networks and their zones. An address belongs to the network with the longest
     * matching prefix, or to the first such network if there is a tie.
     *
     * @param networks the networks, each in the form {@code zone@address/bits}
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
        for (Network network : networks) {
            if (network.range().contains(address)) {
                return network.zone();
            }
        }
        return null;
    }
}
