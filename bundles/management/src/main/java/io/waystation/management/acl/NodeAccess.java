package io.waystation.management.acl;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.audit.ClientAudit;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.state.Controller;
import io.waystation.management.state.KeyValueCache;
import io.waystation.management.state.PeriodicRefresh;
import io.waystation.management.state.SecretFile;
import io.waystation.management.state.ValueFile;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientAccess;
import io.waystation.spi.access.ClientChange;
import io.waystation.spi.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.store.BackupSettings;
import io.waystation.wire.Credentials;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What clients may do, as this node has it: on every node, with a console or without. It goes by a
 * copy in a file, so that a broker knows it before anything else has started, and while no voter
 * leads. The controller has the original, on a node that is alone its console. Any thread.
 *
 * <p>Lost files never turn access control off. An {@link AccessMarker} outside the data directory
 * records that it is on; without its users the node then refuses all clients.
 */
@Component(
        service = {ClientAccess.class, NodeAccess.class, NodeAlarmSource.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeAccess implements ClientAccess, NodeAlarmSource {

    private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);
    private static final String COPY = "client-access";

    /** The node's own keys, for commands of its user. */
    private static final String OWN_KEYS = "client-keys";

    private static final String USERS_MISSING =
            "Access control is on, but this node's client users are missing or damaged, so it"
                + " refuses all clients. A cluster node fetches them from the controller. Otherwise"
                + " restore them with 'waystation backup restore --settings', create them with"
                + " 'waystation client-user create', or run 'waystation client-user access-control"
                + " off'";

    private static final String RESTORED_USERS_DAMAGED =
            "The client users of the restored backup are damaged, so this node refuses all clients."
                    + " Unless another restored node imports them, run 'waystation backup restore"
                    + " DIR --replace --settings' again";

    private final Path data;
    private final AccessMarker marker;
    private final Runnable startManagement;
    private final boolean isAlone;
    private final ClientAudit audit;
    private final PeriodicRefresh renewal = new PeriodicRefresh("client-access", this::renew);
    private volatile AccessRules rules;
    private volatile Optional<String> lockout = Optional.empty();
    private volatile Optional<Credentials> own = Optional.empty();

    // Guarded by this:
    private Map<String, String> copied;

    private Supplier<KeyValues> original;

    /** Of the node; DS turns {@code _} into {@code .}. */
    public @interface Settings {
        /** Absolute path of the node's data. */
        String data_folder();

        String[] cluster_nodes();
    }

    @Activate
    public NodeAccess(Settings settings, BundleContext context) {
        this(
                Path.of(settings.data_folder()),
                settings.cluster_nodes().length == 0,
                new Controller(context).keyValues()::read,
                () -> NodeCalls.activateHandlers(context));
        renewal.start();
    }

    /**
     * @param data folder of this node
     * @param controller what it has, where the node is not alone
     */
    NodeAccess(Path data, boolean isAlone, Supplier<KeyValues> controller) {
        this(data, isAlone, controller, () -> {});
    }

    private NodeAccess(
            Path data, boolean isAlone, Supplier<KeyValues> controller, Runnable startManagement) {
        // Other nodes get this one's audit records only while its management service runs.
        audit = new ClientAudit(data, InstantSource.system(), isAlone ? () -> {} : startManagement);
        this.data = data;
        this.isAlone = isAlone;
        this.startManagement = startManagement;
        marker = new AccessMarker(data.resolveSibling(ClientAccess.MARKER));
        copied = read();
        rules = use(copied);
        if (isRestoring(data)) {
            write(copied);
        } else if (rules.isOn() && lockout.isEmpty()) {
            marker.set();
        }
        original = isAlone ? () -> KeyValues.EMPTY : controller;
    }

    @Override
    public void audit(ClientChange change) {
        audit.add(change);
    }

    /** Returns the queue of the brokers' audit entries. */
    public ClientAudit clientAudit() {
        return audit;
    }

    @Override
    public AccessRules rules() {
        return rules;
    }

    @Override
    public Optional<String> lockout() {
        return lockout;
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return lockout().map(why -> new ReplicaAlarm("CLIENT_USERS_MISSING", "", 0, why)).stream()
                .toList();
    }

    /** By which this node's own requests to brokers are signed; empty before there are users. */
    public Optional<Credentials> own() {
        return own;
    }

    /**
     * Returns the client users to the console's store if it has lost them. A standalone node
     * follows that store from now on.
     */
    public void follow(KeyValueCache console) {
        synchronized (this) {
            if (!isRestoring(data)
                    && !copied.isEmpty()
                    && StoredClientUsers.of(console.now().values()).isEmpty()
                    && (isAlone || console.now().revision() == 0)) {
                restoreTo(console);
            }
            if (isAlone) {
                original = console::now;
            }
        }
        if (isAlone) {
            renewal.tryNow();
        }
    }

    private void restoreTo(KeyValueCache console) {
        if (isAlone) {
            LOG.error(
                    "The stored accounts, API tokens and console settings are missing. Restore them"
                        + " with 'waystation backup restore --settings', or create an administrator"
                        + " with 'waystation setup'. Access control is unchanged");
        }
        console.restoreLocally(ClientUserChanges.withNode(copied, copied));
    }

    private void renew() {
        if (isAlone && lockout.isPresent()) {
            // It has the original, and starts only on demand.
            startManagement.run();
        }
        refresh();
    }

    /**
     * Takes over what was changed.
     *
     * @throws ManagementException FAILED while no voter leads, and when it cannot be written
     */
    public synchronized void refresh() {
        if (isRestoring(data)) {
            return;
        }
        KeyValues shared = original.get();
        Map<String, String> now = StoredClientUsers.of(shared.values());
        // Before the first change a node that was alone is about to hand over what it had.
        if (shared.revision() > 0 && !now.equals(copied)) {
            rules = use(now);
            write(now);
            copied = now;
        }
    }

    private AccessRules use(Map<String, String> values) {
        own =
                StoredClientUsers.find(values, StoredClientUsers.NODE)
                        .map(node -> new Credentials(StoredClientUsers.NODE, node.secretKey()));
        // No command can remove the last user while access control is on.
        boolean areMissing =
                StoredClientUsers.isOn(values) && StoredClientUsers.shown(values).isEmpty();
        String reason = isRestoring(data) ? RESTORED_USERS_DAMAGED : USERS_MISSING;
        if (areMissing && lockout.isEmpty()) {
            LOG.error("{}", reason);
        }
        lockout = areMissing ? Optional.of(reason) : Optional.empty();
        return StoredClientUsers.rules(values);
    }

    private void write(Map<String, String> values) {
        if (StoredClientUsers.isOn(values)) {
            marker.set();
        } else {
            marker.clear();
        }
        ValueFile.write(data.resolve(COPY), values);
        own.ifPresent(keys -> SecretFile.write(data.resolve(OWN_KEYS), keys.text()));
    }

    /** The rules of a restored backup apply until the cluster has imported them. */
    private static boolean isRestoring(Path data) {
        return Files.exists(data.resolve(BackupSettings.PENDING));
    }

    /** What cannot be read lets nobody in until the original has answered. */
    private Map<String, String> read() {
        boolean isRestored = isRestoring(data);
        Path file = data.resolve(isRestored ? BackupSettings.PENDING : COPY);
        try {
            Map<String, String> values =
                    isRestored
                            ? StoredClientUsers.of(BackupSettings.read(file, "").values())
                            : readCopy(file);
            AccessRules unused = StoredClientUsers.rules(values);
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
        Map<String, String> values = StoredClientUsers.of(ValueFile.read(file));
        boolean hadUsers =
                marker.isSet() || (Files.notExists(file) && Files.exists(data.resolve(OWN_KEYS)));
        if (values.isEmpty() && hadUsers) {
            throw new IOException("the file is missing or empty");
        }
        if (!StoredClientUsers.isOn(values)) {
            // The previous release may have turned access control off.
            marker.clear();
        }
        return values;
    }

    @Deactivate
    public void close() {
        renewal.close();
        audit.close();
    }
}
