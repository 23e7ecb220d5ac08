package io.waystation.launcher.cli.lifecycle.setup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.launcher.config.SettingVariables;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.node.Node;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcher.node.SettingsGuard;
import io.waystation.launcherapi.PendingSetup;
import io.waystation.launcherapi.PendingSetup.Protection;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Configures a node from environment variables before it starts, as in a container.
 *
 * <p>A variable is written to the settings file when it is new or has changed. So all commands see
 * its value, and a replaced container does not undo a change that was made in the console. If the
 * file is read-only, the variables override it for this start instead. Stateless.
 */
public final class EnvironmentSetup {
    /** Begins the variables that apply only to the keys that the settings file leaves open. */
    private static final String DEFAULT_PREFIX = SettingVariables.PREFIX + "DEFAULT_";

    private static final String STRATEGY = "broker.strategy";
    private static final String NODES = "cluster.nodes";
    private static final String TLS_MODE = SetupAnswers.TLS_MODE;
    private static final List<String> ANSWERS =
            Stream.concat(
                            Stream.of(
                                    SetupAnswers.ADMIN_NAME,
                                    SetupAnswers.ADMIN_PASSWORD,
                                    SetupAnswers.JOIN_TOKEN),
                            InitialValues.KEYS.stream())
                    .toList();

    /** A new cluster is ready only when its last node has started. */
    private static final Duration SETUP_TIMEOUT = Duration.ofDays(1);

    /**
     * What is left to do after the settings are written.
     *
     * @param answers the variables for {@code waystation setup}
     * @param overrides the settings that a read-only file could not take
     */
    record Rest(
            Map<String, String> answers, Map<String, String> overrides, Protection protection) {}

    private EnvironmentSetup() {}

    /**
     * Writes the settings, and starts {@code waystation setup} for what needs a running node. That
     * is another process, because it restarts this one.
     *
     * @return the settings with which the node must override its file
     * @throws ConfigurationException if a variable is unknown or invalid; no setting is changed
     *     then
     */
    public static Map<String, String> begin(Installation installation, Home home)
            throws IOException {
        home.create(installation);
        Rest rest;
        try (NodeLock _ = NodeLock.tryAcquire(home).orElseThrow(() -> Node.alreadyRunning(home))) {
            rest = apply(home, System.getenv());
            // The state of a killed node would tell the set-up that this one is ready.
            NodeState.delete(home);
        }
        if (rest.answers.isEmpty()) {
            Files.deleteIfExists(home.pendingSetup());
            return rest.overrides;
        }
        boolean isRetry =
                PendingSetup.read(home.root()).filter(PendingSetup::hasFailed).isPresent();
        DurableFiles.replace(
                home.pendingSetup(), new PendingSetup(rest.protection, isRetry, "").text());
        ProcessBuilder setup =
                new ProcessBuilder(
                        installation.script().toString(),
                        "setup",
                        "--home=" + home.root(),
                        "--timeout=" + SETUP_TIMEOUT.toSeconds());
        setup.environment().keySet().removeIf(name -> name.startsWith(SettingVariables.PREFIX));
        setup.environment().putAll(rest.answers);
        setup.inheritIO().start();
        return rest.overrides;
    }

    /** Writes the settings. */
    static Rest apply(Home home, Map<String, String> environment) throws IOException {
        Map<String, String> variables = new TreeMap<>(environment);
        Map<String, String> defaults = SettingVariables.read(takeDefaults(variables), List.of());
        Map<String, String> settings = SettingVariables.read(variables, ANSWERS);
        List<String> keys = new ArrayList<>(ANSWERS);
        Map<String, String> written = SettingsFile.values(home.settings());
        boolean isClusterNode = settings.containsKey(NODES) || written.containsKey(NODES);
        if (!isClusterNode) {
            // As in 'waystation setup', a strategy founds a cluster.
            keys.add(STRATEGY);
        }
        Map<String, String> answers = new TreeMap<>();
        for (String key : keys) {
            Optional.ofNullable(settings.remove(key))
                    .ifPresent(value -> answers.put(SettingVariables.nameOf(key), value));
        }
        Protection protection = Protection.NONE;
        if (!answers.isEmpty()) {
            protection =
                    SetupAnswers.of(new SettingsFile.Content(List.of(), List.of()), answers)
                            .protection(usesTls(settings, written), isClusterNode);
            // The set-up must see this choice even if the settings file is read-only.
            if (settings.containsKey(TLS_MODE)
                    && !usesTls(settings, written)
                    && !answers.containsKey(SettingVariables.nameOf(SetupAnswers.JOIN_TOKEN))) {
                answers.put(SettingVariables.nameOf(TLS_MODE), TlsPolicy.DISABLED.label());
            }
        }
        // A lost settings file gets all variables again.
        Map<String, String> previous =
                written.isEmpty() ? Map.of() : SettingsFile.values(record(home));
        defaults.forEach((key, value) -> {
            if (Objects.equals(written.get(key), previous.get(key)) || !written.containsKey(key)) {
                settings.putIfAbsent(key, value);
            }
        });
        try {
            write(home, settings, previous, written);
            return new Rest(answers, Map.of(), protection);
        } catch (FileSystemException e) {
            return new Rest(answers, overrides(settings, e), protection);
        } catch (UncheckedIOException e) {
            return new Rest(answers, overrides(settings, e.getCause()), protection);
        }
    }

