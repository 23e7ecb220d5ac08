package io.waystation.management.security.secrets;

import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.CipherSource;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.ValueFile;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Provides the encryption of stored secrets on every node, with or without a console. It keeps the
 * cluster's key in this node's key file, and encrypts the secrets that are stored in plaintext.
 * Thread-safe.
 */
@Component(
        service = {NodeSecrets.class, CipherSource.class, NodeAlarmSource.class},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeSecrets implements CipherSource, NodeAlarmSource {
    /** The kind of the alarm of a node that cannot decrypt the stored secrets. */
    public static final String LOCKED_ALARM = "SECRETS_LOCKED";

    private static final Logger LOG = LoggerFactory.getLogger(NodeSecrets.class);

    private static final String DAMAGED =
            "A stored secret was altered and cannot be decrypted, so this node uses none of them."
                    + " Remove it with 'waystation secrets discard'";

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        String data_folder();

        String[] cluster_nodes();
    }

    private final Path data;

    private final ClusterFeatures features;
    private final KeyRing ring;
    private final KeyExchange exchange;
    private final SecretCipher cipher;
    private final SecretCipher.Reader reader;
    private final KeyValueCache.Source controller;
    private final Optional<Subscription> subscription;

    private volatile KeyValues latest = KeyValues.EMPTY;

    /** The last version of the store that had nothing to migrate. */
    private volatile KeyValues migrated = KeyValues.EMPTY;

    @Activate
    public NodeSecrets(
            Settings settings,
            BundleContext context,
            @Reference NodeTransport transport,
            @Reference NodeCalls calls) {

        data = Path.of(settings.data_folder());
        features = transport.features();
        ring = new KeyRing(data);
        exchange = new KeyExchange(ring, transport, calls);
        cipher = exchange.cipher();
        reader = cipher.reader(this::reopen);
        exchange.serve(this::state);
        KeyUse.serve(calls, data, ring);
        transport.secret().ifPresent(secret -> SecretRollout.serve(calls, secret));
        controller = new Controller(context).keyValues("the key of the stored secrets");
        subscription =
                settings.cluster_nodes().length == 0
                        ? Optional.empty()
                        : Optional.of(controller.subscribe(this::onSnapshot));
    }

    @Override
    public SecretCipher cipher() {
        return cipher;
    }

    KeyExchange exchange() {
        return exchange;
    }

    ClusterFeatures features() {
        return features;
    }

    boolean isClustered() {
        return subscription.isPresent();
    }

    /**
     * Keeps the encrypted entries of a version in a file of its own, before secrets are deleted.
     *
     * @throws ManagementException FAILED if it cannot be written
     */
    void keepCopy(SecretView version) {
        ValueFile.write(
                data.resolve("management/discarded-secrets-" + version.stored().revision()),
                version.encrypted());
    }

    private void reopen() {
        SecretView _ = reader.open(latest);
    }

    private void onSnapshot(MetadataSnapshot snapshot) {
        exchange.setVoters(snapshot.state().voters().nodes());
        latest = snapshot.keyValues();
        SecretView view = reader.open(snapshot.keyValues());
        Map<String, String> due = maintain(view);
        if (!due.isEmpty()) {
            boolean _ =
                    controller.change(view.stored().revision(), cipher.encrypt(view, due, true));
        }
    }

    /** Does the periodic work of a standalone node, whose only store is the given one. */
    public void maintainStandalone(KeyValueCache store) {
        if (isClustered()) {
            return;
        }
        try {
            // This also repeats a failed write of the image.
            store.refresh();
            if (!maintain(store.view()).isEmpty()) {
                store.change(_ -> cipher.unprotected(store.view()));
            }
        } catch (ManagementException e) {
            LOG.debug("Failed to encrypt the stored secrets; will retry: {}", e.getMessage());
        }
    }

    /** Keeps the cluster's key in the key file, and returns the next secrets to encrypt. */
    private Map<String, String> maintain(SecretView view) {
        ring.find(view.keyId()).ifPresent(ring::select);
        if (view.isLocked() || features.clusterId().isEmpty() || view.stored().equals(migrated)) {
            return Map.of();
        }
        Map<String, String> due = cipher.unprotected(view);
        if (due.isEmpty()) {
            migrated = view.stored();
        }
        return due;
    }

    private SecretsStatus.Node state(String node, String keyId) {
        ring.reload();
        SecretsStatus.State state;
        if (cipher.isLocked() || (!keyId.isEmpty() && ring.find(keyId).isEmpty())) {
            state = SecretsStatus.State.LOCKED;
        } else if (!ring.problem().isEmpty()) {
            state = SecretsStatus.State.NOT_STORED;
        } else {
            state = keyId.isEmpty() ? SecretsStatus.State.NOT_NEEDED : SecretsStatus.State.HAS_KEY;
        }
        return new SecretsStatus.Node(node, state, ring.problem());
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        if (cipher.isLocked() && cipher.missingKeys().isEmpty()) {
            alarms.add(new ReplicaAlarm(LOCKED_ALARM, "", 0, DAMAGED));
        } else if (cipher.isLocked() && exchange.hasSearchedInVain()) {
            alarms.add(new ReplicaAlarm(LOCKED_ALARM, "", 0, SecretCipher.LOCKED.toString()));
        }
        String problem = ring.problem().toString();
        if (!problem.isEmpty()) {
            alarms.add(new ReplicaAlarm("SECRETS_KEY_FILE", "", 0, problem));
        }
        return alarms;
    }

    @Deactivate
    public void close() {
        subscription.ifPresent(Subscription::close);
        exchange.close();
    }
}
