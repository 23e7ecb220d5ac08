package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Causes;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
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
 * Parts of the node that a jar in {@code plugins/} takes the place of, for as long as it lies
 * there: the name server and the store. While one is replaced, the node's broker groups hand over,
 * pause and go on. One thread at a time.
 */
final class Replacements {

    private static final Logger LOG = LoggerFactory.getLogger(Replacements.class);

    /** All others carry interfaces between parts: they change with the whole node. */
    private static final Set<String> REPLACEABLE =
            Set.of("waystation-nameserver", "waystation-store-lmdb");

    /** Bundles of the installation by symbolic name. */
    private final Map<String, Bundle> own = new HashMap<>();

    private final Framework framework;
    private final Map<Bundle, Taken> taken = new HashMap<>();

    /** Those that do not have the installation's content now. */
    private final Set<Bundle> replaced = new HashSet<>();

    /** The jar that a bundle is read from, as it was then: the last one that came. */
    private record Taken(Path jar, FileTime time) {}

    Replacements(Framework framework) {
        this.framework = framework;
    }

    /**
     * Uses what lies in the folders from the start.
     *
     * @param installed bundles, none of which has been started
     */
    void begin(Collection<Bundle> installed, List<Path> folders) {
        installed.forEach(bundle -> own.put(bundle.getSymbolicName(), bundle));
        for (Path folder : folders) {
            for (Path jar : jars(folder)) {
                String name = BundleName.of(jar).symbolicName();
                if (REPLACEABLE.contains(name)) {
                    take(name, jar);
                }
            }
        }
    }

    private static List<Path> jars(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", folder, Causes.describe(e));
            return List.of();
        }
    }

    /** Whether a bundle of that name belongs to the node itself. */
    boolean concern(String symbolicName) {
        return own.containsKey(symbolicName);
    }

    /** A jar has come, or another in its place. */
    void take(String symbolicName, Path jar) {
        Bundle bundle = own.get(symbolicName);
        if (bundle == null || !REPLACEABLE.contains(symbolicName)) {
            LOG.error(
                    "{} is ignored: {} cannot be replaced while the node runs. Replace its jar in"
                            + " bundles/ and restart the node",
                    jar,
                    symbolicName);
            return;
        }
        try {
            Taken now = new Taken(jar, Files.getLastModifiedTime(jar));
            if (!now.equals(taken.put(bundle, now))) {
                try (InputStream content = Files.newInputStream(jar)) {
                    replace(bundle, jar, content);
                }
            }
        } catch (IOException e) {
            LOG.error("{} cannot be read: {}", jar, Causes.describe(e));
        }
    }

    /** A jar is gone: the installation's own is used again. */
    void end(Path jar) {
        List<Bundle> left =
                taken.entrySet().stream()
                        .filter(each -> each.getValue().jar.equals(jar))
                        .map(Map.Entry::getKey)
                        .toList();
        taken.keySet().removeAll(left);
        left.stream().filter(replaced::contains).forEach(this::restore);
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
     * Stops a bundle, gives it another content and starts it, as soon as its start level is
     * reached.
     *
     * @param content null: that of the installation
     * @return whether it can be used
     */
    private boolean update(Bundle bundle, @Nullable InputStream content) {
        try {
            bundle.update(content);
            bundle.start(Bundle.START_ACTIVATION_POLICY);
            // Before its start level is reached, the start says nothing of that.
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
