package io.waystation.management.cluster.plugin.rollout;

import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.Plugin;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lists a node's plugins for a backup, and installs those of a restored backup in the cluster. A
 * restore only adds plugins: it neither replaces nor removes one. Each addition is audited.
 * Thread-safe; methods block, and throw a {@link ManagementException}.
 */
public record PluginTransfer(NodePlugins plugins, KeyValueCache store, ActionGuard guard) {
    /**
     * The key of the cluster id under which optional plugins were restored. A restore changes it.
     */
    private static final String IMPORTED = "restored.plugins";

    /**
     * Returns the jars of the plugins that do not ship with the product, by symbolic name. They are
     * in the order of their installation, so that each follows the plugins that it needs.
     */
    public Map<String, Path> jars() throws IOException {
        List<String> order =
                PluginCatalog.of(store.current()).plugins().stream()
                        .map(PluginRelease::name)
                        .toList();
        Map<String, Path> jars =
                new TreeMap<>(
                        Comparator.<String>comparingInt(order::indexOf)
                                .thenComparing(Comparator.naturalOrder()));
        for (Plugin plugin : plugins.installed().list()) {
            if (plugin.isRemovable()) {
                plugins.installed()
                        .jars(plugin.symbolicName())
                        .forEach(jar -> jars.put(plugin.symbolicName(), jar));
            }
        }
        return jars;
    }

    /** Returns the optional plugins that are installed. */
    public List<OptionalPlugin> optional() {
        return Stream.of(OptionalPlugin.values())
                .filter(plugin -> plugin.isInstalledIn(store.current()))
                .toList();
    }

    /** Returns this node's copies of the jars that were uploaded for an optional plugin. */
    public List<Path> uploads(OptionalPlugin plugin) throws IOException {
        return plugins.jarsOf(plugin).store().list();
    }

    /** Returns whether this node has a plugin of a name, which a restore then leaves alone. */
    public boolean has(String name) throws IOException {
        return plugins.installed().isShipped(name) || !plugins.installed().jars(name).isEmpty();
    }

    /** Returns whether this node has an uploaded jar of an optional plugin. */
    public boolean hasUpload(OptionalPlugin plugin, String sha256) {
        return Files.exists(plugins.jarsOf(plugin).store().path(sha256));
    }

    /** Makes all nodes install a plugin, unless this node or the cluster knows one of its name. */
    public void restoreJar(byte[] jar) throws IOException {
        PluginFile file = PluginFile.read(jar);
        String name = file.symbolicName();
        if (has(name)) {
            return;
        }
        Optional<Text> obstacle = PluginCatalog.of(store.current()).obstacle(name);
        if (obstacle.isPresent()) {
            throw new ManagementException(Reason.INVALID, obstacle.get());
        }
        plugins.jars().put(file.sha256(), target -> Channels.newOutputStream(target).write(jar));
        PluginRelease release =
                new PluginRelease(
                        UUID.randomUUID().toString(), name, file.version(), file.sha256());
        if (PluginCatalog.update(store, catalog -> catalog.withRestored(release))) {
            audit(name, file.version() + " sha256=" + file.sha256());
        }
        plugins.wake();
    }

    /**
     * Installs optional plugins, once for each restore. Every node imports the backup, and a late
     * one must not undo a removal since the restore.
     */
    public void restoreOptional(List<OptionalPlugin> restored) {
        List<OptionalPlugin> added = new ArrayList<>();
        store.change(shared -> {
            added.clear();
            String cluster = store.features().clusterId().map(ClusterId::value).orElse("");
            if (restored.isEmpty() || cluster.equals(shared.values().get(IMPORTED))) {
                return Map.of();
            }
            restored.stream().filter(plugin -> !plugin.isInstalledIn(shared)).forEach(added::add);
            Map<String, String> changes = new TreeMap<>(Map.of(IMPORTED, cluster));
            restored.forEach(plugin -> changes.putAll(plugin.installation()));
            return changes;
        });
        added.forEach(plugin -> audit(plugin.symbolicName(), ""));
    }

    /** Stores an uploaded jar of an optional plugin on this node. */
    public void restoreUpload(OptionalPlugin plugin, byte[] jar) {
        String sha256 = Sha256.hex(jar);
        boolean isNew = !hasUpload(plugin, sha256);
        plugins.jarsOf(plugin)
                .store()
                .put(sha256, target -> Channels.newOutputStream(target).write(jar));
        if (isNew) {
            audit(plugin.symbolicName(), "jar sha256=" + sha256);
        }
    }

    private void audit(String name, String details) {
        guard.record(
                "restore",
                "automatic",
                "RESTORE_PLUGIN",
                new Change(name, "", details),
                ActionGuard.DONE);
    }
}
