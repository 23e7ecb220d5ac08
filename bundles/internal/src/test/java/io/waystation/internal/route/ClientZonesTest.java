package io.waystation.internal.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.List;

class ClientZonesTest {
    private static final ClientZones ZONES =
            zones(
                    "east@10.1.0.0/16",
                    "West@10.2.0.0/15",
                    "lab@10.1.128.0/17",
                    "west@2001:db8::/33");

    private static ClientZones zones(String... networks) {
        ZoneNetworks now = ZoneNetworks.of(List.of(networks));
        return new ClientZones("Own", () -> now);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.1, east",
        "10.1.127.255, east",
        "10.1.128.0, lab",
        "10.3.255.255, west",
        "10.4.0.0, own",
        "2001:db8:7fff::1, west",
        "2001:db8:8000::1, own",
    })
    void longestMatchingPrefixWins(String address, String zone) {
        assertEquals(zone, ZONES.of(null, InetAddress.ofLiteral(address)));
    }

    @Test
    void declaredZoneTakesPrecedence() {
        InetAddress east = InetAddress.ofLiteral("10.1.0.1");
        assertEquals("west", ZONES.of(" WEST", east));
        assertEquals("east", ZONES.of(" ", east));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "east", "10.1.0.0/16", "east@10.1.0.0", "east@host/8", "e@1.1.1.1/33"})
    void rejectsMalformedNetwork(String text) {
        assertThrows(WaystationException.class, () -> zones(text));
    }
}
