package io.waystation.launcher.osgi;

import io.waystation.launcher.config.ComponentPid;
import io.waystation.launcher.config.Setting;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsCatalogue;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Hands the settings to components, as the package's documentation promises. */
public final class SettingsPublisher {

    /** Any bundle may read any of these configurations. */
    private static final String ANY_BUNDLE = "?";

    private SettingsPublisher() {}

    public static void publish(BundleContext context, Settings settings, Home home) {
        ServiceReference<ConfigurationAdmin> reference =
                context.getServiceReference(ConfigurationAdmin.class);
        if (reference == null) {
            throw new StartException(
                    "The installation has no configuration service: bundles/10-container is not"
                            + " complete");
        }
        ConfigurationAdmin admin = context.getService(reference);
        Set<Role> roles = settings.roles();
        try {
            for (ComponentPid pid : ComponentPid.values()) {
                if (pid.role().isEmpty() || roles.contains(pid.role().get())) {
                    admin.getConfiguration(pid.pid(), ANY_BUNDLE)
                            .update(FrameworkUtil.asDictionary(propertiesOf(pid, settings, home)));
                }
            }
        } catch (IOException e) {
            throw new StartException("Cannot hand the settings to the components: " + e, e);
        } finally {
            context.ungetService(reference);
        }
    }

    static Map<String, Object> propertiesOf(ComponentPid pid, Settings settings, Home home) {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (Setting setting : SettingsCatalogue.ALL) {
            if (setting.pid() == pid) {
                properties.put(setting.key(), settings.value(setting.key()));
            }
        }
        if (pid == ComponentPid.NODE) {
            properties.put("advertised.address", settings.advertisedAddress());
            properties.put("data.folder", home.data().toString());
        }
        return properties;
    }
}
