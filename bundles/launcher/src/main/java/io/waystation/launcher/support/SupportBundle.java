package io.waystation.launcher.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.host.FileErrors;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Collects diagnostics from a fixed list of sources. JVM crash reports are left out because they
 * contain environment variables and memory contents. Not thread-safe.
 */
public final class SupportBundle {
    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> FILES =
            List.of("etc/jvm.options", "log/waystation.log", "log/output.log");
    private static final List<String> ROUTES =
            List.of("status", "nodes", "broker-groups", "alarms", "plugins", "tls");

    /**
     * Matches the rest of a line after a secret's name, such as cluster.secret or keyStorePassword.
     */
    private static final Pattern ASSIGNED_SECRET =
            Pattern.compile(
                    "(?i)((?:secret|password|token|(?<!\\w)key|[a-z]key)\\w{0,20}"
                            + " ?=|secret(?:Key)?:).+");

    private interface Source {
        String read() throws IOException;
    }

    private final Home home;
    private final ZipOutputStream zip;
    private final List<String> secrets = new ArrayList<>();
    private final List<String> omissions = new ArrayList<>();

    private SupportBundle(Home home, ZipOutputStream zip) {
        this.home = home;
        this.zip = zip;
    }

    /**
     * Writes the bundle of a running node, and closes the stream.
     *
     * @param api returns the node's JSON response for a path of the HTTP API, or throws
     */
    public static void write(Home home, UnaryOperator<String> api, OutputStream out)
            throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            SupportBundle bundle = new SupportBundle(home, zip);
            bundle.addFiles();
            bundle.addStatus(api);
            bundle.addOmissions();
        }
    }

    /**
     * Writes the bundle of a node that does not respond, and closes the stream.
     *
     * @param reason why the status is missing
     */
    public static void writeOffline(Home home, String reason, OutputStream out) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            SupportBundle bundle = new SupportBundle(home, zip);
            bundle.addFiles();
            bundle.omissions.add("Live status: " + reason);
            bundle.addOmissions();
        }
    }

    private void addFiles() throws IOException {
        // Read the settings file first, because it supplies the secret values that must be redacted
        // from the other files of the support bundle.
        add("etc/" + Home.SETTINGS_FILE, this::settings);
        add("system.txt", this::system);
        for (String file : FILES) {
            add(file, () -> ASSIGNED_SECRET.matcher(tail(file)).replaceAll("$1***"));
        }
    }

    private void addStatus(UnaryOperator<String> api) throws IOException {
        for (String route : ROUTES) {
            add(route + ".json", () -> JSON.readTree(api.apply("/" + route)).toPrettyString());
        }
        try {
            for (Map.Entry<String, JsonNode> part :
                    JSON.readTree(api.apply("/diagnostics")).properties()) {
                add(part.getKey() + ".txt", part.getValue()::asText);
            }
        } catch (RuntimeException e) {
            omissions.add("Threads and metrics: " + e.getMessage());
        }
    }

    private void addOmissions() throws IOException {
        add("omitted.txt", () -> String.join("\n", omissions));
    }

    /**
     * Returns only the valid settings, because comments and invalid lines may contain secrets too.
     */
    private String settings() throws IOException {
        SettingsFile.Content content = SettingsFile.read(home.settings());
        omissions.addAll(content.problems());
        StringBuilder text = new StringBuilder();
        for (SettingsFile.Entry entry : content.entries()) {
            try {
                Setting setting = SettingsCatalog.get(entry.key());
                String value = SettingText.format(setting.parse(entry.value()));
                if (setting.type().isSecret() && !value.isEmpty()) {
                    secrets.add(value);
                }
                text.append(entry.key()).append(" = ").append(value).append('\n');
            } catch (IllegalArgumentException e) {
                omissions.add(entry.source() + ": invalid setting, or one of a plugin");
            }
        }
        return text.toString();
    }

    private String system() throws IOException {
        FileStore disk = Files.getFileStore(home.data());
        return String.join(
                "\n",
                Build.read().describe(),
                "time: " + Instant.now(),
                "kernel: " + System.getProperty("os.version"),
                "processors: " + Runtime.getRuntime().availableProcessors(),
                "disk: %s, %s of %s bytes free"
                        .formatted(disk.type(), disk.getUsableSpace(), disk.getTotalSpace()));
    }

    private String tail(String name) throws IOException {
        Path file = home.root().resolve(name);
        long skipped = Math.max(0, Files.size(file) - FILE_BYTES_MAX);
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(skipped);
            String text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
            if (skipped == 0) {
                return text;
            }
            omissions.add(name + ": the first " + skipped + " bytes");
            return text.substring(text.indexOf('\n') + 1);
        }
    }

    private void add(String name, Source source) throws IOException {
        String text;
        try {
            text = source.read();
        } catch (IOException e) {
            omissions.add(FileErrors.describe(e));
            return;
        } catch (RuntimeException e) {
            // A node passes an API that throws the exceptions of its bundles.
            omissions.add(name + ": " + e.getMessage());
            return;
        }
        for (String secret : secrets) {
            text = text.replace(secret, "***");
        }
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
