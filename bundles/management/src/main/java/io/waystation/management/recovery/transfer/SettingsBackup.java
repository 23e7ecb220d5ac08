package io.waystation.management.recovery.transfer;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.conversion.DocumentParts;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.auth.RestoredAccess;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretFeature;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Writes users and settings into a backup, and imports them from a restored backup. Thread-safe;
 * calls block.
 */
public final class SettingsBackup {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsBackup.class);

    /**
     * The key that marks a backup's key-value entries as imported. {@link #DOCUMENT_IMPORTED} does
     * the same for its configuration document. The value of each marker is the id of the importing
     * cluster. The markers prevent a second import, because every restored node has the same backup
     * files.
     */
    private static final String VALUES_IMPORTED = "restored.values";

    private static final String DOCUMENT_IMPORTED = "restored.configuration";

    /** The prefix of a restored value that is imported although it belongs to no section. */
    public static final String INSTALLED = "install.";

    /** The prefix of a restored key whose remainder is a prefix of the key-values to delete. */
    public static final String REMOVED = "remove.";

    private static final String SECRETS_OMITTED =
            "Client users and stored passwords are missing from this backup, because this node"
                    + " lacks their key; see 'waystation secrets status'.";

    private final KeyValueCache store;
    private final Optional<Controller> controller;
    private final Optional<DocumentPart> document;
    private final Optional<GroupRestore> groups;
    private final Function<Optional<ControllerState>, ClusterState> clusterState;
    private final Path data;
    private final String passphraseFile;
    private final DamageAlarms damage = new DamageAlarms();
    private String lastProblem = "";
    private boolean hasSeenImport;

    /**
     * Creates the service.
     *
     * @param controller the cluster's controller; empty on a standalone node
     * @param clusterState collects the topology and certificates, given the controller's state
     * @param passphraseFile the passphrase file, relative to the node's home; may be empty
     */
    public SettingsBackup(
            KeyValueCache store,
            Optional<Controller> controller,
            Function<Optional<ControllerState>, ClusterState> clusterState,
            Path data,
            String passphraseFile) {
        this.clusterState = clusterState;
        this.store = store;
        this.controller = controller;
        this.document =
                controller.map(cluster -> new DocumentPart(cluster, SettingsBackup::isPortable));
        this.groups = controller.map(each -> new GroupRestore(each, store.features()));
        this.data = data;
        this.passphraseFile = passphraseFile;
    }

    /**
     * Returns whether a configuration entry can be restored into any cluster. Entries that depend
     * on node names cannot, because a restored cluster may have different nodes.
     */
    private static boolean isPortable(String key) {
        return !key.startsWith("node.")
                && !key.equals(Configuration.VOTERS)
                && !key.endsWith("." + Configuration.MEMBERS);
    }

    /**
     * Returns the passphrase for a node backup: the given one, or else this node's, or else the
     * cluster's.
     *
     * @param given empty for no encryption
     * @throws ManagementException INVALID if there is none, FAILED if its file cannot be read
     */
    public String passphrase(@Nullable String given) {
        if (given != null) {
            BackupPassphrase.checkLength(given);
            return given;
        }
        if (passphraseFile.isEmpty()) {
            store.refreshIfPossible();
            return BackupPassphrase.require(store);
        }
        Path file = data.resolveSibling(passphraseFile);
        try {
            return BackupSettings.readPassphrase(file);
        } catch (IOException e) {
            throw Rejection.FILE_UNREADABLE.exception(file, e).causedBy(e);
        }
    }

    /**
     * Adds the settings to a backup directory, unless it already contains them. If the controller
     * has no leader, they are taken from this node's local copies.
     *
     * @param passphrase empty for no encryption
     * @return a warning for the operator if the local copies were used, because they may be stale
     */
    public Optional<String> addTo(Path directory, String passphrase) {
        Path file = directory.resolve(BackupSettings.IN_BACKUP);
        if (Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Captured captured = capture(!passphrase.isEmpty());
            captured.settings().write(file, passphrase);
            return captured.warning();
        } catch (IOException | ManagementException | WaystationException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "The messages are backed up, but users and settings are not: " + e,
                    e);
        }
    }

    /**
     * The controller's state for a backup.
     *
     * @param warning is present if this node's local copies were used, because they may be stale
     */
    public record Captured(BackupSettings settings, Optional<String> warning) {}

    /**
     * Returns the shared key-values, the configuration, the topology and the certificates. If the
     * controller has no leader, they are taken from this node's local copies.
     *
     * @param isEncrypted whether a passphrase protects the backup; see {@link ServiceCredentials}
     * @throws ManagementException FAILED if this node's files cannot be read
     */
    public Captured capture(boolean isEncrypted) {
        Source source = source();
        KeyValues shared = store.current();
        Map<String, String> values =
                inBackupForm(isEncrypted ? shared.values() : ServiceCredentials.omitFrom(shared));
        List<SecretFeature> omitted = ServiceCredentials.omittedIn(values);
        if (!omitted.isEmpty()) {
            LOG.warn("The backup has no passphrase, so it omits the settings of {}", omitted);
        }
        values.keySet()
                .removeIf(key -> DocumentType.of(key).scope() == DocumentType.Scope.OPERATION);
        if (!isEncrypted) {
            values.putAll(BridgeSection.withoutCredentials(values));
        }
        values.replaceAll(Accounts::withoutLockout);
        defaultNamespaces(values, "separate");
        Path file = data.resolveSibling("etc/waystation.properties");
        try {
            return new Captured(
                    new BackupSettings(
                            values,
                            source.state().map(SettingsBackup::configuration).orElse(Map.of()),
                            new String(Files.readAllBytes(file), StandardCharsets.UTF_8),
                            clusterState.apply(source.state()).encode()),
                    values.containsKey(SecretEntries.OMITTED)
                            ? Optional.of(
                                    source.warning().map(text -> text + " ").orElse("")
                                            + SECRETS_OMITTED)
                            : source.warning());
        } catch (IOException e) {
            throw Rejection.FILE_UNREADABLE.exception(file, e).causedBy(e);
        }
    }

    /**
     * A backup names this setting from feature level 7. Without it, the gRPC clients of all
     * namespaces expect the same topics, and must find their messages there after a restore.
     */
    private void defaultNamespaces(Map<String, String> values, String value) {
        if (store.features().isEnabled(FeatureLevel.V7)) {
            values.putIfAbsent(Setting.GRPC_NAMESPACES.key(), value);
        }
    }

    /** Returns a copy of documents in the form that the backups of every release have. */
    public static Map<String, String> inBackupForm(Map<String, String> documents) {
        return DocumentParts.split(documents);
    }

    private record Source(Optional<ControllerState> state, Optional<String> warning) {}

    private Source source() {
        try {
            store.refresh();
            return new Source(
                    controller.flatMap(Controller::view).map(ControllerView::state),
                    Optional.empty());
        } catch (ManagementException noLeader) {
            Optional<ControllerState> local = controller.flatMap(Controller::localState);
            String warning =
                    "The controller had no leader. Users and settings are this node's copy and can"
                            + " lack recent changes.";
            String omitted =
                    " Group options, such as retention, and the members of groups are missing,"
                            + " because this node has no running voter.";
            return new Source(local, Optional.of(local.isPresent() ? warning : warning + omitted));
        }
    }

    private static Map<String, String> configuration(ControllerState state) {
        Map<String, String> values = new TreeMap<>(state.configuration().values());
        values.keySet().removeIf(key -> !isPortable(key));
        values.putAll(GroupRestore.members(state.topology()));
        return values;
    }

    /**
     * Imports the groups and settings from the files that a restore has written, if there are any.
     * Call it periodically.
     */
    public synchronized void importPending(Optional<ClusterId> cluster) {
        Path file = data.resolve(BackupSettings.PENDING);
        Path groupsFile = data.resolve(RestoredGroup.PENDING);
        try {
            List<RestoredGroup> created = read(groupsFile, RestoredGroup::read, cluster);
            if (created == null && Files.exists(groupsFile)) {
                return;
            }
            BackupSettings restored = read(file, path -> BackupSettings.read(path, ""), cluster);
            if (restored == null && Files.exists(file)) {
                return;
            }
            if (created != null && groups.isPresent()) {
                if (!groups.get().create(created)) {
                    return;
                }
                DurableFiles.delete(groupsFile);
            }
            if (restored == null) {
                return;
            }
            if (document.isEmpty()) {
                store.change(shared -> bridges(shared, restored));
                store.change(shared -> changes(shared, restored));
            } else if (cluster.isEmpty()
                    || !importOnce(restored, document.get(), cluster.get().toString())) {
                return;
            }
            DurableFiles.delete(file);
            store.refreshIfPossible();
            LOG.info("The users and settings of the backup are restored");
        } catch (IOException | ManagementException | WaystationException e) {
            if (!e.toString().equals(lastProblem)) {
                LOG.warn(
                        "Cannot import {} yet, and will retry; retention waits for it: {}",
                        file,
                        e.getMessage());
            }
            lastProblem = e.toString();
        }
    }

    /**
     * Applies the accounts of a restore to this node's cache, so that the replaced ones cannot sign
     * in while the cluster has no controller yet. Call it at startup.
     */
    public void applyPendingLocally(Optional<ClusterId> cluster) {
        Path file = data.resolve(BackupSettings.PENDING);
        String importer = store.current().values().get(VALUES_IMPORTED);
        try {
            if (Files.exists(file)
                    && cluster.filter(id -> controller.isPresent() && id.value().equals(importer))
                            .isEmpty()) {
                BackupSettings restored = BackupSettings.read(file, "");
                if (restored.values().containsKey(BackupSettings.KEEP_ACCOUNTS)
                        && !Accounts.existIn(store.current().values())) {
                    // The import would take the overlay for the accounts to keep.
                    return;
                }
                // The secrets wait for the import, because this node may not know yet that its
                // feature level allows encrypting them.
                store.overlay(shared -> withoutSecrets(changes(shared, restored)));
            }
        } catch (IOException | ManagementException | WaystationException e) {
            LOG.debug("Cannot apply {} yet; its import reports why", file, e);
        }
    }

    /** Returns the alarms about damaged files of a restore that has not been imported yet. */
    public NodeAlarmSource alarms() {
        return damage;
    }

    private interface Parser<T> {
        T parse(Path file) throws IOException;
    }

    /**
     * Reads a file of a restore. Returns null if it is absent or damaged. Every restored node has
     * the same files, so a damaged one is deleted once another node has completed the import.
     *
     * @throws IOException if the file cannot be read, which does not mean that it is damaged
     */
    private <T> @Nullable T read(Path file, Parser<T> parser, Optional<ClusterId> cluster)
            throws IOException {
        try {
            return Files.exists(file) ? parser.parse(file) : null;
        } catch (WaystationException e) {
            LOG.debug("A file of the restore is damaged", e);
        }
        store.refreshIfPossible();
        String importer = store.current().values().get(DOCUMENT_IMPORTED);
        if (cluster.isPresent() && cluster.get().toString().equals(importer)) {
            DurableFiles.delete(file);
            damage.raise(file, "was damaged. Another node has imported its copy: nothing is lost");
        } else {
            damage.raise(
                    file,
                    "is damaged, so the restore is incomplete. Unless another restored node"
                        + " completes it, run 'waystation backup restore DIR --replace --settings'"
                        + " again");
        }
        return null;
    }

    /**
     * Imports the restored settings, unless this cluster has already done so.
     *
     * @return true if an earlier call has seen the import complete, whichever node performed it.
     *     The delay gives this node's brokers time to receive the restored retention options
     */
    private boolean importOnce(BackupSettings restored, DocumentPart part, String cluster) {
        store.change(shared ->
                cluster.equals(shared.values().get(VALUES_IMPORTED))
                        ? Map.of()
                        : bridges(shared, restored));
        store.change(shared -> {
            Map<String, String> changes = changes(shared, restored);
            changes.put(VALUES_IMPORTED, cluster);
            return cluster.equals(shared.values().get(VALUES_IMPORTED)) ? Map.of() : changes;
        });
        if (!cluster.equals(store.current().values().get(DOCUMENT_IMPORTED))) {
            Map<String, String> merged = new TreeMap<>(part.read().orElse(Map.of()));
            merged.putAll(restored.configuration());
            part.replace(merged, "restore");
            store.change(shared -> Map.of(DOCUMENT_IMPORTED, cluster));
        }
        boolean wasSeen = hasSeenImport;
        hasSeenImport = true;
        return wasSeen;
    }

    private Map<String, String> changes(KeyValues shared, BackupSettings restored) {
        Map<String, String> changes = new TreeMap<>();
        Map<String, String> values = restored.values();
        if (!RestoredAccess.keepsCurrent(values, shared.values())) {
            values =
                    RestoredAccess.after(
                            ServiceCredentials.complete(values, shared.values()),
                            inBackupForm(shared.values()));
            if (!restored.values().containsKey(BackupSettings.KEEP_ACCOUNTS)) {
                defaultNamespaces(values, "shared");
            }
            for (SettingsSection section : SettingsSection.values()) {
                changes.putAll(section.changes(shared.values(), values));
            }
        }
        values.forEach((key, value) -> {
            if (key.startsWith(INSTALLED)) {
                changes.put(key.substring(INSTALLED.length()), value);
            } else if (key.startsWith(REMOVED)) {
                shared.values().keySet().stream()
                        .filter(each -> each.startsWith(key.substring(REMOVED.length())))
                        .forEach(each -> changes.put(each, ""));
            }
        });
        // Values that were read without the key say nothing about the secrets.
        return restored.values().containsKey(SecretEntries.OMITTED)
                ? withoutSecrets(changes)
                : changes;
    }

    /** The bridges take a change of their own, because the other documents can fill a command. */
    private static Map<String, String> bridges(KeyValues shared, BackupSettings restored) {
        return restored.values().containsKey(SecretEntries.OMITTED)
                ? Map.of()
                : BridgeSection.restore(restored.values(), shared.values());
    }

    private static Map<String, String> withoutSecrets(Map<String, String> changes) {
        changes.keySet().removeIf(SecretEntries::isSecret);
        return changes;
    }
}
