package io.waystation.management.service;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Dynamic;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.recovery.site.LocalSite;
import io.waystation.management.recovery.transfer.MirroredSections;
import io.waystation.management.recovery.transfer.PairingScope;
import io.waystation.management.recovery.transfer.SiteSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Offers this site's users and settings to the disaster-recovery link, and exports the link's
 * metrics. It starts nothing until the site has a name. Runs with or without a console.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class PairedSite {
    private final boolean isCluster;
    private final BundleContext context;
    private final ServiceReference<Management> reference;
    private final SiteConfigurations sites;
    private final SiteConfigurations.Subscription subscription;
    private final PeriodicRefresh starter = new PeriodicRefresh("paired-site", this::followPairing);
    private final AtomicBoolean isStarting = new AtomicBoolean();
    private volatile @Nullable PairingScope scope;
    private volatile @Nullable ServiceRegistration<SharedSettings> registration;

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        String[] cluster_nodes();
    }

    @Activate
    public PairedSite(
            Settings settings,
            BundleContext context,
            @Reference ServiceReference<Management> reference,
            @Reference SiteConfigurations sites) {
        isCluster = settings.cluster_nodes().length > 0;
        this.context = context;
        this.reference = reference;
        this.sites = sites;
        subscription =
                sites.subscribe(
                        "the users and settings",
                        configuration -> {
                            if (!configuration.site().isEmpty()
                                    && !configuration.isWitness()
                                    && !isStarting.getAndSet(true)) {
                                starter.start();
                            }
                        });
    }

    private void followPairing() {
        start();
        PairingScope started = scope;
        if (started != null) {
            started.enter();
        }
    }

    private void start() {
        Management management = registration == null ? context.getService(reference) : null;
        if (management == null) {
            return;
        }
        NodeServices node = management.services();
        node.get(Monitoring.class).watchLinks(this::links);
        SiteSettings shared =
                new SiteSettings(
                        node.get(KeyValueCache.class),
                        new MirroredSections(
                                Optional.of(new Controller(context)).filter(_ -> isCluster),
                                sites::current,
                                node.get(LocalSite.class)::sharesBridges),
                        node.get(LocalSite.class).audit(),
                        InstantSource.system());
        scope = new PairingScope(node.get(KeyValueCache.class), sites, shared);
        registration = context.registerService(SharedSettings.class, scope, null);
    }

    private List<DisasterRecovery.LinkState> links() {
        return Dynamic.in(context, DisasterRecovery.class)
                .find()
                .map(DisasterRecovery::lastStatus)
                .orElse(List.of());
    }

    @Deactivate
    public void close() {
        subscription.close();
        starter.close();
        ServiceRegistration<SharedSettings> registered = registration;
        if (registered != null) {
            registered.unregister();
        }
    }
}
