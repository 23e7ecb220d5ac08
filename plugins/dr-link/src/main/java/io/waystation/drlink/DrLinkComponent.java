package io.waystation.drlink;

import io.waystation.spi.NodeId;
import io.waystation.spi.health.DiskHealth;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.site.DisasterRecovery;
import io.waystation.spi.site.SharedSettings;
import io.waystation.spi.site.SiteConfiguration;
import io.waystation.spi.site.SiteGroup;
import io.waystation.spi.site.SiteGroups;
import io.waystation.spi.site.SiteKeys;
import io.waystation.spi.site.SiteMessageHandler;
import io.waystation.spi.tls.TlsFiles;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable SiteMessageHandler messages;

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

        String[] dr_groups();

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
        SiteKeys keys =
                SiteKeys.of(
                        new TlsFiles(
                                        data.resolveSibling(settings.dr_tls_keystore()),
                                        null,
                                        data.resolveSibling(settings.dr_tls_passwordFile()))
                                .read("dr.tls.keystore"));
        link =
                new DrLink(
                        options(settings, keys),
                        new LinkHost(
                                settings.node_zone(),
                                this::replicas,
                                () -> Optional.ofNullable(routes),
                                () -> Optional.ofNullable(shared),
                                this::isDiskStalled,
                                () -> Optional.ofNullable(messages)));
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

    private static LinkOptions options(Settings settings, SiteKeys keys) {
        return new LinkOptions(
                new NodeId(settings.node_id()),
                new InetSocketAddress(settings.bind_address(), settings.dr_port()),
                Path.of(settings.data_folder(), "dr-votes"),
                SiteConfiguration.NONE
                        .withKeys(keys)
                        .with(
                                Map.of(
                                        "site", settings.dr_site(),
                                        "groups", String.join(",", settings.dr_groups()),
                                        "nodes", String.join(",", settings.dr_nodes()),
                                        "witness", String.join(",", settings.dr_witness()),
                                        "lag.bytesMax", "" + settings.dr_lag_bytesMax(),
                                        "lag.action", settings.dr_lag_action(),
                                        "bandwidth.bytesPerSecond",
                                                "" + settings.dr_bandwidth_bytesPerSecond())));
    }

    @Deactivate
    public void close() {
        if (registration != null && link != null) {
            registration.unregister();
            link.close();
        }
    }
}
