package io.waystation.management.plugin;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.spi.file.DurableFiles;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Plugins of this node, for one operator. Any thread. */
public final class Plugins {

    public static final Action SEE_PLUGINS = Action.of("SEE_PLUGINS", Role.VIEWER);
    public static final Action INSTALL_PLUGIN =
            Action.of("INSTALL_PLUGIN", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);
    public static final Action START_PLUGIN = Action.of("START_PLUGIN", Role.ADMINISTRATOR);
    public static final Action STOP_PLUGIN = Action.of("STOP_PLUGIN", Role.ADMINISTRATOR);
    public static final Action REMOVE_PLUGIN = Action.of("REMOVE_PLUGIN", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final BundleContext container;
    private final Path folder;
    private final PluginPanels panels;

    /**
     * @param folder of this node's own plugins, which the container watches
     */
    public Plugins(
            ActionContext context, BundleContext container, Path folder, PluginPanels panels) {
        this.context = context;
        this.container = container;
        this.folder = folder;
        this.panels = panels;
    }

    /** What is installed from a plugin folder: the node's own or that of the installation. */
    public List<Plugin> list() {
        return context.read(
                SEE_PLUGINS,
                () ->
                        Arrays.stream(container.getBundles())
                                .flatMap(
                                        bundle -> file(bundle).map(f -> plugin(bundle, f)).stream())
                                .toList());
    }

    /**
     * What plugins show of themselves now. One that fails or is slow is among them, and says so.
     */
    public List<PluginPanel> panels() {
        return context.read(SEE_PLUGINS, panels::read);
    }

    /** What the container took from a watched folder it names by the file's address. */
    private static Optional<Path> file(Bundle bundle) {
        String location = bundle.getLocation();
        return location.startsWith("file:") && location.endsWith(".jar")
                ? Optional.of(Path.of(URI.create(location)))
                : Optional.empty();
    }

    private Plugin plugin(Bundle bundle, Path file) {
        return new Plugin(
                bundle.getBundleId(),
                String.valueOf(bundle.getSymbolicName()),
                bundle.getVersion().toString(),
                state(bundle),
                String.valueOf(file.getFileName()),
                sha256(file),
                file.startsWith(folder));
    }

    private static String state(Bundle bundle) {
        return switch (bundle.getState()) {
            case Bundle.ACTIVE -> "ACTIVE";
            case Bundle.STARTING -> "STARTING";
            case Bundle.STOPPING -> "STOPPING";
            case Bundle.RESOLVED -> "RESOLVED";
            case Bundle.INSTALLED -> "INSTALLED";
            default -> "UNINSTALLED";
        };
    }

    private static String sha256(Path file) {
        try {
            return PluginFile.sha256(Files.readAllBytes(file));
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * What a jar is that could be installed.
     *
     * @throws ManagementException INVALID when it is no OSGi bundle
     */
    public PluginFile previewInstall(byte[] jar) {
        return context.preview(INSTALL_PLUGIN, () -> PluginFile.read(jar));
    }

    /**
     * Puts a jar into the node's plugin folder; within a few seconds the container takes it. One of
     * the same symbolic name is replaced.
     *
     * @throws ManagementException INVALID when it is no OSGi bundle
     */
    public PluginFile install(byte[] jar) {
        PluginFile file = PluginFile.read(jar);
        context.change(
                INSTALL_PLUGIN,
                new Change(file.symbolicName(), "", file.version() + " sha256=" + file.sha256()),
                () -> write(file, jar));
        return file;
    }

    /** The watcher sees the whole file or none: drafts do not end in {@code .jar}. */
    private void write(PluginFile file, byte[] jar) {
        try {
            DurableFiles.replace(folder.resolve(file.symbolicName() + ".jar"), jar);
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot write the plugin: " + e, e);
        }
    }

    /** Starts one that was stopped. */
    public void start(Plugin plugin) {
        change(START_PLUGIN, plugin, Bundle::start);
    }

    /** Stops one, until it is started again or the node is. */
    public void stop(Plugin plugin) {
        change(STOP_PLUGIN, plugin, Bundle::stop);
    }

    private interface BundleChange {
        void make(Bundle bundle) throws BundleException;
    }

    private void change(Action action, Plugin plugin, BundleChange change) {
        context.change(
                action,
                new Change(plugin.symbolicName(), plugin.state(), ""),
                () -> {
                    try {
                        change.make(bundle(plugin));
                    } catch (BundleException e) {
                        throw new ManagementException(
                                Reason.FAILED, plugin.symbolicName() + ": " + e.getMessage(), e);
                    }
                });
    }

    /** Only what comes from a plugin folder can be touched. */
    private Bundle bundle(Plugin plugin) {
        return Optional.ofNullable(container.getBundle(plugin.id()))
                .filter(bundle -> plugin.symbolicName().equals(bundle.getSymbolicName()))
                .filter(bundle -> file(bundle).isPresent())
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.NOT_FOUND,
                                        "There is no plugin " + plugin.symbolicName()));
    }

    /** Deletes its file; within a few seconds the container drops it. */
    public void remove(Plugin plugin) {
        context.change(
                REMOVE_PLUGIN,
                new Change(plugin.symbolicName(), plugin.version(), ""),
                () -> {
                    Path file = file(bundle(plugin)).orElseThrow();
                    if (!file.startsWith(folder)) {
                        throw new ManagementException(
                                Reason.INVALID,
                                "The plugin is part of the installation and cannot be removed");
                    }
                    try {
                        Files.deleteIfExists(file);
                    } catch (IOException e) {
                        throw new ManagementException(
                                Reason.FAILED, "Cannot delete " + file + ": " + e, e);
                    }
                });
    }
}
