package io.waystation.management.cluster.plugin;

import io.waystation.internal.cluster.PackageClause;
import io.waystation.internal.cluster.PluginCompatibility;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.text.Text;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Finds this node's plugins, as bundles and as files. Thread-safe; reads the disk. */
public final class InstalledPlugins {

    private record Digest(FileTime modified, long bytes, String sha256) {}

    private final BundleContext container;
    private final Path directory;

    /** Cached, because every open console asks for the hashes every few seconds. */
    private final Map<Path, Digest> digests = new ConcurrentHashMap<>();

    /**
     * Creates the lookup.
     *
     * @param directory this node's plugin directory, which the container watches
     */
    public InstalledPlugins(BundleContext container, Path directory) {
        this.container = container;
        this.directory = directory;
    }

    /** Returns this node's plugin directory. */
    public Path directory() {
        return directory;
    }

    /** Returns the bundles installed from the node's or the installation's plugin directory. */
    public List<Plugin> list() {
        digests.keySet().removeIf(Files::notExists);
        return Arrays.stream(container.getBundles())
                .flatMap(bundle -> file(bundle).map(file -> plugin(bundle, file)).stream())
                .toList();
    }

    /**
     * Returns a bundle's jar file if it was installed from a watched directory, in which case its
     * location is a {@code file:} URL.
     */
    public static Optional<Path> file(Bundle bundle) {
        String location = bundle.getLocation();
        return location.startsWith("file:") && location.endsWith(".jar")
                ? Optional.of(Path.of(URI.create(location)))
                : Optional.empty();
    }

    /**
     * Returns a plugin's bundle. The lookup is restricted to bundles from a plugin directory, so
     * that operators cannot change any other bundle.
     */
    public Bundle bundle(Plugin plugin) {
        return Optional.ofNullable(container.getBundle(plugin.id()))
                .filter(bundle -> plugin.symbolicName().equals(bundle.getSymbolicName()))
                .filter(bundle -> file(bundle).isPresent())
                .orElseThrow(() -> ManagementException.notFound("plugin", plugin.symbolicName()));
    }

    /** Returns whether a bundle of the installation, which may be a plugin, has this name. */
    public boolean isShipped(String name) {
        return Arrays.stream(container.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .anyMatch(bundle -> file(bundle).filter(f -> f.startsWith(directory)).isEmpty());
    }

    /** Returns the reason for refusing a change of a shipped bundle. */
    public static Text shipped(String name) {
        return Text.of(
                "PLUGIN_BUILT_IN",
                "{0} is part of the installation. Upgrade the nodes to change it",
                name);
    }

    /** Returns why a plugin's jar cannot run on this node; empty if no reason is known. */
    public List<Text> incompatibilities(String name, byte[] jar) {
        List<PackageClause> exports =
                Arrays.stream(container.getBundles())
                        .filter(bundle -> !name.equals(bundle.getSymbolicName()))
                        .map(bundle -> bundle.getHeaders("").get(Constants.EXPORT_PACKAGE))
                        .flatMap(header -> PackageClause.parse(header).stream())
                        .toList();
        try {
            return new PluginCompatibility(exports).problems(jar, isShipped(name));
        } catch (IOException e) {
            throw PluginFile.unreadable(e);
        }
    }

    /** Returns the jars in this node's directory that have the symbolic name, loaded or not. */
    public List<Path> jars(String name) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .filter(file -> symbolicName(file).equals(name))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Returns the file to which a plugin is written. That is its current jar, if it has one, so
     * that two versions never run side by side.
     *
     * @throws ManagementException CONFLICT if the choice is ambiguous
     */
    public Path jarFor(String name) throws IOException {
        List<Path> current = jars(name);
        if (current.size() > 1) {
            throw Reason.CONFLICT.because(
                    "PLUGIN_SEVERAL_JARS",
                    "The plugin has several jars: {0}. Remove it first",
                    current);
        }
        Path named = directory.resolve(name + ".jar");
        if (current.isEmpty() && !symbolicName(named).isEmpty()) {
            throw Reason.CONFLICT.because(
                    "PLUGIN_FILE_IN_USE", "{0} holds another plugin. Rename that file", named);
        }
        return current.isEmpty() ? named : current.getFirst();
    }

    /** Returns an empty string if the file is missing or is not a bundle. */
    private static String symbolicName(Path file) {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            String name =
                    manifest == null
                            ? null
                            : manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME);
            return name == null ? "" : name.split(";", -1)[0].strip();
        } catch (IOException e) {
            return "";
        }
    }

    private Plugin plugin(Bundle bundle, Path file) {
        return new Plugin(
                bundle.getBundleId(),
                String.valueOf(bundle.getSymbolicName()),
                bundle.getVersion().toString(),
                state(bundle),
                String.valueOf(file.getFileName()),
                sha256(file),
                file.startsWith(directory));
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

    private String sha256(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            Digest digest = digests.get(file);
            if (digest == null
                    || !digest.modified().equals(now.lastModifiedTime())
                    || digest.bytes() != now.size()) {
                digest = new Digest(now.lastModifiedTime(), now.size(), Sha256.hex(file));
                digests.put(file, digest);
            }
            return digest.sha256();
        } catch (IOException e) {
            return "";
        }
    }
}
