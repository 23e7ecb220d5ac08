package io.waystation.webapp;

import com.vaadin.flow.di.LookupInitializer;
import com.vaadin.flow.router.InternalServerError;
import com.vaadin.flow.router.RouteNotFoundError;
import com.vaadin.flow.server.InitParameters;
import com.vaadin.flow.server.communication.JSR356WebsocketInitializer;
import com.vaadin.flow.server.startup.ErrorNavigationTargetInitializer;
import com.vaadin.flow.server.startup.LookupServletContainerInitializer;
import com.vaadin.flow.server.startup.RouteRegistryInitializer;
import com.vaadin.flow.server.startup.VaadinAppShellInitializer;

import io.waystation.management.api.HttpApi;
import io.waystation.management.core.input.InputBudget;
import io.waystation.management.service.Management;
import io.waystation.webapp.api.ApiServlet;
import io.waystation.webapp.api.JolokiaServlet;
import io.waystation.webapp.api.MetricsAccess;
import io.waystation.webapp.api.MonitoringServlet;
import io.waystation.webapp.input.AnonymousConnections;
import io.waystation.webapp.input.ConsoleInputFilter;
import io.waystation.webapp.input.OneWayPush;
import io.waystation.webapp.proxy.PrefixFilter;
import io.waystation.webapp.proxy.ProxySupport;
import io.waystation.webapp.tls.ServerKey;
import io.waystation.webapp.ui.AppShell;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Menu;
import io.waystation.webapp.ui.Texts;
import io.waystation.webapp.ui.Ticker;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletContainerInitializer;

import org.atmosphere.cpr.ApplicationConfig;
import org.eclipse.jetty.ee11.servlet.FilterHolder;
import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.eclipse.jetty.ee11.servlet.ServletHolder;
import org.eclipse.jetty.ee11.servlet.SessionHandler;
import org.eclipse.jetty.ee11.websocket.jakarta.server.config.JakartaWebSocketServletContainerInitializer;
import org.eclipse.jetty.ee11.websocket.servlet.WebSocketUpgradeFilter;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.server.handler.EagerContentHandler;
import org.eclipse.jetty.server.handler.EagerContentHandler.RetainedContentLoaderFactory;
import org.eclipse.jetty.server.handler.SecuredRedirectHandler;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.nio.channels.ServerSocketChannel;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;

import javax.management.JMException;

/** The embedded Jetty server that hosts the console and the HTTP API. */
public final class ConsoleServer {

    /** The servlet context attribute that holds {@link Management}. */
    public static final String MANAGEMENT = Management.class.getName();

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
    private static final int CONNECTIONS_MAX = 2_048;

    /** Leaves threads for small requests of signed-in users, whatever the others wait for. */
    private static final int THREADS_MAX =
            InputBudget.ANONYMOUS_REQUESTS_MAX + InputBudget.LARGE_REQUESTS_MAX + 24;

    private static final int THREADS_MIN = 4;
    private static final int IDLE_SESSION_S = (int) TimeUnit.MINUTES.toSeconds(30);
    private static final long STOP_TIMEOUT_MS = 2_000;

    /** An access token with the 200 groups that Entra ID sends at most has about 12 KiB. */
    private static final int HEADER_BYTES_MAX = 32 << 10;

    /** The HTTP Strict Transport Security (HSTS) max-age, in seconds. */
    private static final long STRICT_TRANSPORT_S = TimeUnit.DAYS.toSeconds(180);

    private final Server server;
    private final Ticker ticker;

    /**
     * What only the console needs.
     *
     * @param bundle the context in which it finds the pages of plugins
     */
    record Console(BundleContext bundle, String sessionCookie) {}

    private ConsoleServer(Server server, Ticker ticker) {
        this.server = server;
        this.ticker = ticker;
    }

