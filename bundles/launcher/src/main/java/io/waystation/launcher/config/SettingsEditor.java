package io.waystation.launcher.config;

import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.settings.catalog.SettingsCatalog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Changes {@code etc/waystation.properties} for the next start, and leaves comments and order as
 * they are. With settings with which the node then does not start, it starts as before.
 *
 * <p>A service for bundles: gets the values to be changed by key (an empty one: the default holds
 * again), and gives those of all settings as they hold from the next start on. What cannot be is an
 * {@link IllegalArgumentException} with each mistake, and nothing is written.
 *
 * @param overrides of the command line, which the next start has, too
 */
public record SettingsEditor(Home home, Map<String, String> overrides)
        implements UnaryOperator<Map<String, String>> {

    private static final String BEFORE = "before";
    private static final String REFUSED = "refused";

    @Override
    public synchronized Map<String, String> apply(Map<String, String> changes) {
        List<String> fixed =
                changes.keySet().stream()
                        .filter(overrides::containsKey)
                        .map(key -> key + " is overridden on the command line")
                        .toList();
        if (!fixed.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", fixed));
        }
        try {
            return changes.isEmpty() ? texts(home.settings()) : write(changes);
        } catch (ConfigurationException e) {
            String place =
                    Pattern.quote(DurableFiles.temporary(home.settings()).toString()) + ":[0-9]+: ";
            throw new IllegalArgumentException(
                    String.valueOf(e.getMessage()).replaceAll(place, ""), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, String> write(Map<String, String> changes) throws IOException {
        Path file = home.settings();
        byte[] content =
                bytes(
                        changed(SettingsFile.rawLines(Files.readAllBytes(file)), changes),
                        StandardCharsets.ISO_8859_1);
        DurableFiles.replace(
                file,
                draft -> {
                    Channels.newOutputStream(draft).write(content);
                    // Invalid settings throw here, which cancels the replacement.
                    Map<String, String> unused = texts(DurableFiles.temporary(file));
                    keepFallback();
                },
                PosixFilePermissions.asFileAttribute(permissions(file, changes)));
        return texts(file);
    }

    /** Keeps the settings of the last successful start for {@link #takeBack}. */
    private void keepFallback() throws IOException {
        DurableFiles.delete(sibling(home, REFUSED));
        if (!Files.exists(sibling(home, BEFORE))) {
            writeSibling(home, BEFORE, Files.readAllBytes(home.settings()));
        }
    }

    /** Writes a file with the permissions of the settings file: it holds the same secrets. */
    private static void writeSibling(Home home, String ending, byte[] content) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(home.settings());
        DurableFiles.replace(
                sibling(home, ending), content, PosixFilePermissions.asFileAttribute(permissions));
    }

    private static byte[] bytes(List<String> lines, Charset charset) {
        return (String.join("\n", lines) + "\n").getBytes(charset);
    }

    /** Others can read the file as before, but no secret that is new in it. */
    private static Set<PosixFilePermission> permissions(Path file, Map<String, String> changes)
            throws IOException {
        boolean hasSecret =
                changes.keySet().stream()
                        .flatMap(key -> SettingsCatalog.find(key).stream())
                        .anyMatch(setting -> setting.type().isSecret());
        return hasSecret
                ? PosixFilePermissions.fromString("rw-------")
                : Files.getPosixFilePermissions(file);
    }

    /** A new line comes behind the comment that has the default. */
    public static List<String> changed(List<String> lines, Map<String, String> changes) {
        Map<String, String> left = new TreeMap<>(changes);
        List<String> result = new ArrayList<>();
        for (String line : lines) {
            boolean isComment = line.startsWith("#");
            String key = SettingsFile.keyOf(isComment ? line.substring(1) : line);
            if (isComment || !changes.containsKey(key)) {
                result.add(line);
            }
            add(result, key, left.remove(key));
        }
        left.forEach((key, value) -> add(result, key, value));
        return result;
    }

    private static void add(List<String> lines, String key, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            String line = key + " = " + value.strip();
            if (line.lines().count() > 1) {
                throw new IllegalArgumentException(key + " must not contain a line break");
            }
            lines.add(SettingsFile.encode(line));
        }
    }

    private Map<String, String> texts(Path file) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        Settings.load(file, overrides)
                .values()
                .forEach((key, value) -> texts.put(key, SettingText.format(value)));
        return texts;
    }

    /** The node has started with what was written. */
    public static void confirm(Home home) throws IOException {
        DurableFiles.delete(sibling(home, BEFORE));
    }

    /**
     * After a start that has failed: has the settings be as before they were changed here.
     *
     * @param why it has failed, written above those that were changed, which are kept aside
     * @return whether they were changed at all
     */
    public static boolean takeBack(Home home, String why) {
        Path before = sibling(home, BEFORE);
        if (!Files.exists(before)) {
            return false;
        }
        try {
            List<String> refused = new ArrayList<>();
            why.lines().forEach(line -> refused.add("# " + line));
            refused.addAll(
                    new String(Files.readAllBytes(home.settings()), StandardCharsets.UTF_8)
                            .lines()
                            .toList());
            writeSibling(home, REFUSED, bytes(refused, StandardCharsets.UTF_8));
            DurableFiles.move(before, home.settings());
            return true;
        } catch (IOException e) {
            throw new StartException("Failed to restore the previous settings: " + e, e);
        }
    }

    private static Path sibling(Home home, String ending) {
        return home.settings().resolveSibling(Home.SETTINGS_FILE + "." + ending);
    }
}
