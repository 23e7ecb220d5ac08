package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.spi.text.InvalidValueException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Protects a node that shares its data against a lost, outdated or edited settings file. It refuses
 * settings that disown the data, and holds those that weaken security at their previous values
 * until an operator confirms them. Commands and {@code -D} options need no confirmation.
 * Thread-safe.
 */
public final class SettingsGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsGuard.class);

    private final SettingsEditor editor;
    private final Home home;
    private final RecordedSettings record;
    private final Settings running;

    /** The file's entries at the start, with the held values. Guarded by this object's monitor. */
    private final Map<String, String> accepted;

    private volatile Map<String, String> held;

    private SettingsGuard(SettingsEditor editor, Settings written) throws IOException {
        this.editor = editor;
        home = editor.home();
        record = new RecordedSettings(home);
        accepted = SettingsFile.values(home.settings());
        held = toHold(written, accepted);
        accepted.putAll(held);
        running = Settings.load(home.settings(), holding(held).overrides());
    }

    /**
     * Checks the settings against the data, and then completes any pending restore. The caller
     * holds the node's lock.
     *
     * @throws ConfigurationException if the node must not start with these settings
     */
    public static SettingsGuard admit(SettingsEditor editor) throws IOException {
        Settings written = Settings.load(editor.home().settings(), editor.overrides());
        DataOwner owner = new DataOwner(editor.home());
        owner.require(written);
        owner.requireUnforked(written);
        SettingsGuard guard = new SettingsGuard(editor, written);
        if (!guard.held.isEmpty()) {
            LOG.warn(
                    "The settings file would weaken security. {} stays in force until 'waystation"
                            + " node confirm-settings'",
                    guard.held);
        }
        PendingRestore.runIfRequested(editor.home(), guard.running);
        return guard;
    }

    /**
     * Lets the next start of a stopped node use these changes, even if they weaken security.
     *
     * @param changes the new values by key; an empty one restores the default
     */
    public static void confirm(Home home, Map<String, String> changes) throws IOException {
        RecordedSettings record = new RecordedSettings(home);
        Map<String, String> recorded = new TreeMap<>(record.read().orElse(Map.of()));
        Map<String, String> next = new TreeMap<>(recorded);
        next.putAll(changes);
        next.values().removeIf(String::isEmpty);
        Set<String> weakened = SecuritySettings.weakened(recorded, next).keySet();
        if (!weakened.isEmpty()) {
            weakened.forEach(key -> recorded.compute(key, (_, _) -> next.get(key)));
            record.write(recorded);
        }
    }

    /** Returns the settings with which the node runs. */
    public Settings running() {
        return running;
    }

    SettingsEditor editor() {
        return editor;
    }

    /** Returns the values that are in force although the file has weaker ones. Does not block. */
    Map<String, String> held() {
        return held;
    }

    /** Records the settings once the node has started with them. A full disk does not stop it. */
    public synchronized void recordStart() {
        try {
            record.write(accepted);
        } catch (IOException e) {
            LOG.warn("Failed to record the settings in {}: {}", record.file(), e.toString());
        }
    }

    /**
     * Like {@link SettingsEditor#preview}, but with the checks and held values of the next start.
     */
    Settings preview(Map<String, String> changes) {
        try {
            Settings next = editor.preview(changes);
            if (changes.isEmpty()) {
                new DataOwner(home).require(next);
            }
            Map<String, String> kept = toHold(next, next.texts());
            kept.keySet().removeAll(changes.keySet());
            return kept.isEmpty() ? next : holding(kept).preview(changes);
        } catch (ConfigurationException e) {
            throw new InvalidValueException(e.text(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link SettingsEditor#apply}, for changes that an operator has requested. */
    synchronized Map<String, String> apply(Map<String, String> changes) {
        Map<String, String> next = editor.apply(changes);
        if (!changes.isEmpty()) {
            accept(changes.keySet());
        }
        next.putAll(held);
        return next;
    }

    /**
     * Lets the next start use the file's values instead of the held ones, and returns the latter.
     */
    synchronized Map<String, String> confirm() {
        Map<String, String> released = held;
        accept(released.keySet());
        return released;
    }

    /**
     * Records the keys that the file removes or weakens. A stronger value is recorded only by a
     * start, because the node must be able to revert one with which it cannot start.
     */
    private void accept(Set<String> keys) {
        try {
            Map<String, String> written = SettingsFile.values(home.settings());
            Set<String> weakened = SecuritySettings.weakened(accepted, written).keySet();
            for (String key : keys) {
                if (weakened.contains(key) || !written.containsKey(key)) {
                    accepted.compute(key, (_, _) -> written.get(key));
                }
            }
            record.write(accepted);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> rest = new TreeMap<>(held);
        rest.keySet().removeAll(keys);
        held = rest;
    }

    private Map<String, String> toHold(Settings settings, Map<String, String> written)
            throws IOException {
        DataOwner owner = new DataOwner(home);
        return SecuritySettings.weakened(
                owner.isShared() ? owner.recordedFor(settings).orElse(written) : written, written);
    }

    private SettingsEditor holding(Map<String, String> values) {
        Map<String, String> overrides = new TreeMap<>(values);
        overrides.putAll(editor.overrides());
        return new SettingsEditor(home, overrides);
    }
}