    /**
     * Starts the server on a bound channel. It temporarily sets the thread's context class loader,
     * because the embedded libraries load their classes through it.
     *
     * @param key the HTTPS key, or null for plain HTTP
     * @param console null to serve only the API, metrics and health checks
     */
    static ConsoleServer start(
            ServerSocketChannel port,
            HttpApi api,
            @Nullable ServerKey key,
            ProxySupport proxies,
            MetricsAccess metrics,
            @Nullable Console console)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(ConsoleServer.class.getClassLoader());
        try {
            QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, THREADS_MIN);
            threads.setName("console");
            threads.setDaemon(true);
            Server server = new Server(threads);
            Ticker ticker = new Ticker();
            ServerConnector connector =
                    key == null
                            ? plain(server, proxies)
                            : secure(server, port.socket().getLocalPort(), key, proxies);
            connector.open(port);
            server.addConnector(connector);
            server.addBean(new NetworkConnectionLimit(connectionsMax(), connector));
            AnonymousConnections anonymous = new AnonymousConnections(connectionsMax());
            connector.addBean(anonymous);
            Handler handler = api(api, anonymous, metrics, console != null);
            if (console != null) {
                handler =
                        new Handler.Sequence(
                                handler,
                                new LazyHandler(() ->
                                        application(
                                                api.management(),
                                                ticker,
                                                key != null,
                                                console,
                                                anonymous)));
            }
            server.setHandler(handler(handler, key != null));
            server.setStopTimeout(STOP_TIMEOUT_MS);
            server.start();
            return new ConsoleServer(server, ticker);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static HttpConfiguration http() {
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(HEADER_BYTES_MAX);
        return http;
    }

    /**
     * Returns the connection limit: a small share of the process's file descriptors, so that the
     * stores never run out of them.
     */
    private static int connectionsMax() {
        try {
            long descriptors =
                    (Long)
                            ManagementFactory.getPlatformMBeanServer()
                                    .getAttribute(
                                            ManagementFactory.getOperatingSystemMXBean()
                                                    .getObjectName(),
                                            "MaxFileDescriptorCount");
            return Math.clamp(descriptors / 16, 1, CONNECTIONS_MAX);
        } catch (JMException notUnix) {
            return CONNECTIONS_MAX;
        }
    }

    private static ServerConnector plain(Server server, ProxySupport proxies) {
        HttpConfiguration configuration = http();
        configuration.addCustomizer(proxies);
        return new ServerConnector(server, 1, 1, new HttpConnectionFactory(configuration));
    }

    /**
     * Creates an HTTPS connector that also accepts plain HTTP on the same port, so that such
     * requests can be redirected.
     */
    private static ServerConnector secure(
            Server server, int port, ServerKey key, ProxySupport proxies) {
        HttpConfiguration configuration = http();
        configuration.setSecurePort(port);
        // Disable the SNI host check: any host name for which the browser accepted the certificate
        // is allowed.
        configuration.addCustomizer(
                new SecureRequestCustomizer(false, false, STRICT_TRANSPORT_S, false));
        // A proxy must use HTTPS too: its headers do not exempt a plain request from the redirect.
        configuration.addCustomizer((request, headers) ->
                request.isSecure() ? proxies.customize(request, headers) : request);
        HttpConnectionFactory http = new HttpConnectionFactory(configuration);
        SslContextFactory.Server context = new SslContextFactory.Server();
        context.setSslContext(key.context());
        context.setIncludeProtocols("TLSv1.3", "TLSv1.2");
        SslConnectionFactory tls = new SslConnectionFactory(context, http.getProtocol());
        return new ServerConnector(server, 1, 1, new DetectorConnectionFactory(tls), http);
    }

    private static Handler handler(Handler application, boolean isSecure) {
        // Receive the start of a body without a thread, so that slow senders occupy none.
        Handler eager =
                new EagerContentHandler(
                        application,
                        new RetainedContentLoaderFactory(
                                InputBudget.SMALL_BODY_BYTES_MAX, -1, false));
        return isSecure ? new SecuredRedirectHandler(eager) : eager;
    }

