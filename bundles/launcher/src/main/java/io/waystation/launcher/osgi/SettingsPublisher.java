package io.waystation.launcher.osgi;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.settings.PluginSettings;

import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Passes the node's settings to components through the Configuration Admin service. Thread-safe.
 */
public final class SettingsPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(SettingsPublisher.class);

    private static final String PID_PREFIX = "io.waystation.";

    /** Configurations that exist on every node, whatever its roles. */
    private static final List<String> COMMON = List.of("node", "controller", "store", "transport");

    /** The bundle location that lets any bundle read a configuration. */
    private static final String ANY_BUNDLE = "?";

    private final ConfigurationAdmin admin;
    private final Home home;
    private final Set<String> configuredPlugins = new HashSet<>();
    private volatile Map<String, String> pluginValues = Map.of();

    private SettingsPublisher(ConfigurationAdmin admin, Home home) {
        this.admin = admin;
        this.home = home;
    }

    /**
     * Publishes all settings. The plugin settings are published again whenever a plugin is
     * installed or updated.
     *
     * @param overrides the {@code -D} options of this run
     */
    public static SettingsPublisher publish(
            BundleContext context, Settings settings, Home home, Map<String, String> overrides) {
        ServiceReference<ConfigurationAdmin> reference =
                context.getServiceReference(ConfigurationAdmin.class);
        if (reference == null) {
            throw new StartException(
                    "The installation has no configuration service: bundles/10-container is"
                            + " incomplete");
        }
        SettingsPublisher publisher = new SettingsPublisher(context.getService(reference), home);
        try {
            publisher.publishNode(settings);
            publisher.publishPlugins(settings);
        } catch (IOException e) {
            throw new StartException("Failed to publish the settings: " + e, e);
        }
        SynchronousBundleListener reload =
                event -> {
                    if (event.getType() == BundleEvent.INSTALLED
                            || event.getType() == BundleEvent.UPDATED) {
                        publisher.reloadPlugins(overrides);
                    }
                };
        context.addBundleListener(reload);
        return publisher;
    }

    /** Returns the plugin settings that were published last. */
    public Map<String, String> pluginValues() {
        return pluginValues;
    }

    private void publishNode(Settings settings) throws IOException {
        Map<String, Object> properties = new HashMap<>(settings.values());
        properties.put("advertised.address", settings.advertisedAddress());
        properties.put("data.folder", home.data().toString());
        for (String name : COMMON) {
            update(PID_PREFIX + name, properties);
        }
        for (Role role : settings.roles()) {
            update(PID_PREFIX + role.label(), properties);
        }
    }

    private void reloadPlugins(Map<String, String> overrides) {
        try {
            publishPlugins(Settings.load(home.settings(), overrides));
        } catch (IOException | ConfigurationException e) {
            LOG.warn(
                    "Failed to reload the plugin settings; keeping the previous values: {}",
                    e.getMessage());
        }
    }

    private synchronized void publishPlugins(Settings settings) throws IOException {
        pluginValues = settings.pluginValues();
        Map<String, Map<String, Object>> byPlugin = new HashMap<>();
        settings.pluginValues()
                .forEach((key, value) ->
                        byPlugin.computeIfAbsent(
                                        PluginSettings.ownerOf(key).orElseThrow(),
                                        _ -> new HashMap<>())
                                .put(key, value));
        // Keep previously configured plugins in the set, so that a plugin whose last setting was
        // removed is reset to its defaults.
        configuredPlugins.addAll(byPlugin.keySet());
        for (String plugin : configuredPlugins) {
            try {
                update(PluginSettings.PID_PREFIX + plugin, byPlugin.getOrDefault(plugin, Map.of()));
            } catch (IllegalArgumentException e) {
                // ConfigurationAdmin rejects, for example, two keys that differ only in case.
                LOG.error("Ignoring the settings of plugin {}: {}", plugin, e.getMessage());
            }
        }
    }

    private void update(String pid, Map<String, Object> properties) throws IOException {
        admin.getConfiguration(pid, ANY_BUNDLE)
                .updateIfDifferent(FrameworkUtil.asDictionary(properties));
    }
}
