package io.waystation.launcher.osgi;

import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;

/**
 * Takes the jars in {@code plugins/} that are no plugins: those that take the place of a part of
 * the node, and those that the plugin watcher would pass over without a word, which are named. To
 * the watcher this is one more installer of artifacts.
 *
 * <p>A proxy, because the watcher's interface is in its bundle and not on our class path. For the
 * watcher's thread.
 */
final class PluginDirectory implements InvocationHandler {

    private static final Logger LOG = LoggerFactory.getLogger(PluginDirectory.class);
    private static final String INSTALLER = "org.apache.felix.fileinstall.ArtifactInstaller";

    private final Replacements replacements;

    private PluginDirectory(Replacements replacements) {
        this.replacements = replacements;
    }

    /** Makes the watcher leave those jars to this. */
    static void watch(BundleContext context, Bundle watcher, Replacements replacements) {
        try {
            Class<?> installer = watcher.loadClass(INSTALLER);
            Object proxy =
                    Proxy.newProxyInstance(
                            installer.getClassLoader(),
                            new Class<?>[] {installer},
                            new PluginDirectory(replacements));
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
                    take(file);
                }
                yield null;
            }
            case "uninstall" -> {
                if (first instanceof File file) {
                    replacements.end(file.toPath());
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
        return name.obstacle() == null && !replacements.concern(name.symbolicName());
    }

    private void take(File file) {
        BundleName name = BundleName.of(file.toPath());
        if (name.obstacle() != null) {
            LOG.error("{} is not a plugin and is ignored: {}", file, name.obstacle());
        } else {
            replacements.take(name.symbolicName(), file.toPath());
        }
    }
}
