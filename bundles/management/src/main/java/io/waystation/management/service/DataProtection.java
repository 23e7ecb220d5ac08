package io.waystation.management.service;

import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.internal.store.StagedRestore;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.management.recovery.transfer.SettingsBackup;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Imports restored settings, and starts the management service for scheduled node backups, with or
 * without a console. It starts nothing on a node that needs neither.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DataProtection {

    private final BundleContext context;
    private final ServiceReference<Management> reference;
    private final NodeTransport transport;
    private final Path data;
    private final PeriodicRefresh poller = new PeriodicRefresh("data-protection", this::poll);

    /** Confined to the poller's thread. */
    private @Nullable Management management;

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        String data_folder();

        String backup_directory();
    }

    @Activate
    public DataProtection(
            Settings settings,
            BundleContext context,
            @Reference ServiceReference<Management> reference,
            @Reference NodeTransport transport) {

        this.context = context;
        this.reference = reference;
        this.transport = transport;
        data = Path.of(settings.data_folder());
        // A staged restore needs the management service to learn whether it was decided, and
        // node backups need its scheduler.
        if (isRestoring()
                || Files.exists(data.resolve(BackupAttachments.PENDING))
                || Files.exists(new StagedRestore(data).directory())
                || !settings.backup_directory().isEmpty()) {
            poller.start();
        }
    }

    private boolean isRestoring() {
        return Files.exists(data.resolve(BackupSettings.PENDING))
                || Files.exists(data.resolve(RestoredGroup.PENDING));
    }

    private void poll() {
        if (management == null) {
            management = context.getService(reference);
            if (management == null) {
                return;
            }
        }
        management
                .services()
                .get(SettingsBackup.class)
                .importPending(transport.features().clusterId());
        management.services().get(Attachments.class).importPending(!isRestoring());
    }

    @Deactivate
    public void close() {
        poller.close();
    }
}
