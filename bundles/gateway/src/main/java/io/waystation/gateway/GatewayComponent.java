package io.waystation.gateway;

import io.waystation.gateway.memory.QueueMemory;
import io.waystation.gateway.port.Isolation;
import io.waystation.gateway.port.PortChoice;
import io.waystation.gateway.port.PortSetup;
import io.waystation.gateway.port.PortTls;
import io.waystation.gateway.port.ProtocolPorts;
import io.waystation.gateway.port.Spool;
import io.waystation.gateway.session.NodeView;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientPorts;
import io.waystation.internal.access.ClientProtocols;
import io.waystation.internal.access.OpenConnections;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.route.ClientNetworks;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.management.PluginMonitor;
import io.waystation.spi.protocol.ProtocolProvider;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.MemoryBudget;
import io.waystation.wire.net.RelayKey;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Connects the ports of protocol plugins to the node's services and settings. */
@Component(
        service = {},
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.nameserver"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class GatewayComponent {
    private final BundleContext context;
    private final ProtocolPorts ports;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private boolean isClosed;

    /**
     * The node's settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        String node_id();

        String node_zone();

        String bind_address();

        String advertised_address();

        String external_address();

        int nameserver_port();

        String[] protocol_ports();

        /** The absolute path of the data directory. */
        String data_folder();
    }

    @Activate
    public GatewayComponent(
            Settings settings,
            BundleContext context,
            @Reference RouteRegistry routes,
            @Reference IoThreads threads,
            @Reference NodeTransport transport,
            @Reference ClientAccess access,
            @Reference ClientNetworks networks,
            @Reference DataSettings dataSettings,
            @Reference ClientProtocols protocols) {
        this.context = context;
        NodeView node =
                new NodeView(
                        routes,
                        access,
                        transport.tls(),
                        new ClientZones("", networks),
                        settings.node_zone(),
                        new RelayKey(transport::acceptedSecrets),
                        dataSettings);
        InetAddress bind = new InetSocketAddress(settings.bind_address(), 0).getAddress();
        boolean isPortMoved =
                !SettingsCatalog.get("nameserver.port")
                        .defaultText()
                        .equals(Integer.toString(settings.nameserver_port()));
        PortChoice choice =
                new PortChoice(
                        bind,
                        List.of(settings.protocol_ports()),
                        bind.isLoopbackAddress() && isPortMoved);
        List<String> hosts =
                Stream.of(
                                settings.advertised_address(),
                                settings.external_address(),
                                "localhost",
                                "127.0.0.1")
                        .filter(host -> !host.isEmpty())
                        .distinct()
                        .toList();
        PortTls tls =
                new PortTls(
                        transport.tls(),
                        access.certificates(),
                        Path.of(settings.data_folder()),
                        settings.node_id(),
                        hosts);
        ports =
                new ProtocolPorts(
                        new PortSetup(
                                node,
                                tls,
                                MemoryBudget.ofProcess(),
                                new QueueMemory(MemoryBudget.ofProcess()),
                                new Spool.Space(Path.of(settings.data_folder()), new AtomicLong()),
                                threads.next(),
                                choice,
                                protocols,
                                transport.features(),
                                new Isolation(routes, transport)),
                        () -> Thread.startVirtualThread(this::publishMetrics));
        registrations.add(context.registerService(NodeAlarmSource.class, ports::alarms, null));
        registrations.add(context.registerService(ClientPorts.class, ports::statuses, null));
        registrations.add(context.registerService(OpenConnections.class, ports, null));
    }

    /**
     * Registers the metrics at the first connection, because each poll of a monitor takes a thread.
     */
    private synchronized void publishMetrics() {
        if (!isClosed) {
            PluginMonitor monitor =
                    new PluginMonitor() {
                        @Override
                        public List<PluginMetric> metrics() {
                            return ports.metrics();
                        }
                    };
            registrations.add(context.registerService(PluginMonitor.class, monitor, null));
        }
    }

    /** Starts serving a protocol. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addProtocol(ProtocolProvider provider) {
        ports.add(provider);
    }

    /** Stops serving a protocol, and returns when none of its code runs any more. */
    public void removeProtocol(ProtocolProvider provider) {
        if (context.getBundle(0).getState() == Bundle.STOPPING) {
            // No replacement follows, so clients must not queue in the sockets for one.
            ports.close();
        }
        ports.remove(provider);
    }

    @Deactivate
    public synchronized void close() {
        isClosed = true;
        registrations.forEach(ServiceRegistration::unregister);
        ports.close();
    }
}
