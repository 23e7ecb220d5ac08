package io.waystation.nameserver;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.route.ClientNetworks;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the name server on a node that has the name server role. Once the port is open, it registers
 * the {@link RouteRegistry} service. Brokers publish their routes to that service, and the launcher
 * waits for it at startup.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.nameserver"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NameServerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(NameServerComponent.class);

    /**
     * The node's settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        String bind_address();

        String advertised_address();

        int nameserver_port();

        int nameserver_advertisedPort();

        String external_address();

        int external_port();

        String node_id();

        String node_zone();

        String cluster_name();

        String[] nameserver_list();

        String[] hazelcast_list();

        int hazelcast_port();

        String cluster_secret();

        /** Absolute path of the data directory. */
        String data_folder();
    }

    private final NameServer server;
    private final NodeTls tls;
    private final ServiceRegistration<RouteRegistry> registration;
    private final ServiceRegistration<NodeAlarmSource> alarms;
    private final ServiceRegistration<IoThreads> threads;

    @Activate
    public NameServerComponent(
            Settings settings,
            BundleContext context,
            @Reference ClusterTopology topology,
            @Reference ClientNetworks networks,
            @Reference ClientAccess access,
            @Reference(target = "(waystation.overlay=node)") RouteOverlay overlay,
            @Reference NodeTransport transport) {
        String host = settings.bind_address();
        InetSocketAddress address = new InetSocketAddress(host, settings.nameserver_port());
        boolean isStandalone = settings.nameserver_list().length == 0;
        KvConfig config = new KvConfig(Path.of(settings.data_folder(), "nameserver-kv"));
        server =
                NameServer.start(
                        address,
                        isStandalone ? null : memberOptions(settings, topology, transport),
                        new ClientZones(settings.node_zone(), networks),
                        config,
                        new PortSecurity(transport.tls(), access),
                        overlay);
        Map<String, Object> readiness = new HashMap<>();
        if (!settings.external_address().isEmpty()) {
            readiness.put(
                    "waystation.note",
                    "external clients use "
                            + openExternal(server, settings)
                            + "; publish that port under the same number");
        }
        server.tolerateSilence(transport::failureDetectionMs);
        tls = transport.tls();
        tls.reportRoutes(server::encryption);
        server.expect(() -> topology.current().groups().keySet());
        server.withhold(group -> topology.current().isDraining(group));
        int port =
                settings.nameserver_advertisedPort() == 0
                        ? server.port()
                        : settings.nameserver_advertisedPort();
        String advertised =
                settings.advertised_address().isEmpty() ? host : settings.advertised_address();
        if (isStandalone) {
            server.advertiseAs(advertised, port);
        }
        String endpoint = advertised + ":" + port;
        readiness.put("waystation.role", "nameserver");
        readiness.put("waystation.endpoint", endpoint);
        // The gateway accepts connections on these threads, so an unused protocol needs none.
        threads = context.registerService(IoThreads.class, server.threads(), null);
        registration =
                context.registerService(
                        RouteRegistry.class,
                        server.registry(),
                        FrameworkUtil.asDictionary(readiness));
        NodeAlarmSource source =
                () -> Stream.concat(config.alarms().stream(), server.alarms()).toList();
        alarms = context.registerService(NodeAlarmSource.class, source, null);
        LOG.info("Name server listening on {}", endpoint);
    }

    private static String openExternal(NameServer server, Settings settings) {
        try {
            int port =
                    server.openExternal(
                            new InetSocketAddress(
                                    settings.bind_address(), settings.external_port()));
            return Addresses.format(settings.external_address(), port);
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private static MemberOptions memberOptions(
            Settings settings, ClusterTopology topology, NodeTransport transport) {
        InetAddress bind = new InetSocketAddress(settings.bind_address(), 0).getAddress();
        NodeInfo.Endpoints own = topology.self().endpoints();
        List<String> seeds = members(settings);

        if (settings.cluster_secret().isEmpty() && (bind == null || !bind.isLoopbackAddress())) {
            throw new WaystationException(
                    Category.ERROR,
                    "Name servers that connect at "
                            + own.host()
                            + " require a secret: set cluster.secret to the same value on each"
                            + " node");
        }
        return new MemberOptions(
                new NodeId(settings.node_id()),
                settings.cluster_name(),
                settings.bind_address(),
                own.routeExchange().isEmpty() ? own.host() : own.routeExchange(),
                settings.hazelcast_port(),
                () -> topology.current().routeExchanges(seeds),
                settings.cluster_secret().isEmpty()
                        ? null
                        : new SecretHandshake(transport::acceptedSecrets));
    }

    private static List<String> members(Settings settings) {
        if (settings.hazelcast_list().length > 0) {
            return List.of(settings.hazelcast_list());
        }
        return Arrays.stream(settings.nameserver_list())
                .map(server ->
                        server.substring(0, server.lastIndexOf(':') + 1)
                                + settings.hazelcast_port())
                .toList();
    }

    @Deactivate
    public void close() {
        tls.reportRoutes(() -> RouteEncryption.NONE);
        alarms.unregister();
        registration.unregister();
        threads.unregister();
        server.close();
    }
}
