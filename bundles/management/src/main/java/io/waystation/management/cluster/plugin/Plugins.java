package io.waystation.management.cluster.plugin;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Manages this node's plugins on behalf of one operator. Thread-safe. */
public final class Plugins {

    public static final Action SEE_PLUGINS = Action.of("SEE_PLUGINS", Role.VIEWER);
    public static final Action INSTALL_PLUGIN =
            Action.of("INSTALL_PLUGIN", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);
    public static final Action START_PLUGIN = Action.of("START_PLUGIN", Role.ADMINISTRATOR);
    public static final Action STOP_PLUGIN = Action.of("STOP_PLUGIN", Role.ADMINISTRATOR);
    public static final Action REMOVE_PLUGIN = Action.of("REMOVE_PLUGIN", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final InstalledPlugins installed;
    private final PluginPanels panels;
    private final ClusterPorts ports;

    /** Creates the plugin operations for one user session. */
    public Plugins(
            ActionContext context,
            InstalledPlugins installed,
            PluginPanels panels,
            ClusterPorts ports) {
        this.context = context;
        this.installed = installed;
        this.panels = panels;
        this.ports = ports;
    }

    /** Returns the bundles installed from the node's or the installation's plugin directory. */
    @Endpoint(route = "GET /plugins", action = "SEE_PLUGINS", summary = "Lists this node's plugins")
    public List<Plugin> list() {
        return context.read(SEE_PLUGINS, installed::list);
    }

    /** Returns this node's plugin with a symbolic name, or throws NOT_FOUND. */
    public Plugin find(String name) {
        return list().stream()
                .filter(each -> each.symbolicName().equals(name))
                .findFirst()
                .orElseThrow(() -> ManagementException.notFound("plugin", name));
    }

    /**
     * Returns the current console panels of all plugins. A panel that fails or times out is
     * included with its error.
     */
    @Endpoint(
            route = "GET /plugin-panels",
            action = "SEE_PLUGINS",
            summary = "Returns the panels that plugins show in the console")
    public List<PluginPanel> panels() {
        return context.read(SEE_PLUGINS, panels::read);
    }

    /** Returns the ports of protocol plugins on every node of the cluster. */
    @Endpoint(
            route = "GET /protocol-ports",
            action = "SEE_PLUGINS",
            summary = "Lists the ports of protocol plugins, such as gRPC, on every node")
    public List<NodePort> ports() {
        return context.read(SEE_PLUGINS, ports::read);
    }

    /**
     * Returns the manifest data of a jar without installing it.
     *
     * @throws ManagementException INVALID if the jar is not an OSGi bundle
     */
    public PluginFile previewInstall(byte[] jar) {
        return context.preview(INSTALL_PLUGIN, () -> requireInstallable(PluginFile.read(jar), jar));
    }

    /**
     * Writes a jar to the node's plugin directory, from which the container installs it within a
     * few seconds. It replaces a plugin with the same symbolic name.
     *
     * @throws ManagementException INVALID if the jar is not an OSGi bundle
     */
    public PluginFile install(byte[] jar) {
        PluginFile file = PluginFile.read(jar);
        context.change(
                INSTALL_PLUGIN,
                new Change(file.symbolicName(), "", file.version() + " sha256=" + file.sha256()),
                () -> write(requireInstallable(file, jar), jar));
        return file;
    }

    private PluginFile requireInstallable(PluginFile file, byte[] jar) {
        String name = file.symbolicName();
        // The node would ignore a copy of a shipped plugin.
        if (installed.list().stream()
                .anyMatch(plugin -> !plugin.isRemovable() && plugin.symbolicName().equals(name))) {
            throw new ManagementException(Reason.INVALID, InstalledPlugins.shipped(name));
        }
        ManagementException.requireNone(installed.incompatibilities(name, jar));
        return file;
    }

    /**
     * Writes the jar atomically. The directory watcher ignores the temporary file, whose name does
     * not end in {@code .jar}.
     */
    private void write(PluginFile file, byte[] jar) {
        try {
            DurableFiles.replace(installed.jarFor(file.symbolicName()), jar);
        } catch (IOException e) {
            throw Rejection.PLUGIN_NOT_WRITTEN.exception(e).causedBy(e);
        }
    }

    /** Starts a stopped plugin. */
    public void start(Plugin plugin) {
        change(START_PLUGIN, plugin, Bundle::start);
    }

    /** Stops a plugin until it is started again or the node restarts. */
    public void stop(Plugin plugin) {
        change(STOP_PLUGIN, plugin, Bundle::stop);
    }

    private interface BundleChange {
        void apply(Bundle bundle) throws BundleException;
    }

    private void change(Action action, Plugin plugin, BundleChange change) {
        context.change(
                action,
                new Change(plugin.symbolicName(), plugin.state(), ""),
                () -> {
                    try {
                        change.apply(installed.bundle(plugin));
                    } catch (BundleException e) {
                        throw new ManagementException(
                                Reason.FAILED, plugin.symbolicName() + ": " + e.getMessage(), e);
                    }
                });
    }

    /** Deletes a plugin's jar. The container uninstalls the bundle within a few seconds. */
    public void remove(Plugin plugin) {
        context.change(
                REMOVE_PLUGIN,
                new Change(plugin.symbolicName(), plugin.version(), ""),
                () -> {
                    Path file = InstalledPlugins.file(installed.bundle(plugin)).orElseThrow();
                    if (!file.startsWith(installed.directory())) {
                        throw Reason.INVALID.because(
                                "PLUGIN_NOT_REMOVABLE",
                                "The plugin is part of the installation and cannot be removed");
                    }
                    try {
                        Files.deleteIfExists(file);
                    } catch (IOException e) {
                        throw Reason.FAILED
                                .because("PLUGIN_NOT_DELETED", "Cannot delete {0}: {1}", file, e)
                                .causedBy(e);
                    }
                });
    }
}
