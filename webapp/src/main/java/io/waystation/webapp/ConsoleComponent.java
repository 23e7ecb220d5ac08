package io.waystation.webapp;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.api.HttpApi;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;

/**
 * Runs the console on a node with the console role. The port is open when the constructor returns,
 * and the web application starts on a background thread.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.console"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ConsoleComponent {

    /**
     * The node's settings. Declarative Services maps {@code _} in method names to {@code .} in
     * keys.
     */
    public @interface Settings {
        String bind_address();

        String advertised_address();

        String external_address();

        String node_id();

        /** Returns the absolute path of the node's data directory. */
        String data_folder();

        String console_address();

        int console_port();

        boolean api_enabled();

        int api_port();

        boolean console_tls();

        boolean console_insecure();

        boolean metrics_openToLoopback();

        String metrics_token();

        String console_tls_keystore();

        String console_tls_passwordFile();

        String[] node_roles();

        String[] cluster_nodes();

        String cluster_secret();
    }

    private final HttpListener listener;
    private final ServiceRegistration<ConsoleComponent> registration;

    /**
     * Opens the console's port and reports the console role as ready.
     *
     * @param api a reference to the HTTP API service, which {@link HttpListener} activates in the
     *     background
     */
    @Activate
    public ConsoleComponent(
            Settings settings,
            BundleContext context,
            @Reference ServiceReference<HttpApi> api,
            @Reference NodeTransport transport) {
        listener = new HttpListener(settings, true, transport.tls());
        registration =
                context.registerService(
                        ConsoleComponent.class,
                        this,
                        FrameworkUtil.asDictionary(
                                Map.of(
                                        "waystation.role",
                                        "console",
                                        "waystation.endpoint",
                                        listener.url(),
                                        "waystation.note",
                                        listener.note())));
        listener.start(context, api);
    }

    @Deactivate
    public void close() throws InterruptedException {
        registration.unregister();
        listener.close();
    }
}
