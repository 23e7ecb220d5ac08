package io.waystation.management.service;

import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.management.backup.cluster.ClusterBackupService;
import io.waystation.management.state.Controller;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts the management service on a node of a cluster that has a backup schedule. The service is
 * otherwise started on first use, but any node must be able to take over the schedule.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class BackupActivation {
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final Subscription subscription;

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();
    }

    @Activate
    public BackupActivation(
            Settings settings,
            BundleContext context,
            @Reference ServiceReference<Management> management) {
        if (ClusterBackupService.wasScheduled(Path.of(settings.data_folder()))) {
            start(context, management);
        }
        subscription =
                new Controller(context)
                        .subscribe(
                                "the backup schedule",
                                snapshot -> {
                                    if (ClusterBackupService.isScheduled(snapshot.keyValues())) {
                                        start(context, management);
                                    }
                                });
    }

    private void start(BundleContext context, ServiceReference<Management> management) {
        if (!isStarted.getAndSet(true)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("backup-activation")
                    .start(() -> context.getService(management));
        }
    }

    @Deactivate
    public void close() {
        subscription.close();
    }
}
