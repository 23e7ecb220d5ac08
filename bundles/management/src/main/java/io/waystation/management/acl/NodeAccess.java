package io.waystation.management.acl;

import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.management.ManagementException;
import io.waystation.management.alert.Setting;
import io.waystation.management.audit.ClientAudit;
import io.waystation.management.certificate.CertificateFiles;
import io.waystation.management.certificate.NodeCertificates;
import io.waystation.management.quota.StoredQuotas;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.secrets.NodeSecrets;
import io.waystation.management.state.Controller;
import io.waystation.management.state.KeyValueCache;
import io.waystation.management.state.LocalCopy;
import io.waystation.management.state.PeriodicRefresh;
import io.waystation.management.state.SecretCipher;
import io.waystation.management.state.SecretFeature;
import io.waystation.management.state.SecretView;
import io.waystation.management.state.ValueFile;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientAccess;
import io.waystation.spi.access.ClientChange;
import io.waystation.spi.access.RateLimit;
import io.waystation.spi.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.certificate.ClientCertificates;
import io.waystation.spi.store.BackupSettings;
import io.waystation.wire.Credentials;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides the client access rules and rate limits on this node. Runs on every node, with or
 * without a console. The rules are cached in a file, so that the broker has them before other
 * components start and while the controller has no leader. The authoritative copy is in the
 * controller, or in the console's store on a standalone node. Thread-safe.
 *
 * <p>Losing files never turns access control off. An {@link AccessMarker} outside the data
 * directory records that it is on. If the marker exists but the client users are missing, the node
 * refuses all clients.
 */
