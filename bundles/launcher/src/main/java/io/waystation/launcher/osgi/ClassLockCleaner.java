package io.waystation.launcher.osgi;

import org.apache.felix.framework.BundleWiringImpl.BundleClassLoader;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Field;
import java.util.Map;

/**
 * Removes the class-loading locks that Felix leaks, so that a replaced bundle can be unloaded.
 *
 * <p>When two threads load the same class at once, Felix 7.0.5 can leave the slower thread in the
 * class loader's lock table permanently. A terminated thread still references its task, and through
 * it the store or plugin that it used. Felix has no API for the table, hence the reflection.
 * Thread-safe.
 */
public final class ClassLockCleaner implements SynchronousBundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClassLockCleaner.class);

    private final BundleContext framework;

    public ClassLockCleaner(BundleContext framework) {
        this.framework = framework;
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if (event.getType() != BundleEvent.UPDATED && event.getType() != BundleEvent.UNINSTALLED) {
            return;
        }
        for (Bundle bundle : framework.getBundles()) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            if (wiring != null && wiring.getClassLoader() instanceof BundleClassLoader loader) {
                clean(loader);
            }
        }
    }

    private static void clean(BundleClassLoader loader) {
        try {
            Map<?, ?> locks = locks(loader);
            for (Object className : locks.keySet().toArray()) {
                // If another thread is still defining the class, loadClass waits for it. After
                // that, the lock is safe to remove.
                loader.loadClass((String) className);
                locks.remove(className);
            }
        } catch (ReflectiveOperationException | LinkageError e) {
            LOG.warn(
                    "Failed to release the class-loading locks of {}; a replaced bundle may stay in"
                            + " memory",
                    loader,
                    e);
        }
    }

    /**
     * Returns the class loader's internal lock table, which maps each class name to the thread that
     * is loading the class. The result is the concurrent map itself, not a copy.
     */
    static Map<?, ?> locks(ClassLoader loader) throws ReflectiveOperationException {
        Field field = BundleClassLoader.class.getDeclaredField("m_classLocks");
        field.setAccessible(true);
        return (Map<?, ?>) field.get(loader);
    }
}
