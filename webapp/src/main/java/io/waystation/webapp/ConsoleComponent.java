package io.waystation.webapp;

import io.waystation.management.service.Management;
import io.waystation.webapp.tls.SelfSignedCertificate;
import io.waystation.webapp.tls.ServerKey;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Filter;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Map;

/**
 * Runs the console on a node that has the role. The port is open when the constructor returns; the
 * web application is built by a thread of its own.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.console"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ConsoleComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleComponent.class);
    private static final int WAITING_CONNECTIONS_MAX = 128;
    private static final long STOP_MS_MAX = 10_000;

    /** How long each other role is waited for; one that has much to recover takes longer. */
    private static final long OTHERS_MS_MAX = 15_000;

    /** Of the node; DS turns {@code _} into {@code .}. */
    public @interface Settings {
        String bind_address();

        String advertised_address();

        String node_id();

        /** Absolute path of the node's data. */
        String data_folder();

        String console_address();

        int console_port();

        boolean console_tls();

        boolean console_insecure();

        boolean metrics_openToLoopback();

        String console_tls_keystore();

        String console_tls_passwordFile();

        String[] node_roles();
    }

    private final BundleContext context;
    private final ServiceReference<Management> management;
    private final ServerSocketChannel port;
    private final ServiceRegistration<ConsoleComponent> registration;
    private final Thread starter;
    private @Nullable ConsoleServer server;
    private boolean closed;

    /**
     * @param management is not made yet: the starting thread asks for it
     */
    @Activate
    public ConsoleComponent(
            Settings settings,
            BundleContext context,
            @Reference ServiceReference<Management> management) {
        this.context = context;
        this.management = management;
        ConsoleAddress address = ConsoleAddress.of(settings);
        ServerKey key = address.isSecure() ? key(settings, address) : null;
        port = open(new InetSocketAddress(address.bind(), settings.console_port()));
        String url = address.url(port.socket().getLocalPort());
        registration =
                context.registerService(
                        ConsoleComponent.class,
                        this,
                        FrameworkUtil.asDictionary(
                                Map.of(
                                        "waystation.role",
                                        "console",
                                        "waystation.endpoint",
                                        url,
                                        "waystation.note",
                                        address.note(key))));
        starter = new Thread(() -> start(url, key, settings), "console-start");
        starter.setDaemon(true);
        starter.start();
    }

    private static ServerKey key(Settings settings, ConsoleAddress address) {
        Path data = Path.of(settings.data_folder());
        if (settings.console_tls_keystore().isEmpty()) {
            return SelfSignedCertificate.in(
                    data.resolve("console-tls"), settings.node_id(), address.hosts());
        }
        return ServerKey.read(
                data.resolveSibling(settings.console_tls_keystore()),
                data.resolveSibling(settings.console_tls_passwordFile()));
    }

    private static ServerSocketChannel open(InetSocketAddress address) {
        try {
            ServerSocketChannel channel = ServerSocketChannel.open();
            try {
                channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                channel.bind(address, WAITING_CONNECTIONS_MAX);
                return channel;
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    "console.port "
                            + address.getPort()
                            + " on "
                            + address.getHostString()
                            + " cannot be opened: "
                            + e.getMessage(),
                    e);
        }
    }

    private void start(String url, @Nullable ServerKey key, Settings settings) {
        try {
            awaitOthers(settings.node_roles());
            Management service = context.getService(management);
            if (service == null) {
                LOG.error("The console does not start: its service has gone");
                return;
            }
            service.certificateUntil(
                    key == null ? 0 : key.certificate().getNotAfter().toInstant().toEpochMilli());
            ConsoleServer started =
                    ConsoleServer.start(port, service, key, settings.metrics_openToLoopback());
            if (keep(started)) {
                LOG.info("Console at {}", url);
                if (service.needsSetUp()) {
                    LOG.info(
                            "It has no users yet and asks for the code that 'waystation setup-code'"
                                    + " shows");
                }
            } else {
                started.stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.error("The console does not start", e);
            closePort();
        }
    }

    /** The node's processors are for its other roles first. */
    private void awaitOthers(String[] roles) throws InterruptedException, InvalidSyntaxException {
        for (String role : roles) {
            Filter filter = context.createFilter("(waystation.role=" + role + ")");
            ServiceTracker<Object, Object> tracker = new ServiceTracker<>(context, filter, null);
            tracker.open();
            Object unused = tracker.waitForService(OTHERS_MS_MAX);
            tracker.close();
        }
    }

    private synchronized boolean keep(ConsoleServer started) {
        if (closed) {
            return false;
        }
        server = started;
        return true;
    }

    @Deactivate
    public void close() throws InterruptedException {
        registration.unregister();
        ConsoleServer started;
        synchronized (this) {
            closed = true;
            started = server;
        }
        if (started == null) {
            starter.interrupt();
            starter.join(STOP_MS_MAX);
        } else {
            started.stop();
        }
        closePort();
    }

    private void closePort() {
        try {
            port.close();
        } catch (IOException e) {
            LOG.warn("The console's port does not close: {}", e.toString());
        }
    }
}
