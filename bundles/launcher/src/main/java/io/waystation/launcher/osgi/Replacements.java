package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Causes;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Version;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Overrides the built-in name server and store bundles while a jar with the same symbolic name is
 * in {@code plugins/}. While a bundle is being replaced, the node's broker groups hand over their
 * master role and pause. They resume afterwards. Not thread-safe.
 */
final class Replacements {

    private static final Logger LOG = LoggerFactory.getLogger(Replacements.class);

    /**
     * The bundles that can be replaced at run time. Replacing any other bundle requires a restart,
     * because it exports interfaces that other bundles use.
     */
    private static final Set<String> REPLACEABLE =
            Set.of("waystation-nameserver", "waystation-store-lmdb");

    /** Bundles of the installation by symbolic name. */
    private final Map<String, Bundle> builtIn = new HashMap<>();

    /** An older replacement, as left by an upgrade, may not know the node's formats. */
    private final Map<Bundle, Version> shippedVersions = new HashMap<>();

    private final Framework framework;
    private final ClientWait clientWait;
    private final Map<Bundle, Source> sources = new HashMap<>();

    /**
     * The built-in bundles that currently run from a replacement jar instead of their installed
     * jar.
     */
    private final Set<Bundle> replaced = new HashSet<>();

    /**
     * The most recent replacement jar for a bundle, with its modification time when it was applied.
     */
    private record Source(Path jar, FileTime time) {}

    Replacements(Framework framework, ClientWait clientWait) {
        this.clientWait = clientWait;
        this.framework = framework;
    }

    /**
     * Applies the replacements that are already in the plugin directories at startup.
     *
     * @param installed the built-in bundles, none of which has started yet
     */
    void initialize(Collection<Bundle> installed, List<Path> directories) {
        installed.forEach(bundle -> builtIn.put(bundle.getSymbolicName(), bundle));
        installed.forEach(bundle -> shippedVersions.put(bundle, bundle.getVersion()));
        for (Path directory : directories) {
            for (Path jar : jars(directory)) {
                String name = BundleName.of(jar).symbolicName();
                if (REPLACEABLE.contains(name)) {
                    apply(name, jar);
                }
            }
        }
    }

    static List<Path> jars(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", directory, Causes.describe(e));
            return List.of();
        }
    }

    /** Returns whether a built-in bundle has this symbolic name. */
    boolean isBuiltIn(String symbolicName) {
        return builtIn.containsKey(symbolicName);
    }

    /** Applies a new or updated replacement jar. */
    void apply(String symbolicName, Path jar) {
        Bundle bundle = builtIn.get(symbolicName);
        if (bundle == null || !REPLACEABLE.contains(symbolicName)) {
            LOG.error(
                    "{} is ignored: {} cannot be replaced while the node runs. Replace its jar in"
                            + " bundles/ and restart the node",
                    jar,
                    symbolicName);
            return;
        }
        Version version = BundleName.of(jar).version();
        Version shipped = shippedVersions.getOrDefault(bundle, version);
        if (version.compareTo(shipped) < 0) {
            LOG.warn(
                    "{} is ignored: its version {} is older than the installed {}. Delete it",
                    jar,
                    version,
                    shipped);
            remove(jar);
            return;
        }
        try {
            Source source = new Source(jar, Files.getLastModifiedTime(jar));
            if (!source.equals(sources.put(bundle, source))) {
                try (InputStream content = Files.newInputStream(jar)) {
                    replace(bundle, jar, content);
                }
            }
        } catch (IOException e) {
            LOG.error("{} cannot be read: {}", jar, Causes.describe(e));
        }
    }

    /** Reverts to the installed bundle after its replacement jar was removed. */
    void remove(Path jar) {
        List<Bundle> affected =
                sources.entrySet().stream()
                        .filter(each -> each.getValue().jar.equals(jar))
                        .map(Map.Entry::getKey)
                        .toList();
        sources.keySet().removeAll(affected);
        affected.stream().filter(replaced::contains).forEach(this::restore);
    }

    private void replace(Bundle bundle, Path jar, InputStream content) {
        replaced.add(bundle);
        if (update(bundle, content)) {
            LOG.info("{} {} is used, from {}", bundle.getSymbolicName(), bundle.getVersion(), jar);
        } else {
            LOG.error("{} failed to start; reverted to the installed bundle", jar);
            restore(bundle);
        }
    }

    private void restore(Bundle bundle) {
        if (update(bundle, null)) {
            replaced.remove(bundle);
            LOG.info(
                    "{} {} of the installation is used",
                    bundle.getSymbolicName(),
                    bundle.getVersion());
        }
    }

    /**
     * Stops a bundle, replaces its content, and starts it once its start level is reached.
     *
     * @param content the new content, or null for the installed jar
     * @return whether the updated bundle resolves
     */
    private boolean update(Bundle bundle, @Nullable InputStream content) {
        clientWait.run();
        try {
            bundle.update(content);
            bundle.start(Bundle.START_ACTIVATION_POLICY);
            // Resolve explicitly, because start() does not resolve a bundle whose start level has
            // not been reached.
            boolean isUsable =
                    framework.adapt(FrameworkWiring.class).resolveBundles(List.of(bundle));
            if (!isUsable) {
                LOG.error(
                        "{} {} imports packages that this node does not have",
                        bundle.getSymbolicName(),
                        bundle.getVersion());
            }
            return isUsable;
        } catch (BundleException e) {
            LOG.error("{} cannot be replaced: {}", bundle.getSymbolicName(), Causes.describe(e));
            return false;
        }
    }
}
