package io.waystation.launcher.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.util.function.Function;
import org.osgi.util.promise.Promise;

import java.nio.file.Path;
import java.util.Map;

final class ClassLockCleanerTest {
    @Test
    void replacingABundleReleasesThreadsLeftInTheLockTablesOfOthers(@TempDir Path cache)
            throws Exception {
        Framework framework =
                new FrameworkFactory()
                        .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        framework.start();
        try {
            BundleContext context = framework.getBundleContext();
            context.addBundleListener(new ClassLockCleaner(context));
            Bundle staying = context.installBundle(jarOf(Function.class));
            Bundle replaced = context.installBundle(jarOf(Promise.class));
            Class<?> loaded = staying.loadClass(Function.class.getName());
            @SuppressWarnings("unchecked")
            var locks = (Map<String, Thread>) ClassLockCleaner.locks(loaded.getClassLoader());
            // Simulate the lock table entry that Felix leaks when two threads race to define the
            // same class.
            locks.put(loaded.getName(), Thread.currentThread());

            replaced.update();

            assertEquals(Map.of(), locks);
        } finally {
            framework.stop();
            framework.waitForStop(0);
        }
    }

    private static String jarOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().toString();
    }
}
