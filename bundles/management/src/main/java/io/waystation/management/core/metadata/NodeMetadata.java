package io.waystation.management.core.metadata;

import io.waystation.controller.schema.Schema;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.audit.ResultCodes;
import io.waystation.management.core.conversion.UpgradeDefaults;
import io.waystation.management.core.conversion.UpgradingStorage;
import io.waystation.management.core.state.CipherSource;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.ImageStorage;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Owns this node's {@link KeyValueCache} and its H2 database. Runs on every node, with or without a
 * console, before any client port opens. Thread-safe.
 */
@Component(
        service = {NodeMetadata.class, NodeAlarmSource.class},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeMetadata implements NodeAlarmSource, AutoCloseable {

    private final Path data;
    private final DamageAlarms damage = new DamageAlarms();
    private final KeyValueCache store;
    private final UpgradeDefaults defaults;
    private volatile @Nullable H2Database database;

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();

        String[] cluster_nodes();
    }

    @Activate
    public NodeMetadata(
            Settings settings,
            BundleContext context,
            @Reference NodeTransport transport,
            @Reference CipherSource secrets) {
        this(
                Path.of(settings.data_folder()),
                transport.features(),
                Optional.of(new Controller(context).keyValues())
                        .filter(_ -> settings.cluster_nodes().length > 0),
                secrets.cipher());
    }

    private NodeMetadata(
            Path data,
            ClusterFeatures features,
            Optional<KeyValueCache.Source> cluster,
            SecretCipher cipher) {
        this.data = data;
        ImageStorage storage =
                new UpgradingStorage(data, cluster.isEmpty(), this::database, damage);
        store =
                new KeyValueCache(
                        new StartupImage(data, cluster.isEmpty()).load(storage),
                        storage,
                        cluster,
                        cipher);
        store.useLimitsOf(features);
        defaults = new UpgradeDefaults(store, features, cluster);
        // After a restore, the management service first replaces the accounts. The new controller
        // would otherwise import the former ones.
        if (Files.notExists(data.resolve(BackupSettings.PENDING))) {
            store.start();
        }
    }

    /**
     * Opens a data directory outside a container, without encryption.
     *
     * @param cluster the cluster's store; empty on a standalone node
     */
    public static NodeMetadata open(
            Path data, ClusterFeatures features, Optional<KeyValueCache.Source> cluster) {
        return new NodeMetadata(data, features, cluster, SecretCipher.disabled());
    }

    /** Like {@link #open}, for a standalone node at the latest feature level. */
    public static NodeMetadata standalone(Path data) {
        return open(data, ClusterFeatures.latest(), Optional.empty());
    }

    public KeyValueCache store() {
        return store;
    }

    /** Returns the database of the audit log. It is opened on first use, which takes time. */
    public synchronized H2Database database() {
        if (database == null) {
            Path directory = data.resolve("management");
            boolean isLost =
                    Files.exists(directory)
                            && directory.resolve("management.mv.db").toFile().length() == 0;
            database = openDatabase(directory);
            if (isLost) {
                database.reportDamage("was missing or empty: this node's audit records are lost");
            }
        }
        return database;
    }

    /** Opens or creates the database in a directory. The caller closes it. */
    public static H2Database openDatabase(Path directory) {
        return H2Database.open(
                directory,
                new Schema(
                        "management",
                        List.of(
                                Stream.concat(
                                                UpgradingStorage.SCHEMA.stream(),
                                                AuditStore.SCHEMA.stream())
                                        .toList(),
                                AuditStore.ACTION_INDEX,
                                ResultCodes.SCHEMA)),
                0);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>(damage.alarms());
        if (database != null) {
            alarms.addAll(database.alarms().alarms());
        }
        return alarms;
    }

    @Deactivate
    @Override
    public void close() {
        defaults.close();
        store.close();
        if (database != null) {
            database.close();
        }
    }
}
