package io.waystation.drlink;

import io.waystation.drlink.net.LinkKeys;
import io.waystation.spi.NodeId;
import io.waystation.spi.health.DiskHealth;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.site.DisasterRecovery;
import io.waystation.spi.site.SharedSettings;
import io.waystation.spi.site.SiteGroup;
import io.waystation.spi.site.SiteGroups;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The OSGi component that runs the disaster-recovery link if the node's settings configure one.
 * Otherwise it opens no port and starts no thread.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DrLinkComponent {
    /**
     * The duration of a site lease, which permits the primary site to accept writes. It is much
     * longer than a master election within a site. It is not configurable, because all nodes must
     * use the same value.
     */
    private static final long LEASE_NS = TimeUnit.SECONDS.toNanos(10);

    private final @Nullable DrLink link;
    private final @Nullable ServiceRegistration<DisasterRecovery> registration;

    /** The node's broker groups, or null on a node without a broker. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable SiteGroups groups;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable RouteRegistry routes;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable SharedSettings shared;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable DiskHealth disk;

    /**
     * The node's settings, validated by the launcher. Declarative Services maps {@code _} in a
     * method name to {@code .} in the key.
     */
    public @interface Settings {
        String node_id();

        String node_zone();

        String bind_address();

        String data_folder();

        String dr_site();

        String[] dr_nodes();

        String[] dr_witness();

        int dr_port();

        String dr_tls_keystore();

        String dr_tls_passwordFile();

        long dr_lag_bytesMax();

        String dr_lag_action();

        long dr_bandwidth_bytesPerSecond();
    }

    @Activate
    public DrLinkComponent(
            Settings settings, BundleContext context, @Reference NodeTransport transport) {
        if (settings.dr_nodes().length == 0 && !settings.dr_site().equals(LinkOptions.WITNESS)) {
            link = null;
            registration = null;
            return;
        }
        Path data = Path.of(settings.data_folder());
        LinkKeys keys =
                LinkKeys.watch(
                        transport.tls(),
                        data.resolveSibling(settings.dr_tls_keystore()),
                        data.resolveSibling(settings.dr_tls_passwordFile()));
        link =
                new DrLink(
                        options(settings),
                        keys,
                        new LinkHost(
                                settings.node_zone(),
                                this::replicas,
                                () -> Optional.ofNullable(routes),
                                () -> Optional.ofNullable(shared),
                                this::isDiskStalled));
        registration = context.registerService(DisasterRecovery.class, link, null);
    }

    private boolean isDiskStalled() {
        DiskHealth current = disk;
        return current != null && current.isStalled();
    }

    private List<SiteGroup> replicas() {
        SiteGroups current = groups;
        return current == null ? List.of() : current.list();
    }

    private static LinkOptions options(Settings settings) {
        Map<String, List<InetSocketAddress>> sites = new TreeMap<>();
        for (String node : settings.dr_nodes()) {
            String[] parts = node.split("@", 2);
            sites.computeIfAbsent(parts[0], site -> new ArrayList<>()).add(address(parts[1]));
        }
        return new LinkOptions(
                new NodeId(settings.node_id()),
                settings.dr_site(),
                new InetSocketAddress(settings.bind_address(), settings.dr_port()),
                sites,
                settings.dr_witness().length == 0 ? null : address(settings.dr_witness()[0]),
                Path.of(settings.data_folder(), "dr-votes"),
                new LinkOptions.Limits(
                        settings.dr_lag_bytesMax(),
                        LinkOptions.LagAction.valueOf(
                                settings.dr_lag_action().toUpperCase(Locale.ROOT)),
                        settings.dr_bandwidth_bytesPerSecond(),
                        LEASE_NS));
    }

    private static InetSocketAddress address(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
    }

    @Deactivate
    public void close() {
        if (registration != null && link != null) {
            registration.unregister();
            link.close();
        }
    }
}
