package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Handles the jars in {@code plugins/} that are not plugins, as an artifact installer for Felix
 * File Install (the plugin watcher). It passes replacements of built-in bundles to {@link
 * Replacements}. It also logs invalid jars, which the watcher would skip silently, and copies of
 * shipped plugins, which it would run beside the originals.
 *
 * <p>It is a dynamic proxy because the installer interface is in the watcher's bundle and not on
 * the launcher's class path. Only the watcher's thread calls it.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class PluginDirectory implements InvocationHandler {

    private static final Logger LOG = LoggerFactory.getLogger(PluginDirectory.class);
    private static final String INSTALLER = "org.apache.felix.fileinstall.ArtifactInstaller";

    private final Replacements replacements;
    private final Installation installation;

    private PluginDirectory(Replacements replacements, Installation installation) {
        this.installation = installation;
        this.replacements = replacements;
    }

    /** Registers this installer with the plugin watcher. */
    static void register(
            BundleContext context,
            Bundle watcher,
            Replacements replacements,
            Installation installation) {
        try {
            Class<?> installer = watcher.loadClass(INSTALLER);
            Object proxy =
                    Proxy.newProxyInstance(
                            installer.getClassLoader(),
                            new Class<?>[] {installer},
                            new PluginDirectory(replacements, installation));
            context.registerService(INSTALLER, proxy, FrameworkUtil.asDictionary(Map.of()));
        } catch (ClassNotFoundException e) {
            throw new StartException("Unsupported plugin watcher: " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable Object invoke(
            Object proxy, Method method, @Nullable Object @Nullable [] arguments) {
        Object first = arguments == null || arguments.length == 0 ? null : arguments[0];
        return switch (method.getName()) {
            case "canHandle" -> first instanceof File file && !isPlugin(file);
            case "install", "update" -> {
                if (first instanceof File file) {
                    install(file);
                }
                yield null;
            }
            case "uninstall" -> {
                if (first instanceof File file) {
                    replacements.remove(file.toPath());
                }
                yield null;
            }
            case "equals" -> proxy == first;
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> PluginDirectory.class.getName();
            default -> null;
        };
    }

    private boolean isPlugin(File file) {
        BundleName name = BundleName.of(file.toPath());
        return name.error() == null
                && !replacements.isBuiltIn(name.symbolicName())
                && !duplicatesShipped(file, name)
                && !isOutdatedOptional(name);
    }

    private boolean duplicatesShipped(File file, BundleName name) {
        Path shipped = installation.plugins();
        try {
            return !Files.isSameFile(shipped, file.toPath().resolveSibling("."))
                    && Replacements.jars(shipped).stream()
                            .anyMatch(jar ->
                                    BundleName.of(jar).symbolicName().equals(name.symbolicName()));
        } catch (IOException noDirectory) {
            return false;
        }
    }

    /** A copy from an earlier release may resolve, but uses internals that have changed. */
    private boolean isOutdatedOptional(BundleName copy) {
        return ReleaseBundles.jars(installation.optionalPlugins()).stream()
                .map(BundleName::of)
                .filter(own -> own.symbolicName().equals(copy.symbolicName()))
                .anyMatch(own -> own.version().compareTo(copy.version()) > 0);
    }

    private void install(File file) {
        BundleName name = BundleName.of(file.toPath());
        if (name.error() != null) {
            LOG.error("{} is not a plugin and is ignored: {}", file, name.error());
        } else if (replacements.isBuiltIn(name.symbolicName())) {
            replacements.apply(name.symbolicName(), file.toPath());
        } else if (isOutdatedOptional(name)) {
            LOG.warn(
                    "{} is ignored: it is from an earlier release. Delete it, and run 'waystation"
                            + " plugin install {}'",
                    file,
                    name.symbolicName());
        } else {
            LOG.warn(
                    "{} is ignored: the node uses the {} in {}. Delete the copy",
                    file,
                    name.symbolicName(),
                    installation.plugins());
        }
    }
}
