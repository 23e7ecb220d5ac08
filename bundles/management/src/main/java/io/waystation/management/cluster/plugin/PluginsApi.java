package io.waystation.management.cluster.plugin;

import io.waystation.management.Body;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;

/** The HTTP routes for plugins, which are addressed by symbolic name. */
public record PluginsApi(Plugins plugins) {

    @Endpoint(
            route = "POST /plugins",
            action = "INSTALL_PLUGIN",
            summary = "Installs or replaces the plugin whose jar is the body, on this node only")
    PluginFile install(@Body byte[] jar, @Default("false") boolean preview) {
        return preview ? plugins.previewInstall(jar) : plugins.install(jar);
    }

    @Endpoint(
            route = "POST /plugins/{name}/start",
            action = "START_PLUGIN",
            summary = "Starts a plugin")
    void start(String name) {
        plugins.start(plugins.find(name));
    }

    @Endpoint(
            route = "POST /plugins/{name}/stop",
            action = "STOP_PLUGIN",
            summary = "Stops a plugin until it or the node is started again")
    void stop(String name) {
        plugins.stop(plugins.find(name));
    }

    @Endpoint(
            route = "DELETE /plugins/{name}",
            action = "REMOVE_PLUGIN",
            summary = "Deletes a plugin on this node only")
    void remove(String name) {
        plugins.remove(plugins.find(name));
    }
}