    private static boolean usesTls(Map<String, String> variables, Map<String, String> written) {
        String disabled = TlsPolicy.DISABLED.label();
        String mode = variables.getOrDefault(TLS_MODE, written.getOrDefault(TLS_MODE, ""));
        return !mode.isEmpty() && !SettingText.bare(mode).equalsIgnoreCase(disabled);
    }

    /** Removes the variables with defaults, and returns them under the names of the settings. */
    private static Map<String, String> takeDefaults(Map<String, String> variables) {
        Map<String, String> defaults = new TreeMap<>();
        for (String name : List.copyOf(variables.keySet())) {
            if (name.startsWith(DEFAULT_PREFIX)) {
                defaults.put(
                        SettingVariables.PREFIX + name.substring(DEFAULT_PREFIX.length()),
                        variables.remove(name));
            }
        }
        return defaults;
    }

    private static Map<String, String> overrides(
            Map<String, String> settings, @Nullable IOException cause) {
        System.out.printf(
                "NOTE The settings file cannot be changed (%s), so %s apply to this start only%n",
                cause == null ? "" : cause.getMessage(), settings.keySet());
        return settings;
    }

    private static Path record(Home home) {
        return home.etc().resolve("waystation.environment");
    }

    private static void write(
            Home home,
            Map<String, String> settings,
            Map<String, String> previous,
            Map<String, String> written)
            throws IOException {
        Map<String, String> changes = changes(previous, settings, written);
        if (!changes.isEmpty()) {
            try {
                new SettingsEditor(home, Map.of()).applyWithoutFallback(changes);
                SettingsGuard.confirm(home, deliberate(changes, previous));
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(List.of(Text.of(e)));
            }
        }
        if (!settings.equals(previous)) {
            StringBuilder lines = new StringBuilder();
            settings.forEach((key, value) -> lines.append(key + " = " + value + "\n"));
            DurableFiles.replace(
                    record(home),
                    lines.toString().getBytes(StandardCharsets.UTF_8),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
    }

    /**
     * Returns the changes that need no confirmation. A variable that is merely missing may have
     * been forgotten, unless its file is gone too, as after the rollback of a chart.
     */
    private static Map<String, String> deliberate(
            Map<String, String> changes, Map<String, String> previous) {
        Map<String, String> deliberate = new TreeMap<>(changes);
        deliberate
                .entrySet()
                .removeIf(change ->
                        change.getValue().isEmpty()
                                && !isMissingFile(previous.getOrDefault(change.getKey(), "")));
        return deliberate;
    }

    private static boolean isMissingFile(String value) {
        return value.startsWith("/") && Files.notExists(Path.of(value));
    }

    private static Map<String, String> changes(
            Map<String, String> previous,
            Map<String, String> settings,
            Map<String, String> written) {
        Map<String, String> changes = new TreeMap<>();
        previous.forEach((key, value) -> {
            if (!settings.containsKey(key) && value.equals(written.get(key))) {
                changes.put(key, "");
            }
        });
        settings.forEach((key, value) -> {
            if (!value.equals(previous.get(key))) {
                changes.put(key, value);
            } else if (!value.equals(written.get(key))) {
                System.out.printf(
                        "NOTE %s is not used, because %s was changed later%n",
                        SettingVariables.nameOf(key), key);
            }
        });
        return changes;
    }
}
