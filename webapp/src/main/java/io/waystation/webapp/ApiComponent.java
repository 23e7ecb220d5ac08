package io.waystation.webapp;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.api.HttpApi;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Serves the HTTP API, metrics and health checks on a node without the console role. The node still
 * starts if the API port cannot be opened.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ApiComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ApiComponent.class);

    /**
     * The file from which local CLI commands read the API's URL. The URL is not in the node's READY
     * line, which lists only the endpoints of roles.
     */
    private final Path urlFile;

    private @Nullable HttpListener listener;

    @Activate
    public ApiComponent(
            ConsoleComponent.Settings settings,
            BundleContext context,
            @Reference ServiceReference<HttpApi> api,
            @Reference NodeTransport transport) {
        urlFile = Path.of(settings.data_folder(), "api-url");
        try {
            Files.deleteIfExists(urlFile);
            if (settings.api_enabled() && !List.of(settings.node_roles()).contains("console")) {
                checkPeersAreAuthenticated(settings);
                listener = new HttpListener(settings, false, transport.tls());
                listener.start(context, api);
                Files.writeString(urlFile, listener.url());
                LOG.info("HTTP API at {}", listener.url());
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "The HTTP API, metrics and health checks are unavailable on this node: {}",
                    e.getMessage());
        }
    }

    /**
     * Fails if the node belongs to a cluster and has no cluster secret. User accounts are stored in
     * the controller, so an unauthenticated peer could otherwise create an account.
     */
    private static void checkPeersAreAuthenticated(ConsoleComponent.Settings settings) {
        if (settings.cluster_nodes().length > 0 && settings.cluster_secret().isEmpty()) {
            throw new IllegalStateException("api.port requires cluster.secret in a cluster");
        }
    }

    @Deactivate
    public void close() throws InterruptedException, IOException {
        if (listener != null) {
            listener.close();
            Files.deleteIfExists(urlFile);
        }
    }
}
