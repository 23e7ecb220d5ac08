package io.waystation.management.cluster.plugin.rollout;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.Plugin;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lists a node's plugins for a backup, and installs those of a restored backup in the cluster. A
 * restore only adds plugins: it neither replaces nor removes one. Thread-safe; methods block, and
 * throw a {@link ManagementException}.
 */
public record PluginTransfer(NodePlugins plugins, KeyValueCache store) {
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

    /** Makes all nodes install a plugin, unless this node or the cluster knows one of its name. */
    public void restoreJar(byte[] jar) throws IOException {
        PluginFile file = PluginFile.read(jar);
        String name = file.symbolicName();
        if (plugins.installed().isShipped(name) || !plugins.installed().jars(name).isEmpty()) {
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
        boolean unused = PluginCatalog.update(store, catalog -> catalog.withRestored(release));
        plugins.wake();
    }

    /** Installs an optional plugin, unless an administrator has removed it since the restore. */
    public void restoreOptional(OptionalPlugin plugin) {
        store.change(shared -> plugin.isRemovedIn(shared) ? Map.of() : plugin.installation());
    }

    /** Stores an uploaded jar of an optional plugin on this node. */
    public void restoreUpload(OptionalPlugin plugin, byte[] jar) {
        plugins.jarsOf(plugin)
                .store()
                .put(Sha256.hex(jar), target -> Channels.newOutputStream(target).write(jar));
    }
}