@Component(
        service = {ClientAccess.class, NodeAccess.class, NodeAlarmSource.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeAccess implements ClientAccess, NodeAlarmSource {

    private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);
    private static final String CACHE_FILE = "client-access";

    private static final String USERS_MISSING =
            "Access control is on, but this node's client users are missing or damaged, so it"
                + " refuses all clients. A cluster node fetches them from the controller. Otherwise"
                + " restore them with 'waystation backup restore --settings', create them with"
                + " 'waystation client-user create', or run 'waystation client-user access-control"
                + " off'";

    private static final String USERS_LOCKED =
            "Access control is on, but this node lacks the key that decrypts its client users, so"
                    + " it refuses all clients. See 'waystation secrets status'";

    private static final String RESTORED_USERS_DAMAGED =
            "The client users of the restored backup are damaged, so this node refuses all clients."
                    + " Unless another restored node imports them, run 'waystation backup restore"
                    + " DIR --replace --settings' again";

    private final Path data;
    private final AccessMarker marker;
    private final NodeKeysFile nodeKeys;
    private final CertificateFiles certificateFiles;
    private final NodeCertificates certificates =
            new NodeCertificates(InstantSource.system(), name -> rules().users().containsKey(name));
    private final Runnable startManagement;
    private final boolean isStandalone;
    private final ClientAudit audit;
    private final AccessTable table = new AccessTable(InstantSource.system());

    /** The subscription to the controller's state; empty on a standalone node. */
    private final Optional<Subscription> subscription;

    /**
     * Periodically reloads the rules from the console's key-value store. Runs only on a standalone
     * node.
     */
    private final PeriodicRefresh standaloneRefresh =
            new PeriodicRefresh("client-access", this::refreshStandalone);

    /**
     * Whether the import of a restored backup was still pending at the previous controller
     * snapshot.
     */
    private volatile boolean wasRestoring;

    private volatile AccessRules rules = AccessRules.NONE;
    private volatile List<RateLimit> rateLimits = List.of();
    private volatile boolean acceptsSofaMqSignature;
    private volatile Optional<String> lockout = Optional.empty();
    private volatile Optional<Credentials> own = Optional.empty();

    // The following fields are guarded by this.
    private final LocalCopy copy;
    private final SecretCipher.Reader secrets;

    /** The store from which the copy was last updated. */
    private KeyValues applied = KeyValues.EMPTY;

    /** The decrypted entries of the copy. */
    private Map<String, String> plain = Map.of();

    private Supplier<KeyValues> standaloneStore = () -> KeyValues.EMPTY;

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        /** The absolute path of the node's data directory. */
        String data_folder();

        String[] cluster_nodes();
    }

    @Activate
    public NodeAccess(Settings settings, BundleContext context, @Reference NodeSecrets secrets) {
        this(
                Path.of(settings.data_folder()),
                settings.cluster_nodes().length == 0,
                listener -> new Controller(context).subscribe("the client users", listener),
                () -> NodeCalls.activateHandlers(context),
                secrets.cipher());
        if (isStandalone) {
            standaloneRefresh.start();
        }
    }

    /**
     * Creates an instance without starting the periodic refresh.
     *
     * @param data the node's data directory
     * @param controller subscribes a listener to the controller's state; unused on a standalone
     *     node
     */
    NodeAccess(
            Path data, boolean isStandalone, Function<MetadataListener, Subscription> controller) {
        this(data, isStandalone, controller, () -> {}, SecretCipher.disabled());
    }

    private NodeAccess(
            Path data,
            boolean isStandalone,
            Function<MetadataListener, Subscription> controller,
            Runnable startManagement,
            SecretCipher cipher) {
        // In a cluster, start the management service when an audit entry has been spooled to a
        // file. Only that service replicates audit records to other nodes.
        audit =
                new ClientAudit(
                        data, InstantSource.system(), isStandalone ? () -> {} : startManagement);
        this.data = data;
        this.isStandalone = isStandalone;
        this.startManagement = startManagement;
        marker = new AccessMarker(data.resolveSibling(ClientAccess.MARKER));
        certificateFiles = new CertificateFiles(data);
        nodeKeys = new NodeKeysFile(data);
        Map<String, String> cached;
        // The key can arrive on another thread as soon as the copy has been opened.
        synchronized (this) {
            secrets = cipher.reader(this::reopen);
            cached = isRestoring(data) ? read() : certificateFiles.reconcile(read());
            copy = new LocalCopy(cached, this::publish, this::write);
            publish(cached);
        }
        wasRestoring = isRestoring(data);
        if (wasRestoring) {
            write(cached);
        } else if (rules.isOn() && lockout.isEmpty()) {
            marker.set();
        }
        restoreNodeKeys();
        subscription =
                isStandalone ? Optional.empty() : Optional.of(controller.apply(this::onSnapshot));
    }

    @Override
    public void audit(ClientChange change) {
        audit.add(change);
    }

    /** Returns the queue through which the brokers' audit entries reach the audit log. */
    public ClientAudit clientAudit() {
        return audit;
    }

    @Override
    public AccessRules rules() {
        return rules;
    }

    @Override
    public ClientCertificates certificates() {
        return certificates;
    }

    @Override
    public List<String> otherSecretKeys(String accessKey) {
        return table.otherSecretKeys(accessKey);
    }

    @Override
    public void recordKeyUse(String accessKey, String secretKey, InetSocketAddress client) {
        table.recordUse(accessKey, secretKey, client);
    }

    AccessTable table() {
        return table;
    }

    @Override
    public List<RateLimit> rateLimits() {
        return rateLimits;
    }

    @Override
    public boolean acceptsSofaMqSignature() {
        return acceptsSofaMqSignature;
    }

    @Override
    public Optional<String> lockout() {
        return lockout;
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return Stream.concat(
                        lockout()
                                .map(
                                        reason ->
                                                new ReplicaAlarm(
                                                        "CLIENT_USERS_MISSING", "", 0, reason))
                                .stream(),
                        certificates.alarms().stream())
                .toList();
    }

    /**
     * Returns the credentials that sign this node's requests to brokers, or empty if no client user
     * has been created yet.
     */
    public Optional<Credentials> own() {
        return own;
    }

    /** Extends changes of the shared key-values to create the nodes' own user, if it is missing. */
    public static Map<String, String> withNodeUser(
            Map<String, String> shared, Map<String, String> changes) {
        return ClientUserChanges.withNode(shared, changes);
    }

    /** Returns whether shared key-values turn access control on. */
    public static boolean isOn(Map<String, String> shared) {
        return StoredClientUsers.isOn(shared);
    }

    /**
     * Connects this component to the console's key-value store. If the store has lost the client
     * users, they are restored from this node's cached copy. From then on, a standalone node reads
     * its rules from that store. Any change that is made through it, also by a restore or by the
     * other site, is in force on this node before the call returns.
     */
    public void follow(KeyValueCache console) {
        synchronized (this) {
            // The copy still has discarded users if the node stopped right after the discard.
            if (!isRestoring(data)
                    && !SecretFeature.discardedIn(console.current())
                            .contains(SecretFeature.CLIENT_USERS)
                    && !StoredClientUsers.of(copy.values()).isEmpty()
                    && StoredClientUsers.of(console.view().stored().values()).isEmpty()
                    && (isStandalone || console.current().revision() == 0)) {
                restoreTo(console);
            }
            if (!isRestoring(data)) {
                certificates.restoreTo(console, copy.values());
            }
            if (isStandalone) {
                standaloneStore = () -> console.view().stored();
            }
        }
        console.onChange(
                keys -> {
                    if (keys.stream().anyMatch(BrokerEntries::includes)) {
                        refresh();
                    }
                });
        if (isStandalone) {
            standaloneRefresh.tryNow();
        }
    }

    private void restoreTo(KeyValueCache console) {
        if (isStandalone) {
            LOG.error(
                    "The stored accounts, API tokens and console settings are missing. Restore them"
                        + " with 'waystation backup restore --settings', or create an administrator"
                        + " with 'waystation setup'. Access control is unchanged");
        }
        SecretView view = open(copy.values());
        console.restoreLocally(
                view.isLocked()
                        ? copy.values()
                        : ClientUserChanges.withNode(view.plain().values(), copy.values()));
    }

    private void refreshStandalone() {
        if (lockout.isPresent() || certificates.areMissing()) {
            // The client users are missing, so all clients are rejected. Start the management
            // service, which otherwise starts only on demand, to recover them from its
            // authoritative copy.
            startManagement.run();
        }
        refresh();
    }

    /**
     * Reloads the access rules from the authoritative copy, and writes them to the cache file if
     * they have changed.
     *
     * @throws ManagementException FAILED if the controller has no leader or the cache file cannot
     *     be written
     */
    public void refresh() {
        if (isRestoring(data)) {
            return;
        }
        if (subscription.isEmpty()) {
            synchronized (this) {
                apply(standaloneStore.get());
            }
            return;
        }
        if (wasRestoring) {
            // Refresh twice, because onSnapshot() ignores the first snapshot after a restore.
            subscription.get().refresh();
        }
        subscription.get().refresh();
    }

    private void onSnapshot(MetadataSnapshot snapshot) {
        // Ignore snapshots during the import of a restored backup. Also ignore the first one
        // afterwards, because it may have been fetched before the import completed.
        boolean isRestoring = isRestoring(data);
        if (!isRestoring && !wasRestoring) {
            apply(snapshot.keyValues());
        }
        wasRestoring = isRestoring;
    }

    private synchronized void apply(KeyValues shared) {
        // Keep the cached rules while the shared store is still empty (revision 0). This happens
        // until a formerly standalone node has imported its users into the new cluster.
        boolean isNew = shared.revision() > 0 && !shared.equals(applied);
        applied = KeyValues.EMPTY;
        copy.update(isNew ? BrokerEntries.select(shared.values()) : copy.values());
        applied = shared;
    }

    private SecretView open(Map<String, String> stored) {
        return secrets.open(new KeyValues(0, stored, List.of()));
    }

    private synchronized void reopen() {
        publish(copy.values());
        restoreNodeKeys();
    }

    /** Writes the credentials of local commands again, because they may be lost with the key. */
    private synchronized void restoreNodeKeys() {
        try {
            if (NodeKeysFile.isOutsideData(copy.values())) {
                own.ifPresent(keys -> nodeKeys.write(keys, copy.values()));
                certificateFiles.write(plain);
            }
        } catch (ManagementException e) {
            LOG.warn("{}", e.getMessage());
        }
    }

    private void publish(Map<String, String> stored) {
        SecretView view = open(stored);
        rules = use(view);
        plain = view.plain().values();
        certificates.apply(plain);
    }

    private AccessRules use(SecretView view) {
        Map<String, String> values = view.plain().values();
        rateLimits = StoredQuotas.rateLimits(values);
        acceptsSofaMqSignature = "on".equals(values.get(Setting.SOFAMQ_SIGNATURE.key()));
        own =
                StoredClientUsers.find(values, StoredClientUsers.NODE)
                        .map(node -> new Credentials(StoredClientUsers.NODE, node.secretKey()));
        // No command can remove the last user while access control is on, so having no users means
        // that they were lost.
        boolean areMissing = StoredClientUsers.isOn(values) && StoredClientUsers.isEmpty(values);
        String missing = isRestoring(data) ? RESTORED_USERS_DAMAGED : USERS_MISSING;
        String reason = view.isLocked() ? USERS_LOCKED : missing;
        if (areMissing && lockout.isEmpty()) {
            LOG.error("{}", reason);
        }
        lockout = areMissing ? Optional.of(reason) : Optional.empty();
        return table.update(values);
    }

    private void write(Map<String, String> values) {
        if (StoredClientUsers.isOn(values)) {
            marker.set();
        } else {
            marker.clear();
        }
        certificateFiles.write(plain);
        ValueFile.write(data.resolve(CACHE_FILE), values);
        own.ifPresent(keys -> nodeKeys.write(keys, values));
    }

    /**
     * Returns whether a restored backup is still waiting to be imported into the cluster. Until the
     * import, the access rules from the backup apply.
     */
    private static boolean isRestoring(Path data) {
        return Files.exists(data.resolve(BackupSettings.PENDING));
    }

    /**
     * Reads the cached rules. If they are unreadable, returns rules that reject all clients until
     * the next successful refresh.
     */
    private Map<String, String> read() {
        boolean isRestored = isRestoring(data);
        Path file = data.resolve(isRestored ? BackupSettings.PENDING : CACHE_FILE);
        try {
            Map<String, String> values =
                    isRestored
                            ? BrokerEntries.select(BackupSettings.read(file, "").values())
                            : readCopy(file);
            AccessRules unused = StoredClientUsers.rules(open(values).plain().values());
            return values;
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Failed to read {}; clients are rejected until it is refreshed: {}",
                    file,
                    e.toString());
            return StoredClientUsers.control(true);
        }
    }

    private Map<String, String> readCopy(Path file) throws IOException {
        Map<String, String> values = BrokerEntries.select(ValueFile.read(file));
        boolean hadUsers = marker.isSet() || (Files.notExists(file) && nodeKeys.existsInData());
        if (StoredClientUsers.of(values).isEmpty() && hadUsers) {
            throw new IOException("the file is missing or empty");
        }
        if (!StoredClientUsers.isOn(values)) {
            // Remove a stale marker. After a downgrade, the previous release may have turned access
            // control off without deleting the marker file.
            marker.clear();
        }
        return values;
    }

    @Deactivate
    public void close() {
        subscription.ifPresent(Subscription::close);
        standaloneRefresh.close();
        secrets.close();
        audit.close();
    }
}
