package io.waystation.drlink;

import io.waystation.internal.health.DiskHealth;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteMessageHandler;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;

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
import java.util.Optional;

/**
 * The OSGi component that runs the disaster-recovery link while the site's configuration has a key
 * for it. Otherwise it opens no port and starts no thread.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DrLinkComponent {
    private final Settings settings;
    private final BundleContext context;
    private final NodeTransport transport;
    private final SiteConfigurations.Subscription subscription;

    // The following fields are guarded by this object's monitor.
    private @Nullable DrLink link;
    private @Nullable ServiceRegistration<DisasterRecovery> registration;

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

        int dr_port();
    }

    @Activate
    public DrLinkComponent(
            Settings settings,
            BundleContext context,
            @Reference SiteConfigurations configurations,
            @Reference NodeTransport transport) {
        this.transport = transport;
        this.settings = settings;
        this.context = context;
        subscription = configurations.subscribe("the DR link", this::apply);
    }

    /** Throws if the port is in use, which raises an alarm and is retried. */
    private synchronized void apply(SiteConfiguration configuration) {
        if (configuration.keys().isEmpty()) {
            stop();
        } else if (link != null) {
            link.reconfigure(options(configuration));
        } else {
            link =
                    new DrLink(
                            options(configuration),
                            new LinkHost(
                                    settings.node_zone(),
                                    this::replicas,
                                    () -> Optional.ofNullable(routes),
                                    () -> Optional.ofNullable(shared),
                                    this::isDiskStalled,
                                    () -> Optional.ofNullable(messages),
                                    transport::failureDetectionMs));
            registration = context.registerService(DisasterRecovery.class, link, null);
        }
    }

    private boolean isDiskStalled() {
        DiskHealth current = disk;
        return current != null && current.isStalled();
    }

    private List<SiteGroup> replicas() {
        SiteGroups current = groups;
        return current == null ? List.of() : current.list();
    }

    private LinkOptions options(SiteConfiguration configuration) {
        return new LinkOptions(
                new NodeId(settings.node_id()),
                new InetSocketAddress(settings.bind_address(), settings.dr_port()),
                Path.of(settings.data_folder(), "dr-votes"),
                configuration,
                transport.features());
    }

    private synchronized void stop() {
        if (registration != null) {
            registration.unregister();
            registration = null;
        }
        if (link != null) {
            link.close();
            link = null;
        }
    }

    @Deactivate
    public void close() {
        subscription.close();
        stop();
    }
}
