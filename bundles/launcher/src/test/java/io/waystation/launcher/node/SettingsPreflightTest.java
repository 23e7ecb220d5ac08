package io.waystation.launcher.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class SettingsPreflightTest {
    private final Home home;

    SettingsPreflightTest(@TempDir Path directory) throws IOException {
        home = new Home(directory);
        Files.createDirectory(home.etc());
    }

    private String problems(Map<String, String> changes) throws IOException {
        Settings running = Settings.load(home.settings(), Map.of());
        Settings next = Settings.load(home.settings(), changes);
        return Text.join(
                        "\n", new SettingsPreflight(home, running, next).problems(changes.keySet()))
                .toString();
    }

    @Test
    void refusesACertificateThatClientsWouldRefuse() throws IOException {
        Files.writeString(
                home.etc().resolve("node.pem"),
                new CertificateIssuer(home.root()).selfSigned("n", List.of("mq.example"), 2).pem());
        Files.writeString(home.etc().resolve("other"), "not a certificate");

        assertEquals(
                "",
                problems(
                        Map.of(
                                "tls.certificate",
                                "etc/node.pem",
                                "advertised.address",
                                "mq.example")));
        String mismatch = problems(Map.of("tls.certificate", "etc/node.pem"));
        assertTrue(mismatch.contains("refuse it") && mismatch.contains("127.0.0.1"), mismatch);
        String unreadable =
                problems(
                        Map.of(
                                "console.tls.keystore",
                                "etc/other",
                                "console.tls.passwordFile",
                                "etc/other"));
        assertTrue(unreadable.contains("not a valid certificate"), unreadable);
    }
}
