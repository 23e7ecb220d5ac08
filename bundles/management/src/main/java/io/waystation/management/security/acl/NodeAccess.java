package io.waystation.management.security.acl;

import io.waystation.controller.KeyValues;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientChange;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.RateLimit;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.file.Marker;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.core.audit.ClientAudit;
import io.waystation.management.core.auth.RestoredAccess;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.proxy.TrustedProxies;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.BrokerEntries;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretFeature;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;
import io.waystation.management.security.acl.StoredClientUsers.UserWithSecret;
import io.waystation.management.security.certificate.CertificateFiles;
import io.waystation.management.security.certificate.NodeCertificates;
import io.waystation.management.security.quota.StoredQuotas;
import io.waystation.management.security.secrets.NodeSecrets;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides the client access rules and rate limits on this node. Runs on every node, with or
 * without a console. The rules come from the node's image, so the broker has them before other
 * components start and while the controller has no leader. Thread-safe.
 *
 * <p>Losing files never turns access control off. An {@link AccessMarker} outside the data
 * directory records that it is on. If the marker exists but the client users are missing, the node
 * refuses all clients. So it does while a {@link SetupGuard} waits for the node's set-up, or a
 * {@link NetworkGuard} for the operator's choice.
 */
@Component(
        service = {ClientAccess.class, NodeAccess.class, NodeAlarmSource.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeAccess implements ClientAccess, NodeAlarmSource {

    private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);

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

    private static final Duration SETUP_POLL_INTERVAL = Duration.ofMillis(200);

    private final SetupGuard setup;
    private final NetworkGuard guard;
    private final BackgroundExecutor setupPoller =
            new BackgroundExecutor("setup-guard", 1, (name, e) -> LOG.error("{} failed", name, e));
    private final Path data;
    private final NodeKeysFile nodeKeys;
    private final CertificateFiles certificateFiles;
    private final NodeCertificates certificates =
            new NodeCertificates(InstantSource.system(), name -> rules().users().containsKey(name));
    private final KeyValueCache store;
    private final Runnable unfollow;
    private final ClientAudit audit;
    private final AccessTable table = new AccessTable(InstantSource.system());

    private volatile AccessRules rules = new AccessRules(true, Map.of());

    /** The rules of a closed node, which admit only the nodes' own requests. */
    private volatile AccessRules nodesOnly = rules;

    /** The key with which the node reaches the brokers until the cluster has stored any. */
    private volatile String provisionalKey = "";

    private volatile List<RateLimit> rateLimits = List.of();
    private volatile boolean acceptsSofaMqSignature;
    private volatile Optional<String> lockout = Optional.empty();
    private volatile Optional<Credentials> own = Optional.empty();

    // The following fields are guarded by this.

    private final SecretCipher.Reader secrets;

    /** The entries of a restored backup, which apply until it is imported; otherwise null. */
    private @Nullable KeyValues restored;

    /** The entries from which the rules were last selected. */
    private @Nullable KeyValues applied;

    /** The {@link BrokerEntries} in force. */
    private SecretView inForce = SecretView.EMPTY;

    private boolean areFilesDue;
    private String lastProblem = "";

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        /** The absolute path of the node's data directory. */
        String data_folder();

        String bind_address();

        boolean access_anonymous();
    }

    @Activate
    public NodeAccess(
            Settings settings,
            BundleContext context,
            @Reference NodeSecrets secrets,
            @Reference NodeMetadata metadata,
            @Reference NodeTransport transport) {
        this(
                Path.of(settings.data_folder()),
                metadata.store(),
                () -> NodeCalls.activateHandlers(context),
                secrets.cipher(),
                new NetworkGuard(
                        ClientAccess.isExposed(settings.bind_address()),
                        settings.access_anonymous(),
                        transport.features(),
                        transport::acceptedSecrets));
    }

    NodeAccess(
            Path data,
            KeyValueCache store,
            Runnable startManagement,
            SecretCipher cipher,
            NetworkGuard guard) {
        // In a cluster, start the management service when an audit entry has been spooled to a
        // file. Only that service replicates audit records to other nodes.
        audit =
                new ClientAudit(
                        data,
                        InstantSource.system(),
                        store.isStandalone() ? () -> {} : startManagement);
        this.store = store;
        this.guard = guard;
        setup = new SetupGuard(data.resolveSibling(""));
        this.data = data;
        certificateFiles = new CertificateFiles(data);
        nodeKeys = new NodeKeysFile(data);
        // With a reader of its own, another feature's damaged secret does not lock clients out.
        secrets = cipher.reader(this::reopen);
        restored = isRestoring(data) ? entries(readRestored()) : null;
        unfollow = store.follow(this::update);
        if (setup.isClosed()) {
            setupPoller.repeat(SETUP_POLL_INTERVAL, SETUP_POLL_INTERVAL, this::pollSetup);
        }
    }

    /** The set-up is another process, which reports through files. */
    private void pollSetup() {
        update();
        if (!setup.isClosed()) {
            setupPoller.shutdown();
        }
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
        return setup.isClosed() || guard.isClosed() ? nodesOnly : rules;
    }

    NetworkGuard guard() {
        return guard;
    }

    @Override
    public NodeCertificates certificates() {
        return certificates;
    }

    @Override
    public List<String> otherSecretKeys(String accessKey) {
        // A command that has created the first client user still signs with the provisional key.
        return guard.isClosed() && accessKey.equals(NODE_USER)
                ? List.of(provisionalKey)
                : table.otherSecretKeys(accessKey);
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
    public boolean isTrustedProxy(InetAddress peer) {
        return TrustedProxies.parse(Setting.TRUSTED_PROXIES.in(store.image().documents()))
                .contains(peer);
    }

    @Override
    public boolean acceptsSofaMqSignature() {
        return acceptsSofaMqSignature;
    }

    @Override
    public Optional<String> lockout() {
        return setup.reason()
                .or(() -> guard.isClosed() ? Optional.of(NetworkGuard.REFUSAL) : lockout);
    }

    /** Returns whether the node refuses clients until a set-up has turned access control on. */
    public boolean awaitsAccessControl() {
        return setup.awaitsAccessControl();
    }

    /** Returns why the set-up that the node waits for has failed; otherwise an empty string. */
    public String setupFailure() {
        return setup.failure();
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return Stream.of(
                        setup.alarm(own.isPresent() || rules.isOn()).stream(),
                        lockout
                                .filter(_ -> !setup.isClosed())
                                .map(why -> new ReplicaAlarm("CLIENT_USERS_MISSING", "", 0, why))
                                .stream(),
                        certificates.alarms().stream())
                .flatMap(alarms -> alarms)
                .toList();
    }

    /**
     * Returns the credentials that sign this node's requests to brokers, or empty if it needs none.
     */
    public Optional<Credentials> own() {
        return setup.isClosed() || guard.needsKey()
                ? own.or(() -> Optional.of(new Credentials(NODE_USER, provisionalKey)))
                : own;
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
     * Stores the rules with which this node has started after a loss of its image. Call it before
     * the first change, such as a new administrator, which would otherwise turn access control off.
     */
    public void storeStartupRules() {
        SecretView view = store.view();
        boolean lacksNodeUser =
                rules.isOn()
                        && own.isEmpty()
                        && !view.isLocked()
                        && !SecretFeature.discardedIn(view.stored())
                                .contains(SecretFeature.CLIENT_USERS);
        boolean areUnstored =
                view.stored().revision() == 0
                        && !BrokerEntries.select(view.stored().values()).isEmpty();
        if (isRestoring(data) || !(lacksNodeUser || areUnstored)) {
            return;
        }
        if (store.isStandalone()) {
            LOG.error(
                    "The stored accounts, API tokens and console settings are missing. Restore them"
                        + " with 'waystation backup restore --settings', or create an administrator"
                        + " with 'waystation setup'. Access control is unchanged");
        }
        store.restoreLocally(
                lacksNodeUser
                        ? ClientUserChanges.withNode(view.plain().values(), Map.of())
                        : Map.of());
    }

    private synchronized void update() {
        if (restored != null && !isRestoring(data)) {
            restored = null;
        }
        KeyValues shared = restored == null ? store.image().documents() : restored;
        String derivedKey = guard.provisionalKey();
        if (!derivedKey.equals(provisionalKey)) {
            provisionalKey = derivedKey;
            applied = null;
        }
        if (!shared.equals(applied)) {
            KeyValues selected = entries(BrokerEntries.select(shared.values()));
            if (applied == null || !selected.equals(inForce.stored())) {
                publish(selected);
            }
        }
        applied = shared;
        setup.update(shared.values());
        // A lockout that is only assumed must end when the image is put back.
        if (areFilesDue && (lockout.isEmpty() || shared.revision() > 0)) {
            writeFiles();
        }
    }

    private static KeyValues entries(Map<String, String> values) {
        return new KeyValues(0, values, List.of());
    }

    private synchronized void reopen() {
        applied = null;
        update();
    }

    private void publish(KeyValues selected) {
        // Close before the rules change, and open only after that.
        boolean isChosen = !StoredClientUsers.choice(selected.values()).isEmpty();
        if (!isChosen) {
            guard.setStored(false);
        }
        inForce = secrets.open(selected);
        try {
            rules = use(inForce);
        } catch (RuntimeException e) {
            // The message could quote a secret key.
            LOG.error("The stored client users are malformed: {}", e.getClass().getName());
            rules = use(secrets.open(entries(StoredClientUsers.control(true))));
        }
        ClientRights node =
                rules.users()
                        .getOrDefault(
                                NODE_USER,
                                new UserWithSecret(
                                                new ClientUser(NODE_USER, true, Map.of(), Map.of()),
                                                provisionalKey)
                                        .rights());
        nodesOnly = new AccessRules(true, Map.of(NODE_USER, node));
        certificates.apply(inForce.plain().values());
        guard.setStored(isChosen);
        areFilesDue = true;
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
        if (areMissing && lockout.isEmpty() && !setup.isClosed()) {
            LOG.error("{}", reason);
        }
        lockout = areMissing ? Optional.of(reason) : Optional.empty();
        return table.update(values);
    }

    /** Updates the markers, and the credentials of local commands. */
    private void writeFiles() {
        Map<String, String> values = inForce.stored().values();
        Marker.ACCESS_CONTROL.update(data, StoredClientUsers.isOn(values), LOG::warn);
        certificateFiles.write(inForce.plain().values());
        try {
            own.ifPresent(keys -> nodeKeys.write(keys, values));
            nodeKeys.writeProvisional(own().filter(_ -> own.isEmpty()));
            areFilesDue = false;
            lastProblem = "";
        } catch (ManagementException e) {
            if (!e.toString().equals(lastProblem)) {
                LOG.warn("{}; will retry", e.getMessage());
            }
            lastProblem = e.toString();
        }
    }

    /**
     * Returns whether a restored backup is still waiting to be imported into the cluster. Until the
     * import, the access rules from the backup apply.
     */
    private static boolean isRestoring(Path data) {
        return Files.exists(data.resolve(BackupSettings.PENDING));
    }

    /**
     * Reads a restored backup's entries. If they are unreadable, returns rules that refuse all
     * clients.
     */
    private Map<String, String> readRestored() {
        Path file = data.resolve(BackupSettings.PENDING);
        try {
            return RestoredAccess.after(
                    BackupSettings.read(file, "").values(), store.image().documents().values());
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Failed to read {}; clients are rejected until it is refreshed: {}",
                    file,
                    e.toString());
            return StoredClientUsers.control(true);
        }
    }

    @Deactivate
    public void close() {
        unfollow.run();
        setupPoller.close();
        secrets.close();
        audit.close();
    }
}
