package io.waystation.management.cluster.rules;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.Change;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Decides which data settings in this node's file are changes, and remembers them until they are in
 * the logs. Thread-safe; only {@link #request} and {@link #update} block, to write the {@link
 * Baseline}.
 */
final class FileChanges {
    private static final Logger LOG = LoggerFactory.getLogger(FileChanges.class);

    private final Path path;
    private final Start start;
    private final InstantSource clock;
    private final Baseline baseline;
    private final List<Change> edits = new ArrayList<>();
    private volatile Map<String, DataSetting> pending = Map.of();
    private volatile Set<String> requested = Set.of();
    private String written = "";
    private boolean hasWarned;

    /**
     * The settings with which the node has started.
     *
     * @param values the data settings that its file or its command line sets
     * @param clusterNodes the number of entries in {@code cluster.nodes}
     */
    record Start(String node, Map<String, String> values, int clusterNodes) {
        boolean isStandalone() {
            return clusterNodes == 0;
        }

        String value(String key) {
            return values.getOrDefault(key, DataKeys.unset(key).value());
        }
    }

    FileChanges(Path path, Start start, SiteConfiguration site, InstantSource clock) {
        this.path = path;
        this.start = start;
        this.clock = clock;
        // What a node saved before it joined a cluster does not concern that cluster.
        Optional<Baseline> known =
                read().filter(old -> !old.isStandalone || start.clusterNodes() <= 1);
        baseline = known.orElseGet(Baseline::new);
        if (known.isPresent()) {
            DataKeys.DEFAULTS.keySet().forEach(this::compare);
        } else if (start.isStandalone() && !site.isPaired()) {
            // No other file could say what the operator wants, as in a container with a new etc.
            start.values().keySet().forEach(key -> baseline.changes.put(key, edit(key, false)));
        }
        if (start.isStandalone()) {
            baseline.values.clear();
        }
        baseline.values.putAll(start.values());
        baseline.requests.clear();
        baseline.isStandalone = start.isStandalone();
        update(site, 0, (key, change) -> !change.value().equals(start.value(key)));
    }

    private void compare(String key) {
        String before = baseline.values.get(key);
        String now = start.values().get(key);
        DataSetting request = baseline.requests.get(key);
        if (request != null && request.value().equals(start.value(key))) {
            baseline.changes.put(key, request);
            baseline.values.remove(key);
        } else if (!Objects.equals(before, now) && (now != null || start.isStandalone())) {
            // A line can vanish with a reinstalled file, so its absence is never a request.
            baseline.changes.put(key, edit(key, start.isStandalone() && now != null));
            edits.add(new Change(key, Objects.requireNonNullElse(before, ""), start.value(key)));
        }
    }

    private DataSetting edit(String key, boolean isRequested) {
        return new DataSetting(
                start.value(key), nextVersion(), "settings file of " + start.node(), isRequested);
    }

    private long nextVersion() {
        baseline.lastVersion = Math.max(clock.millis(), baseline.lastVersion + 1);
        return baseline.lastVersion;
    }

    /** Returns the edits by hand that this start has found. */
    List<Change> edits() {
        return edits;
    }

    /** Returns the changes that some log of this node's groups lacks. */
    Map<String, DataSetting> pending() {
        return pending;
    }

    /** Returns whether an operator has saved a value for the next start. */
    boolean isRequested(String key) {
        return requested.contains(key);
    }

    /**
     * Records values that an operator has saved. One that the node has started with needs no
     * restart.
     */
    synchronized void request(Map<String, String> values, String user) {
        values.forEach((key, value) -> {
            baseline.requests.remove(key);
            (value.equals(start.value(key)) ? baseline.changes : baseline.requests)
                    .put(key, new DataSetting(value, nextVersion(), user, true));
        });
        save();
    }

    /**
     * Forgets the changes that are obsolete, and all that a new mirror site made before the
     * pairing.
     */
    synchronized void update(
            SiteConfiguration site, long lastVersion, BiPredicate<String, DataSetting> isObsolete) {
        String pairing = SiteRules.pairingOf(site);
        if (site.isKnown() && !pairing.equals(baseline.pairing)) {
            baseline.pairing = pairing;
            if (site.isPaired() && !site.primary().equals(site.site())) {
                baseline.changes.clear();
                // These stay in the file. Version 0 replaces no value at the next start.
                baseline.requests.replaceAll((_, request) ->
                        new DataSetting(request.value(), 0, request.origin(), false));
            }
        }
        baseline.lastVersion = Math.max(baseline.lastVersion, lastVersion);
        baseline.changes
                .entrySet()
                .removeIf(each -> isObsolete.test(each.getKey(), each.getValue()));
        save();
    }

    private Optional<Baseline> read() {
        try {
            written = Files.readString(path);
            return Optional.of(Baseline.decode(written));
        } catch (NoSuchFileException firstStart) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "Ignoring {}, so edits since the last start are not detected: {}",
                    path,
                    e.toString());
            return Optional.empty();
        }
    }

    private void save() {
        pending = Map.copyOf(baseline.changes);
        requested = Set.copyOf(baseline.requests.keySet());
        try {
            String text = baseline.encode();
            if (!text.equals(written)) {
                DurableFiles.replace(path, text);
                written = text;
            }
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn(
                        "Failed to write {}, so edits of data settings may not be detected: {}",
                        path,
                        e.toString());
            }
            hasWarned = true;
        }
    }
}
