package io.waystation.management.cluster.plugin.rollout;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.Sha256;
import io.waystation.management.core.state.ValueFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Replaces jars in the node's plugin directory so that the change can be undone, also after a
 * crash, and remembers which of the cluster's releases this node has installed. Only one thread may
 * change it; any thread may read it.
 */
final class PluginJournal {

    private static final Logger LOG = LoggerFactory.getLogger(PluginJournal.class);
    private static final String INSTALLED = "installed.";
    private static final String INTERRUPTED = "interrupted.";
    private static final String FATAL = "fatal.";
    private static final String TRIAL = "trial.";

    /**
     * A replacement that can still be undone.
     *
     * @param id the id of the new release
     * @param previous the hash of the jar that it replaced; empty if there was none
     * @param hasStarted whether the new release has been seen to run
     */
    record Trial(String id, String name, Path jar, String previous, boolean hasStarted) {}

    private final Path directory;
    private final Path file;
    private final JarStore jars;
    private volatile Map<String, String> values;

    /** Loads the journal of a plugin directory from {@code file}. */
    PluginJournal(Path directory, Path file, JarStore jars) {
        this.directory = directory;
        this.file = file;
        this.jars = jars;
        values = load(file);
    }

    private static Map<String, String> load(Path file) {
        try {
            return ValueFile.read(file);
        } catch (IOException e) {
            LOG.error(
                    "Failed to read {}; the cluster's plugins will be installed again: {}",
                    file,
                    e.toString());
            return Map.of();
        }
    }

    /** Returns whether a release was installed here, even if its jar was changed since. */
    boolean hasInstalled(PluginRelease release) {
        return release.id().equals(values.get(INSTALLED + release.name()));
    }

    /** Returns whether the node has stopped twice while it installed a release. */
    boolean isFatal(PluginRelease release) {
        return release.id().equals(values.get(FATAL + release.name()));
    }

    Optional<Trial> trial() {
        Map<String, String> now = values;
        return Optional.ofNullable(now.get(TRIAL + "id"))
                .map(id ->
                        new Trial(
                                id,
                                now.getOrDefault(TRIAL + "name", ""),
                                directory.resolve(now.getOrDefault(TRIAL + "file", "")),
                                now.getOrDefault(TRIAL + "previous", ""),
                                now.containsKey(TRIAL + "started")));
    }

    /**
     * Saves the current jar and replaces it with a release from the store.
     *
     * @param previous the hash of the current jar; empty if there is none
     */
    void begin(PluginRelease release, Path jar, String previous) throws IOException {
        if (!previous.isEmpty()) {
            jars.put(previous, copyOf(jar));
        }
        change(next -> {
            next.put(TRIAL + "id", release.id());
            next.put(TRIAL + "name", release.name());
            next.put(TRIAL + "file", String.valueOf(jar.getFileName()));
            next.put(TRIAL + "previous", previous);
        });
        if (!previous.equals(release.sha256())) {
            DurableFiles.replace(jar, copyOf(jars.path(release.sha256())));
        }
    }

    /** Records that the new release runs, so that a restart keeps it. */
    void markStarted() {
        change(next -> next.put(TRIAL + "started", "true"));
    }

    /** Makes the replacement final. */
    void commit(Trial trial) {
        change(next -> {
            next.keySet().removeIf(key -> key.startsWith(TRIAL));
            next.put(INSTALLED + trial.name(), trial.id());
        });
    }

    /** Returns whether {@link #undo} has to change the jar. */
    boolean hasChangedJar(Trial trial) throws IOException {
        return !hash(trial.jar()).equals(trial.previous());
    }

    /** Restores the previous jar, or deletes the new one if there was none. Idempotent. */
    void undo(Trial trial) throws IOException {
        if (trial.previous().isEmpty()) {
            DurableFiles.delete(trial.jar());
        } else if (hasChangedJar(trial)) {
            DurableFiles.replace(trial.jar(), copyOf(jars.path(trial.previous())));
        }
        change(next -> next.keySet().removeIf(key -> key.startsWith(TRIAL)));
    }

    /**
     * Undoes a replacement whose plugin was never seen to run, and may have ended the process. Call
     * it at startup, before the plugins are loaded.
     */
    void recover() {
        Optional<Trial> interrupted = trial().filter(trial -> !trial.hasStarted());
        if (interrupted.isPresent()) {
            LOG.warn(
                    "The node stopped while it installed plugin {}; restoring what it had before",
                    interrupted.get().name());
            try {
                Trial trial = interrupted.get();
                undo(trial);
                boolean isRepeated = trial.id().equals(values.get(INTERRUPTED + trial.name()));
                change(next ->
                        next.put((isRepeated ? FATAL : INTERRUPTED) + trial.name(), trial.id()));
            } catch (IOException | ManagementException e) {
                LOG.error("Failed to restore {}", interrupted.get().jar(), e);
            }
        }
    }

    void forget(String name) {
        Set<String> keys = Set.of(INSTALLED + name, INTERRUPTED + name, FATAL + name);
        if (keys.stream().anyMatch(values::containsKey)) {
            change(next -> next.keySet().removeAll(keys));
        }
    }

    /** Returns a jar's hash, or an empty string if it does not exist. */
    static String hash(Path jar) throws IOException {
        return Files.exists(jar) ? Sha256.hex(jar) : "";
    }

    private static DurableFiles.Content copyOf(Path source) {
        return target -> Files.copy(source, Channels.newOutputStream(target));
    }

    private void change(Consumer<Map<String, String>> edit) {
        Map<String, String> next = new TreeMap<>(values);
        edit.accept(next);
        ValueFile.write(file, next);
        values = Map.copyOf(next);
    }
}
