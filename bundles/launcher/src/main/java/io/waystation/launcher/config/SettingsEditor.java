package io.waystation.launcher.config;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Edits {@code etc/waystation.properties} for the next start, preserving comments and order. If the
 * node then fails to start, the launcher reverts to the previous settings.
 *
 * <p>Bundles use this class as a service. {@link #apply} takes the new values by key, where an
 * empty value restores the default, and returns all settings as they will apply after the next
 * start. Invalid changes throw an {@link IllegalArgumentException} that lists every error, and
 * nothing is written.
 *
 * @param overrides the command line's {@code -D} options, which also apply to the next start
 */
public record SettingsEditor(Home home, Map<String, String> overrides)
        implements UnaryOperator<Map<String, String>> {

    private static final String BEFORE = "before";
    private static final String REFUSED = "refused";
    private static final String CODES_COMMENT = "#codes ";

    @Override
    public synchronized Map<String, String> apply(Map<String, String> changes) {
        try {
            byte[] content = draft(changes);
            Settings next = validate(content, changes);
            if (!changes.isEmpty()) {
                write(content, changes);
            }
            return next.texts();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes the file of a stopped node, which must not return to the previous settings. */
    public Settings applyWithoutFallback(Map<String, String> changes) throws IOException {
        if (Files.notExists(home.settings())) {
            Files.createDirectories(home.etc());
            Files.createFile(home.settings());
        }
        Map<String, String> _ = apply(changes);
        confirm(home);
        return preview(Map.of());
    }

    /**
     * Returns the settings that would apply after the changes, and writes nothing.
     *
     * @throws IllegalArgumentException as {@link #apply} does
     */
    public Settings preview(Map<String, String> changes) {
        try {
            return validate(draft(changes), changes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] draft(Map<String, String> changes) throws IOException {
        List<Text> conflicts =
                changes.keySet().stream()
                        .filter(overrides::containsKey)
                        .map(key ->
                                Text.of(
                                                "SETTING_OVERRIDDEN",
                                                "{0} is overridden on the command line",
                                                key)
                                        .at(key))
                        .toList();
        if (!conflicts.isEmpty()) {
            throw new InvalidValueException(Text.join("\n", conflicts));
        }
        return bytes(
                withChanges(SettingsFile.rawLines(content()), changes),
                StandardCharsets.ISO_8859_1);
    }

    private Settings validate(byte[] content, Map<String, String> changes) throws IOException {
        String name = home.settings().toString();
        try {
            return Settings.of(
                    SettingsFile.read(new ByteArrayInputStream(content), name),
                    overrides,
                    home.root());
        } catch (ConfigurationException e) {
            // The line numbers of a changed draft match no file that the user could open.
            Text message = Text.of(e);
            throw new InvalidValueException(
                    changes.isEmpty()
                            ? message
                            : message.map(
                                    part -> part.replaceAll(Pattern.quote(name) + ":[0-9]+: ", "")),
                    e);
        }
    }

    private void write(byte[] content, Map<String, String> changes) throws IOException {
        Path file = home.settings();
        DurableFiles.replace(
                file,
                draft -> {
                    Channels.newOutputStream(draft).write(content);
                    keepFallback();
                },
                PosixFilePermissions.asFileAttribute(permissions(file, changes)));
    }

    /**
     * Returns why the node failed to start with the last edit and reverted it, or an empty string.
     * The next edit clears it.
     */
    public String refusal() {
        return refusedLine(0).replaceFirst("^# ", "");
    }

    /** Returns the {@link Text#codes} of the {@link #refusal}; empty if it has none. */
    public String refusalCodes() {
        String line = refusedLine(1);
        return line.startsWith(CODES_COMMENT) ? line.substring(CODES_COMMENT.length()) : "";
    }

    private String refusedLine(int index) {
        try (BufferedReader lines = Files.newBufferedReader(sibling(home, REFUSED))) {
            return lines.lines().skip(index).findFirst().orElse("");
        } catch (NoSuchFileException none) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Saves a copy of the settings with which the node last started successfully, so that {@link
     * #rollBack} can restore them.
     */
    private void keepFallback() throws IOException {
        DurableFiles.delete(sibling(home, REFUSED));
        if (!Files.exists(sibling(home, BEFORE))) {
            writeSibling(home, BEFORE, Files.readAllBytes(home.settings()));
        }
    }

    /**
     * Prepares {@link #rollBack} before a restart, so that it also covers edits by hand.
     *
     * @param started the content of the file when this run started
     * @param isProven whether this run became ready; if not, an existing copy is the safer one
     */
    public synchronized void keepFallback(byte[] started, boolean isProven) throws IOException {
        if (!Arrays.equals(started, content())) {
            DurableFiles.delete(sibling(home, REFUSED));
            if (isProven || !Files.exists(sibling(home, BEFORE))) {
                writeSibling(home, BEFORE, started);
            }
        }
    }

    /** Returns the content of the settings file, which is empty if there is none. */
    public byte[] content() throws IOException {
        return Files.exists(home.settings()) ? Files.readAllBytes(home.settings()) : new byte[0];
    }

    /**
     * Writes the content to a sibling of the settings file, named by appending the suffix. It gets
     * the settings file's permissions, because it contains the same secrets.
     */
    private static void writeSibling(Home home, String suffix, byte[] content) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(home.settings());
        DurableFiles.replace(
                sibling(home, suffix), content, PosixFilePermissions.asFileAttribute(permissions));
    }

    private static byte[] bytes(List<String> lines, Charset charset) {
        return (String.join("\n", lines) + "\n").getBytes(charset);
    }

    /** Returns whether a key is that of a secret, or of a plugin's setting, which may be one. */
    public static boolean mayBeSecret(String key) {
        return SettingsCatalog.find(key).map(setting -> setting.type().isSecret()).orElse(true);
    }

    /** Returns owner-only permissions if a change may be a secret, or else the current ones. */
    private static Set<PosixFilePermission> permissions(Path file, Map<String, String> changes)
            throws IOException {
        return changes.keySet().stream().anyMatch(SettingsEditor::mayBeSecret)
                ? PosixFilePermissions.fromString("rw-------")
                : Files.getPosixFilePermissions(file);
    }

    /**
     * Returns the lines of a settings file with the changes applied. A newly set key is inserted
     * after the comment that shows its default.
     */
    public static List<String> withChanges(List<String> lines, Map<String, String> changes) {
        Map<String, String> remaining = new TreeMap<>(changes);
        List<String> result = new ArrayList<>();
        for (String line : lines) {
            boolean isComment = line.startsWith("#");
            String key = SettingsFile.keyOf(isComment ? line.substring(1) : line);
            if (isComment || !changes.containsKey(key)) {
                result.add(line);
            }
            add(result, key, remaining.remove(key));
        }
        remaining.forEach((key, value) -> add(result, key, value));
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

    /** Returns whether an edit that can still be reverted has renamed the node or made it join. */
    public boolean isJoining(Settings running) {
        Path before = sibling(home, BEFORE);
        try {
            return Files.exists(before)
                    && !identity(Settings.load(before, overrides)).equals(identity(running));
        } catch (IOException | ConfigurationException unusable) {
            return false;
        }
    }

    private static List<String> identity(Settings settings) {
        return List.of(
                settings.text("node.id"), SettingText.format(settings.value("cluster.nodes")));
    }

    /**
     * Deletes the saved copy of the previous settings. Called once the node has started
     * successfully with the new ones.
     */
    public static void confirm(Home home) throws IOException {
        DurableFiles.delete(sibling(home, BEFORE));
    }

    /**
     * Restores the previous settings after a failed start, and saves the rejected ones in a {@code
     * .refused} file.
     *
     * @param reason the cause of the failure, written as a comment at the top of that file
     * @return false if there is no edit to revert
     */
    public static boolean rollBack(Home home, Text reason) {
        Path before = sibling(home, BEFORE);
        if (!Files.exists(before)) {
            return false;
        }
        try {
            List<String> refused = new ArrayList<>();
            reason.toString().lines().forEach(line -> refused.add("# " + line));
            if (refused.size() == 1 && !reason.isPlain()) {
                refused.add(CODES_COMMENT + reason.codes());
            }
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

    /** Returns whether the settings have been changed, and no start has succeeded with them yet. */
    public static boolean canRollBack(Home home) {
        return Files.exists(sibling(home, BEFORE));
    }

    private static Path sibling(Home home, String suffix) {
        return home.settings().resolveSibling(Home.SETTINGS_FILE + "." + suffix);
    }
}
