package io.waystation.management.acl;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.audit.ClientAudit;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.state.Controller;
import io.waystation.management.state.PeriodicRefresh;
import io.waystation.management.state.SecretFile;
import io.waystation.management.state.ValueFile;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientAccess;
import io.waystation.spi.access.ClientChange;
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
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What clients may do, as this node has it: on every node, with a console or without. It goes by a
 * copy in a file, so that a broker knows it before anything else has started, and while no voter
 * leads. The controller has the original, on a node that is alone its console. Any thread.
 */
@Component(
        service = {ClientAccess.class, NodeAccess.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeAccess implements ClientAccess {

    private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);
    private static final String COPY = "client-access";

    /** The node's own keys, for commands of its user. */
    private static final String OWN_KEYS = "client-keys";

    private final Path data;
    private final boolean isAlone;
    private final ClientAudit audit;
    private final PeriodicRefresh renewal = new PeriodicRefresh("client-access", this::refresh);
    private volatile AccessRules rules;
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
        copied = read(data);
        rules = use(copied);
        if (isRestoring(data)) {
            write(copied);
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

    /** By which this node's own requests to brokers are signed; empty before there are users. */
    public Optional<Credentials> own() {
        return own;
    }

    /** On a node that is alone: goes by what its console has from now on. */
    public void follow(Supplier<KeyValues> console) {
        if (isAlone) {
            synchronized (this) {
                original = console;
            }
            renewal.tryNow();
        }
    }

    /**
     * Takes over what was changed.
     *
     * @throws ManagementException FAILED while no voter leads, and when it cannot be written
     */
    synchronized void refresh() {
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
        return StoredClientUsers.rules(values);
    }

    private void write(Map<String, String> values) {
        ValueFile.write(data.resolve(COPY), values);
        own.ifPresent(keys -> SecretFile.write(data.resolve(OWN_KEYS), keys.text()));
    }

    /** The rules of a restored backup apply until the cluster has imported them. */
    private static boolean isRestoring(Path data) {
        return Files.exists(data.resolve(BackupSettings.PENDING));
    }

    /** What cannot be read lets nobody in until the original has answered. */
    private static Map<String, String> read(Path data) {
        boolean isRestored = isRestoring(data);
        Path file = data.resolve(isRestored ? BackupSettings.PENDING : COPY);
        try {
            Map<String, String> values =
                    isRestored
                            ? StoredClientUsers.of(BackupSettings.read(file, "").values())
                            : ValueFile.read(file);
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

    @Deactivate
    public void close() {
        renewal.close();
        audit.close();
    }
}
