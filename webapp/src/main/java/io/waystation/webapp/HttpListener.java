package io.waystation.webapp;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.api.HttpApi;
import io.waystation.webapp.ConsoleComponent.Settings;
import io.waystation.webapp.api.MetricsAccess;
import io.waystation.webapp.proxy.ProxySupport;
import io.waystation.webapp.tls.SelfSignedCertificate;
import io.waystation.webapp.tls.ServerKey;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Binds an HTTP port and starts its web server in the background. Connections wait in the accept
 * backlog until the server has started. Thread-safe.
 */
final class HttpListener {
    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);
    private static final int BACKLOG = 128;
    private static final long STOP_TIMEOUT_MS = 10_000;

    /**
     * How long the console waits for each other role to start. The wait is limited so that the
     * console is available during a long recovery.
     */
    private static final long ROLE_WAIT_MS_MAX = 15_000;

    private final Settings settings;
    private final boolean hasConsole;
    private final ConsoleAddress address;
    private final @Nullable ServerKey key;
    private final ServerSocketChannel port;
    private final String url;
    private @Nullable Thread starter;
    private @Nullable ConsoleServer server;
    private @Nullable ServiceRegistration<NodeAlarmSource> alarms;
    private boolean isStarting;
    private volatile boolean isClosed;

    /**
     * Binds the console port, or the API port if {@code hasConsole} is false.
     *
     * @throws IllegalStateException if the address, key or port is unusable; the message is for the
     *     operator
     */
    HttpListener(Settings settings, boolean hasConsole, NodeTls tls) {
        this.settings = settings;
        this.hasConsole = hasConsole;
        address = ConsoleAddress.of(settings);
        key = address.isSecure() ? key(settings, address, tls) : null;
        port =
                hasConsole
                        ? open("console.port", address.bind(), settings.console_port())
                        : open("api.port", address.bind(), settings.api_port());
        url = address.url(port.socket().getLocalPort());
    }

    private static ServerKey key(Settings settings, ConsoleAddress address, NodeTls tls) {
        Path data = Path.of(settings.data_folder());
        if (settings.console_tls_keystore().isEmpty()) {
            return ServerKey.ofNode(
                    tls,
                    SelfSignedCertificate.loadOrCreate(
                            data.resolve("console-tls"), settings.node_id(), address.hosts()));
        }
        return ServerKey.configured(
                tls,
                data.resolveSibling(settings.console_tls_keystore()),
                data.resolveSibling(settings.console_tls_passwordFile()));
    }

    private static ServerSocketChannel open(String setting, InetAddress host, int number) {
        InetSocketAddress address = new InetSocketAddress(host, number);
        try {
            ServerSocketChannel channel = ServerSocketChannel.open();
            try {
                channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                return channel.bind(address, BACKLOG);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    "%s %d on %s cannot be opened: %s"
                            .formatted(setting, number, address.getHostString(), e.getMessage()),
                    e);
        }
    }

    String url() {
        return url;
    }

    String note() {
        return address.note(key);
    }

    /**
     * Starts the web server on a background thread. If it hosts the console, it starts once the
     * node's other roles are running. If it serves only the API, it starts when the first
     * connection arrives.
     */
    synchronized void start(BundleContext context, ServiceReference<HttpApi> api) {
        starter = Thread.ofPlatform().daemon().name("console-start").start(() -> run(context, api));
    }

    private void run(BundleContext context, ServiceReference<HttpApi> api) {
        try {
            if (hasConsole) {
                awaitRoles(context);
            } else {
                awaitConnection();
            }
            if (beginStart()) {
                serve(
                        context,
                        Objects.requireNonNull(
                                context.getService(api), "The management service is unavailable"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            // Failures are expected during shutdown, which closes the port and services while a
            // slow start is still running.
            if (!isClosed) {
                LOG.error("Failed to start the web server", e);
            }
            closePort();
        }
    }

    private void awaitRoles(BundleContext context)
            throws InterruptedException, InvalidSyntaxException {
        for (String role : settings.node_roles()) {
            ServiceTracker<Object, Object> tracker =
                    new ServiceTracker<>(
                            context, context.createFilter("(waystation.role=" + role + ")"), null);
            tracker.open();
            Object _ = tracker.waitForService(ROLE_WAIT_MS_MAX);
            tracker.close();
        }
    }

    /** Blocks until a connection is pending or the thread is interrupted. */
    private void awaitConnection() throws IOException {
        try (Selector selector = Selector.open()) {
            port.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            selector.select();
        }
        port.configureBlocking(true);
    }

    private void serve(BundleContext context, HttpApi api) throws Exception {
        ProxySupport proxies =
                new ProxySupport(
                        api.management()::trustedProxies, settings.metrics_openToLoopback());
        ConsoleServer.Console console =
                hasConsole ? new ConsoleServer.Console(context, sessionCookie()) : null;
        MetricsAccess metrics =
                new MetricsAccess(settings.metrics_openToLoopback(), settings.metrics_token());
        ConsoleServer started = ConsoleServer.start(port, api, key, proxies, metrics, console);
        if (!publishServer(started, context, proxies)) {
            started.stop();
        } else if (hasConsole) {
            LOG.info("Console at {}", url);
            if (api.management().needsSetUp()) {
                LOG.info(
                        "The console has no users yet; 'waystation setup-code' shows its setup"
                                + " code");
            }
        }
    }

    /**
     * Returns a cookie name that differs between nodes. Browsers share cookies among the ports of a
     * host, so with one name, consoles behind SSH tunnels would end each other's sessions. New
     * nodes have equal settings, but differ in the creation time of their data or, if cloned, in
     * their addresses. A random name would leave a cookie behind at each restart.
     */
    private String sessionCookie() throws IOException {
        int node =
                Objects.hash(
                        url,
                        Files.getAttribute(Path.of(settings.data_folder()), "creationTime"),
                        NetworkInterface.networkInterfaces()
                                .flatMap(NetworkInterface::inetAddresses)
                                .toList());
        return "waystation-session-" + Integer.toHexString(node);
    }

    private synchronized boolean beginStart() {
        isStarting = !isClosed;
        return isStarting;
    }

    private synchronized boolean publishServer(
            ConsoleServer started, BundleContext context, ProxySupport proxies) {
        server = started;
        if (!isClosed) {
            alarms = context.registerService(NodeAlarmSource.class, proxies.alarms(), null);
        }
        return !isClosed;
    }

    void close() throws InterruptedException {
        ConsoleServer running;
        Thread thread;
        synchronized (this) {
            isClosed = true;
            running = server;
            thread = starter;
            if (alarms != null) {
                alarms.unregister();
                alarms = null;
            }
            // Interrupt the starter thread only if it has not begun to start the server, because an
            // interrupt breaks the initialization of H2 and Vaadin.
            if (thread != null && !isStarting) {
                thread.interrupt();
            }
        }
        if (running != null) {
            running.stop();
        } else if (thread != null) {
            thread.join(STOP_TIMEOUT_MS);
        }
        closePort();
    }

    private void closePort() {
        try {
            port.close();
        } catch (IOException e) {
            LOG.warn("Failed to close the HTTP port: {}", e.toString());
        }
    }
}
