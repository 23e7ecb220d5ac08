package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcherapi.NodeControl;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.Constants;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the properties that configure the OSGi framework, ConfigurationAdmin and the plugin
 * watcher.
 */
final class FrameworkProperties {

    /**
     * The plugin watcher's poll interval. A new jar is installed once it is unchanged between two
     * polls, which takes at most two intervals.
     */
    private static final int PLUGIN_POLL_MS = 1_000;

    /**
     * How long a thread waits for a component that another thread is activating. After Felix's
     * default of 5 s it gets no service, so a slow machine could start without its console.
     */
    private static final int ACTIVATION_WAIT_MS = 120_000;

    private FrameworkProperties() {}

    static Map<String, Object> of(Installation installation, Home home, Build build) {
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put(Constants.FRAMEWORK_STORAGE, home.container().toString());
        properties.put(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, systemPackages(build));
        // Delegate these packages to the boot class loader, because LMDB's Java binding and
        // Hazelcast (jdk.net) use them without declaring an OSGi import.
        properties.put(Constants.FRAMEWORK_BOOTDELEGATION, "sun.misc,sun.nio.ch,jdk.net");
        properties.put(
                Constants.FRAMEWORK_BEGINNING_STARTLEVEL, Integer.toString(StartLevels.CONTAINER));
        properties.put("felix.log.logger", new FrameworkLog());
        properties.put("felix.log.level", "2");
        properties.put("felix.systembundle.activators", List.<BundleActivator>of(new LogBridge()));
        // The node controls the shutdown order, so Felix must not register its own shutdown hook.
        properties.put("felix.shutdown.hook", "false");
        properties.put("felix.cm.pm", "memory");
        properties.put("ds.lock.timeout.milliseconds", Integer.toString(ACTIVATION_WAIT_MS));
        // Other nodes recognize a restart by this time.
        properties.put("waystation.startedMs", Long.toString(System.currentTimeMillis()));
        pluginWatch(properties, installation, home);
        return properties;
    }

    private static void pluginWatch(
            Map<String, Object> properties, Installation installation, Home home) {
        Set<Path> directories =
                new LinkedHashSet<>(List.of(installation.plugins(), home.plugins()));
        properties.put(
                "felix.fileinstall.dir",
                directories.stream().map(Path::toString).collect(Collectors.joining(",")));
        properties.put("felix.fileinstall.filter", ".*\\.jar");
        properties.put("felix.fileinstall.poll", Integer.toString(PLUGIN_POLL_MS));
        properties.put("felix.fileinstall.noInitialDelay", "true");
        properties.put("felix.fileinstall.start.level", Integer.toString(StartLevels.PLUGINS));
        properties.put("felix.fileinstall.subdir.mode", "skip");
        properties.put("felix.fileinstall.enableConfigSave", "false");
        properties.put("felix.fileinstall.log.level", "3");
        properties.put("felix.fileinstall.tmpdir", home.container().resolve("plugins").toString());
    }

    /**
     * Returns the class path packages that are exported to bundles, so that all bundles share one
     * copy.
     */
    static String systemPackages(Build build) {
        String slf4j = ";version=\"" + build.slf4jVersion() + "\"";
        return String.join(
                ",",
                NodeControl.class.getPackageName(),
                "org.slf4j" + slf4j,
                "org.slf4j.event" + slf4j,
                "org.slf4j.helpers" + slf4j,
                "org.slf4j.spi" + slf4j,
                "org.osgi.service.cm;version=\"1.6.1\"",
                "org.osgi.service.cm.annotations;version=\"1.6.1\"",
                "org.osgi.service.log;version=\"1.5.0\"",
                "org.osgi.service.component;version=\"1.5.1\"",
                "org.osgi.service.component.propertytypes;version=\"1.5.0\"",
                "org.osgi.service.component.runtime;version=\"1.5.0\"",
                "org.osgi.service.component.runtime.dto;version=\"1.5.0\"",
                "org.osgi.util.function;version=\"1.2.0\"",
                "org.osgi.util.promise;version=\"1.3.0\"");
    }
}
