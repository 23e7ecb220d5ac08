package io.waystation.management.cluster.plugin.rollout;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.InstalledPlugins;
import io.waystation.management.cluster.plugin.rollout.PluginJournal.Trial;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Installs a release on this node and checks that it works, or restores what the node had. Confined
 * to the thread of the {@link RolloutAgent}.
 */
record PluginInstaller(
        String node,
        InstalledPlugins installed,
        PluginJournal journal,
        BundleProbe probe,
        StrategyUsers users) {

    private static final Logger LOG = LoggerFactory.getLogger(PluginInstaller.class);

    /**
     * Replaces the plugin with a release from the jar store, and leaves the journal's trial open.
     *
     * @return why the release does not work, in which case it has been undone; otherwise empty
     * @throws ManagementException if nothing was tried, or the node is stopping
     */
    Text install(PluginRelease release) throws IOException {
        if (installed.isShipped(release.name())) {
            return InstalledPlugins.shipped(release.name());
        }
        if (journal.isFatal(release)) {
            return Text.of(
                    "PLUGIN_STOPPED_NODE",
                    "The node stopped twice while it installed the plugin. Upload it again to"
                            + " retry");
        }
        Path jar = installed.jarFor(release.name());
        String previous = PluginJournal.hash(jar);
        List<String> strategies = strategiesOf(jar);
        List<String> groups = users.inSyncOn(node, strategies);
        long outdated = previous.equals(release.sha256()) ? 0 : probe.revision(jar);
        try {
            journal.begin(release, jar, previous);
            probe.awaitRunning(jar, outdated);
            requireStrategies(jar, strategies);
            users.awaitInSync(node, groups);
            requireRunningNode();
            journal.markStarted();
            LOG.info("Plugin {} {} is installed", release.name(), release.version());
            return Text.EMPTY;
        } catch (IOException | RuntimeException e) {
            requireRunningNode();
            Text problem =
                    e instanceof ManagementException refused
                            ? Text.of(refused)
                            : Text.plain(e.toString());
            LOG.error(
                    "Failed to install plugin {} {}: {}",
                    release.name(),
                    release.version(),
                    problem);
            Trial trial = journal.trial().orElse(null);
            Text remaining = trial == null ? Text.EMPTY : restore(trial, groups);
            return remaining.isEmpty()
                    ? problem
                    : Text.of(
                            "PLUGIN_ROLLBACK_FAILED",
                            "The rollback failed: {0}. The installation had failed: {1}",
                            remaining,
                            problem);
        }
    }

    /** Nothing can be observed while the node stops. Its next start undoes the trial. */
    private void requireRunningNode() {
        if (Thread.currentThread().isInterrupted() || !probe.isWatching()) {
            throw Reason.FAILED.because("PLUGIN_NODE_STOPPING", "The node is stopping");
        }
    }

    /**
     * Restores what the node had before a trial.
     *
     * @return why the restored jar does not work; otherwise empty
     */
    Text restore(Trial trial) throws IOException {
        List<String> groups;
        try {
            groups = users.inSyncOn(node, strategiesOf(trial.jar()));
        } catch (ManagementException | WaystationException e) {
            LOG.warn("Rolling back without waiting for broker groups: {}", e.getMessage());
            groups = List.of();
        }
        return restore(trial, groups);
    }

    private Text restore(Trial trial, List<String> groups) throws IOException {
        boolean isChanged = journal.hasChangedJar(trial);
        long outdated = probe.revision(trial.jar());
        journal.undo(trial);
        try {
            if (trial.previous().isEmpty()) {
                probe.awaitUnloaded(trial.jar());
            } else if (isChanged) {
                probe.awaitRunning(trial.jar(), outdated);
                users.awaitInSync(node, groups);
            }
            LOG.info("Plugin {} is rolled back", trial.name());
            return Text.EMPTY;
        } catch (ManagementException | WaystationException e) {
            LOG.error("Failed to roll back plugin {}: {}", trial.name(), e.getMessage());
            return Text.of(e);
        }
    }

    /** Deletes the plugin's jars. The container unloads it within a few seconds. */
    void remove(String name) throws IOException {
        for (Path jar : installed.jars(name)) {
            DurableFiles.delete(jar);
            LOG.info("Plugin {} is removed", name);
        }
        journal.forget(name);
    }

    private List<String> strategiesOf(Path jar) {
        return probe.bundle(jar).map(probe::strategies).orElse(List.of());
    }

    /** Checks that the new jar still has those of the former strategies that are in use. */
    private void requireStrategies(Path jar, List<String> former) {
        List<String> dropped = new ArrayList<>(former);
        dropped.removeAll(strategiesOf(jar));
        List<String> groups = users.groups(dropped);
        if (!groups.isEmpty()) {
            throw Reason.FAILED.because(
                    "PLUGIN_LACKS_STRATEGY",
                    "This version lacks the strategy of {0}",
                    String.join(", ", groups));
        }
    }
}
