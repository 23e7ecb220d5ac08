package io.waystation.launcher.node;

import com.sun.management.OperatingSystemMXBean;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;
import io.waystation.spi.WaystationException;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks changed settings against this machine, to find what would fail the next start: a port in
 * use, a foreign address, a missing file or too little memory. It also finds a certificate that
 * clients would refuse.
 *
 * @param running the settings of this run; its own ports are in use, so they are not checked
 * @param next the settings of the next start
 */
record SettingsPreflight(Home home, Settings running, Settings next) {

    /** Returns one line for each of the keys whose new value cannot be used. */
    List<Text> problems(Set<String> keys) {
        if (!keys.isEmpty() && !Files.isWritable(home.etc())) {
            return List.of(
                    Text.of(
                            "SETTINGS_READ_ONLY",
                            "{0} is read-only: make it writable for the node's user",
                            home.etc()));
        }
        return keys.stream()
                .sorted()
                .flatMap(key -> SettingsCatalog.find(key).stream())
                .filter(each ->
                        !Objects.deepEquals(running.value(each.key()), next.value(each.key())))
                .flatMap(setting -> problem(setting).stream())
                .distinct()
                .toList();
    }

    private Optional<Text> problem(Setting setting) {
        String key = setting.key();
        if (setting.type() instanceof ValueType.Port) {
            boolean isHttp = key.equals("console.port") || key.equals("api.port");
            return bind(key, isHttp ? consoleAddress() : next.text("bind.address"), next.port(key));
        }
        if (key.equals("bind.address")) {
            return bind(key, next.text(key), 0);
        }
        if (key.equals("external.address")) {
            return running.text(key).isEmpty()
                    ? problem(SettingsCatalog.get("external.port")).or(() -> certificate(key))
                    : certificate(key);
        }
        if (key.equals("console.address")) {
            return bind(key, consoleAddress(), 0);
        }
        if (key.equals("store.tail.bytes")) {
            return fit(key);
        }
        // The backup directory is created on demand, and raises an alarm if that fails.
        if (setting.type() instanceof ValueType.FilePath && !key.equals("backup.directory")) {
            return read(key).or(() -> certificate(key));
        }
        return Optional.empty();
    }

    /** The tail is allocated on demand, so a node would start and run out of memory under load. */
    private Optional<Text> fit(String key) {
        String[] replicas = home.groups().toFile().list();
        long tail = (Long) next.value(key);
        long needed =
                Runtime.getRuntime().maxMemory()
                        + tail * (replicas == null ? 1 : Math.max(1, replicas.length));
        long total =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        if (needed <= total || tail < (Long) running.value(key)) {
            return Optional.empty();
        }
        return Optional.of(
                Text.of(
                        "SETTING_EXCEEDS_MEMORY",
                        "{0} for each replica and the heap need {1} MiB, but the machine has {2}"
                                + " MiB: choose a lower value",
                        key,
                        needed >> 20,
                        total >> 20));
    }

    private String consoleAddress() {
        return next.text(Ports.consoleAddressKey(next));
    }

    private Optional<Text> bind(String key, String address, int port) {
        try {
            Ports.probe(address, port);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    Text.of(
                            "SETTING_PORT_UNAVAILABLE",
                            "{0} cannot be opened ({1}): choose a free port on an address of this"
                                    + " machine",
                            key + "=" + next.value(key),
                            e.getMessage()));
        }
    }

    /** Verifies the certificate that a changed file belongs to. */
    private Optional<Text> certificate(String key) {
        return switch (key) {
            case "external.address", "tls.certificate", "tls.key", "tls.passwordFile" ->
                    verify(
                            "tls.certificate",
                            file("tls.key"),
                            file("tls.passwordFile"),
                            Stream.of(next.advertisedAddress(), next.text("external.address"))
                                    .flatMap(host -> CertificateIssuer.certifiable(host).stream())
                                    .toList());
            case "console.tls.keystore", "console.tls.passwordFile" ->
                    verify(
                            "console.tls.keystore",
                            null,
                            file("console.tls.passwordFile"),
                            List.of());
            default -> Optional.empty();
        };
    }

    private Optional<Text> verify(
            String setting, @Nullable Path key, @Nullable Path passwordFile, List<String> hosts) {
        Path certificate = file(setting);
        if (certificate == null) {
            return Optional.empty();
        }
        TlsFiles files = new TlsFiles(certificate, key, passwordFile);
        try {
            return files.rejection(setting, files.read(setting).identity(), hosts);
        } catch (WaystationException e) {
            return Optional.of(e.text());
        }
    }

    private @Nullable Path file(String key) {
        return next.text(key).isEmpty() ? null : home.root().resolve(next.text(key));
    }

    private Optional<Text> read(String key) {
        Path file = home.root().resolve(next.text(key));
        if (next.text(key).isEmpty() || (Files.isRegularFile(file) && Files.isReadable(file))) {
            return Optional.empty();
        }
        return Optional.of(
                Text.of(
                        "SETTING_FILE_UNREADABLE",
                        "{0} names {1}, which is not a readable file on the node",
                        key,
                        file));
    }
}