    private static ServletContextHandler application(
            Management management,
            Ticker ticker,
            boolean isSecure,
            Console console,
            AnonymousConnections anonymous) {
        ServletContextHandler context =
                new ServletContextHandler("/", ServletContextHandler.SESSIONS);
        context.setClassLoader(ConsoleServer.class.getClassLoader());
        context.setAttribute(MANAGEMENT, management);
        context.setAttribute(Ticker.NAME, ticker);
        context.setAttribute(Menu.class.getName(), Views.MENU);
        SessionHandler sessions = context.getSessionHandler();
        sessions.setHttpOnly(true);
        sessions.setSameSite(HttpCookie.SameSite.STRICT);
        sessions.setMaxInactiveInterval(IDLE_SESSION_S);
        sessions.getSessionCookieConfig().setName(console.sessionCookie());
        sessions.getSessionCookieConfig().setSecure(isSecure);
        // Pass the annotated classes to Vaadin's initializers explicitly, because there is no class
        // path scanning inside an OSGi bundle.
        initialize(context, new LookupServletContainerInitializer(), LookupInitializer.class);
        initialize(context, new RouteRegistryInitializer(), Views.routes());
        initialize(
                context,
                new ErrorNavigationTargetInitializer(),
                RouteNotFoundError.class,
                InternalServerError.class);
        initialize(context, new VaadinAppShellInitializer(), AppShell.class);
        addFilter(context, new ConsoleInputFilter(CurrentUser::isSignedIn, anonymous));
        // Unless it finds this filter, Jetty adds it before all others.
        addFilter(context, new WebSocketUpgradeFilter());
        JakartaWebSocketServletContainerInitializer.configure(context, null);
        context.addEventListener(new JSR356WebsocketInitializer());
        context.addEventListener(new PluginPages(console.bundle(), context.getServletContext()));
        context.addServlet(new ServletHolder(new OidcServlet(management)), OidcServlet.PATHS);
        context.addServlet(new ServletHolder(new ManualServlet()), ManualServlet.PATHS);
        context.addServlet(console(), "/*");
        addCommonFilters(context);
        return context;
    }

    private static void addFilter(ServletContextHandler context, Filter filter) {
        FilterHolder holder = new FilterHolder(filter);
        holder.setName(filter.getClass().getName());
        holder.setAsyncSupported(true);
        context.addFilter(holder, "/*", EnumSet.of(DispatcherType.REQUEST));
    }

    private static void addCommonFilters(ServletContextHandler context) {
        addFilter(context, new SecurityHeaders());
        addFilter(context, new PrefixFilter());
    }

    private static Handler api(
            HttpApi api,
            AnonymousConnections anonymous,
            MetricsAccess metrics,
            boolean hasConsole) {
        ServletContextHandler context = new ServletContextHandler("/");
        context.setClassLoader(ConsoleServer.class.getClassLoader());
        // Without a default servlet, the requests for other paths go on to the console.
        context.getServletHandler().setEnsureDefaultServlet(!hasConsole);
        addCommonFilters(context);
        ApiServlet servlet = new ApiServlet(api, anonymous);
        context.addServlet(new ServletHolder(servlet), "/api/v1/*");
        ServletHolder jolokia = new ServletHolder(new JolokiaServlet(api, anonymous));
        JolokiaServlet.PATHS.forEach(path -> context.addServlet(jolokia, path));
        ServletHolder monitoring =
                new ServletHolder(
                        new MonitoringServlet(
                                api.management().monitoring(), servlet::operator, metrics));
        MonitoringServlet.PATHS.forEach(path -> context.addServlet(monitoring, path));
        return context;
    }

    private static void initialize(
            ServletContextHandler context,
            ServletContainerInitializer initializer,
            Class<?>... classes) {
        context.addServletContainerInitializer(initializer, classes);
    }

    private static ServletHolder console() {
        ServletHolder holder = new ServletHolder(new ConsoleServlet());
        holder.setAsyncSupported(true);
        holder.setInitOrder(1);
        holder.setInitParameter(InitParameters.SERVLET_PARAMETER_PRODUCTION_MODE, "true");
        holder.setInitParameter(InitParameters.I18N_PROVIDER, Texts.class.getName());
        holder.setInitParameter(
                ApplicationConfig.ATMOSPHERE_INTERCEPTORS, OneWayPush.class.getName());
        // Atmosphere would let a page of any origin read the push channel (CVE-2026-110737).
        holder.setInitParameter(ApplicationConfig.DROP_ACCESS_CONTROL_ALLOW_ORIGIN_HEADER, "true");
        return holder;
    }

    void stop() {
        ticker.close();
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("Failed to stop the console's web server", e);
        }
    }
}
