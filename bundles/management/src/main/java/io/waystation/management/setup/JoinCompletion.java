package io.waystation.management.setup;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

import java.nio.file.Path;

/**
 * Sets a joined node's standalone data aside at its start, before it can be given a replica of the
 * same name. The management service may start much later.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class JoinCompletion {
    /** The node settings that it reads. */
    public @interface Settings {
        String data_folder();

        String[] cluster_nodes();
    }

    @Activate
    public JoinCompletion(Settings settings) {
        FormerStandaloneGroup.putAside(
                Path.of(settings.data_folder()), settings.cluster_nodes().length == 0);
    }
}
