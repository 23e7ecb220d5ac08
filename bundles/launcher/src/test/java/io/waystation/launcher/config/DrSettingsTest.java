package io.waystation.launcher.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcher.home.ConfigurationException;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class DrSettingsTest {
    private static final String VALID =
            """
            dr.site = east
            dr.primary = east
            dr.nodes = east@127.0.0.1:1, west@127.0.0.1:2
            dr.tls.keystore = etc/dr.p12
            dr.tls.passwordFile = etc/dr.password
            """;

    @ParameterizedTest
    @CsvSource({
        "dr.site, north, dr.site must be one of",
        "dr.primary, '', dr.primary must be one of",
        "dr.nodes, east@127.0.0.1:1, exactly two sites",
        "dr.nodes, east@127.0.0.1:1;west@127.0.0.1:1, an address twice",
        "dr.witness, 127.0.0.1:3;127.0.0.1:4, one address",
        "dr.tls.keystore, '', requires dr.tls.keystore"
    })
    void anInconsistentLinkIsRefused(String key, String value, String reason, @TempDir Path home)
            throws IOException {
        Path file = Files.writeString(home.resolve("waystation.properties"), VALID);
        assertEquals("east", Settings.load(file, Map.of()).text("dr.site"));
        String message =
                assertThrows(
                                ConfigurationException.class,
                                () -> Settings.load(file, Map.of(key, value)))
                        .getMessage();
        assertTrue(message.contains(reason), message);
    }
}
