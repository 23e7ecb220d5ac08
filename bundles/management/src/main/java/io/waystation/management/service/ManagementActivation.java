package io.waystation.management.service;

import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.SecretFile;
import io.waystation.management.recovery.backup.cluster.ClusterBackupService;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts the management service if a feature has background work, such as a backup schedule or an
 * alarm receiver. The service is otherwise started on first use, but any node must be able to take
 * over those tasks.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ManagementActivation {
    /** Exists while a feature has background work, for a start without a controller. */
    private static final String MARKER = "management/receivers";

    private static final Logger LOG = LoggerFactory.getLogger(ManagementActivation.class);

    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final Subscription subscription;

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();
    }

    @Activate
    public ManagementActivation(
            Settings settings,
            BundleContext context,
            @Reference NodeMetadata metadata,
            @Reference ServiceReference<Management> management) {
        Path data = Path.of(settings.data_folder());
        if (ClusterBackupService.wasScheduled(data)
                || Files.exists(data.resolve(MARKER))
                || Features.haveBackgroundWork(metadata.store().view().stored())) {
            start(context, management);
        }
        subscription =
                new Controller(context)
                        .subscribe(
                                "the background work of management",
                                snapshot -> {
                                    if (Features.haveBackgroundWork(snapshot.keyValues())) {
                                        start(context, management);
                                    }
                                });
    }

    /** Records whether the service must start with the node. Called periodically. */
    static void remember(Path data, KeyValues settings) {
        Path marker = data.resolve(MARKER);
        try {
            if (!Features.haveBackgroundWork(settings)) {
                DurableFiles.delete(marker);
            } else if (!Files.exists(marker)) {
                SecretFile.write(marker, "");
            }
        } catch (IOException | ManagementException e) {
            LOG.debug("Failed to update {}; will retry: {}", marker, e.getMessage());
        }
    }

    private void start(BundleContext context, ServiceReference<Management> management) {
        if (!isStarted.getAndSet(true)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("management-activation")
                    .start(() -> context.getService(management));
        }
    }

    @Deactivate
    public void close() {
        subscription.close();
    }
}
