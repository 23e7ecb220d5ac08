package io.waystation.management.security.secrets;

import io.waystation.controller.DocumentType;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.internal.store.BackupSettings;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretFeature;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reports the encryption of stored secrets, and recovers their key, on behalf of one operator.
 * Thread-safe; calls block for up to a few seconds.
 */
public final class Secrets {
    public static final Action SEE_SECRETS = Action.of("SEE_SECRETS", Role.VIEWER);

    // The node's operating-system user can read and replace the key file anyway.
    public static final Action SET_RECOVERY_PASSPHRASE =
            Action.of("SET_RECOVERY_PASSPHRASE", Role.ADMINISTRATOR).allowedForLocalUser();
    public static final Action UNLOCK_SECRETS =
            Action.of("UNLOCK_SECRETS", Role.ADMINISTRATOR).allowedForLocalUser();
    public static final Action DISCARD_SECRETS =
            Action.of("DISCARD_SECRETS", Role.ADMINISTRATOR)
                    .previewedBy(Role.OPERATOR)
                    .allowedForLocalUser();
    public static final Action DISMISS_DISCARDED_SECRETS =
            Action.of("DISMISS_DISCARDED_SECRETS", Role.ADMINISTRATOR).allowedForLocalUser();

    public static final int PASSPHRASE_CHARS_MIN = 16;
    private static final int PASSPHRASE_CHARS_MAX = 500;

    private final ActionContext context;
    private final NodeSecrets node;
    private final KeyValueCache store;

    /**
     * What giving up the unreadable secrets would delete.
     *
     * @param entries the number of entries
     * @param silentNodes the nodes that did not respond, and may still have the key
     * @param obstacles the failed preconditions
     */
    public record DiscardPlan(long entries, List<String> silentNodes, List<Text> obstacles) {}

    public Secrets(ActionContext context, NodeSecrets node, KeyValueCache store) {
        this.context = context;
        this.node = node;
        this.store = store;
    }

    @Endpoint(
            route = "GET /secrets",
            action = "SEE_SECRETS",
            summary =
                    "Returns whether stored secrets are encrypted, and which nodes have their key")
    public SecretsStatus status() {
        return context.read(SEE_SECRETS, this::readStatus);
    }

    private SecretsStatus readStatus() {
        SecretView view = store.view();
        return new SecretsStatus(
                node.features().clusterId().isPresent(),
                view.keyId(),
                SecretCipher.countPlaintext(view.stored()),
                view.unreadable().stream().filter(SecretEntries::isSecret).count(),
                RecoveryEntry.in(view).map(RecoveryEntry::setMs).orElse(0L),
                SecretFeature.discardedIn(view.stored()),
                node.exchange().states(view.keyId()));
    }

    @Endpoint(
            route = "PUT /secrets/passphrase",
            action = "SET_RECOVERY_PASSPHRASE",
            summary =
                    "Sets or replaces the passphrase that encrypts backups and recovers the key of"
                            + " stored secrets")
    public SecretsStatus setPassphrase(String passphrase) {
        return context.apply(
                SET_RECOVERY_PASSPHRASE,
                new Change("recovery passphrase", "", ""),
                () -> {
                    checkLength(passphrase, PASSPHRASE_CHARS_MIN);
                    if (node.features().isJoining()) {
                        throw new ManagementException(
                                Reason.FAILED,
                                node.features().obstacle(FeatureLevel.V7, "A recovery passphrase"));
                    }
                    String forBackups = BackupSettings.derive(passphrase);
                    store.changeStored(view -> recoveryEntries(view, passphrase, forBackups));
                    return readStatus();
                });
    }

    private Map<String, String> recoveryEntries(
            SecretView view, String passphrase, String forBackups) {
        SecretsKey key = node.cipher().keyOf(view, node.isClustered());
        Map<String, String> entries = new TreeMap<>();
        entries.put(SecretEntries.KEY_ID, key.id());
        entries.put(
                SecretEntries.RECOVERY,
                RecoveryEntry.of(key, passphrase, System.currentTimeMillis()).encode());
        if (node.features().isEnabled(FeatureLevel.V7)) {
            String name = DocumentType.BACKUP_PASSPHRASE.key();
            entries.put(name, key.encrypt(name, forBackups));
        }
        return entries;
    }

    /** Throws INVALID unless a passphrase has an allowed length. */
    public static void checkLength(String passphrase, int charsMin) {
        if (passphrase.length() > PASSPHRASE_CHARS_MAX
                || RecoveryEntry.normalize(passphrase).length() < charsMin) {
            throw Rejection.PASSPHRASE_LENGTH.exception(PASSPHRASE_CHARS_MIN, PASSPHRASE_CHARS_MAX);
        }
    }

    /** Recovers the key, even without a controller leader. If it is there, only verifies it. */
    @Endpoint(
            route = "POST /secrets/unlock",
            action = "UNLOCK_SECRETS",
            summary =
                    "Verifies the recovery passphrase, and gives the key to the nodes that lack it")
    public SecretsStatus unlock(String passphrase) {
        return context.apply(
                UNLOCK_SECRETS,
                new Change("recovery passphrase", "", ""),
                () -> {
                    checkLength(passphrase, 1);
                    store.refreshIfPossible();
                    SecretView view = store.view();
                    SecretsKey key =
                            RecoveryEntry.in(view)
                                    .orElseThrow(Rejection.NO_PASSPHRASE::exception)
                                    .open(passphrase)
                                    .orElseThrow(Rejection.WRONG_PASSPHRASE::exception);
                    node.exchange().adopt(key, PreviousKeys.in(view, key));
                    return readStatus();
                });
    }

    @Endpoint(
            route = "GET /secrets/discard",
            action = "DISCARD_SECRETS",
            summary = "Previews the deletion of the secrets whose key is lost")
    public DiscardPlan previewDiscard() {
        return context.preview(DISCARD_SECRETS, this::plan);
    }

    private DiscardPlan plan() {
        store.refreshIfPossible();
        node.exchange().fetchMissing();
        SecretsStatus status = readStatus();
        List<Text> obstacles = new ArrayList<>();
        if (!store.view().isLocked()) {
            obstacles.add(Rejection.SECRETS_READABLE.text());
        }
        return new DiscardPlan(
                status.unreadableEntries(),
                status.nodes().stream()
                        .filter(each -> each.state() == SecretsStatus.State.UNKNOWN)
                        .map(SecretsStatus.Node::node)
                        .toList(),
                obstacles);
    }

    /**
     * Deletes what cannot be decrypted, so that the cluster can store secrets again. This node
     * keeps a copy, and {@link DiscardedSecretsAlarm} names the affected features.
     *
     * @param ignoreNodes the nodes that do not respond and are known not to have the key
     */
    @Endpoint(
            route = "POST /secrets/discard",
            action = "DISCARD_SECRETS",
            summary = "Deletes the secrets whose key is lost. Messages and accounts are kept")
    public SecretsStatus discard(@Default("") List<String> ignoreNodes) {
        return context.apply(
                DISCARD_SECRETS,
                new Change("unreadable secrets", "key " + store.view().keyId(), ""),
                () -> {
                    DiscardPlan plan = plan();
                    ManagementException.requireNone(plan.obstacles());
                    for (String silent : plan.silentNodes()) {
                        if (!ignoreNodes.contains(silent)) {
                            throw Rejection.NODE_MAY_HAVE_KEY.exception(silent);
                        }
                    }
                    store.changeStored(view -> {
                        node.keepCopy(view);
                        return removal(view);
                    });
                    return readStatus();
                });
    }

    /** Ends the alarm about discarded secrets, for features that are no longer needed. */
    @Endpoint(
            route = "POST /secrets/dismiss",
            action = "DISMISS_DISCARDED_SECRETS",
            summary = "Ends the alarm about the features that stay off after a discard")
    public SecretsStatus dismiss() {
        String before = DiscardedSecretsAlarm.describe(SecretFeature.discardedIn(store.current()));
        return context.apply(
                DISMISS_DISCARDED_SECRETS,
                new Change("discarded secrets", before, ""),
                () -> {
                    store.change(now ->
                            SecretFeature.discardedIn(now).stream()
                                    .collect(Collectors.toMap(SecretFeature::marker, _ -> "")));
                    return readStatus();
                });
    }

    private static Map<String, String> removal(SecretView view) {
        Map<String, String> changes = new TreeMap<>();
        if (!view.isLocked()) {
            return changes;
        }
        // The versions of the DR link's sections go too, so that the other site's values replace
        // the deletion.
        Set<String> lostEntries = view.unreadableDocuments();
        view.stored().values().keySet().stream()
                .filter(SecretEntries::isSecret)
                .filter(name -> lostEntries.contains(name) || name.startsWith("dr-version."))
                .forEach(name -> changes.put(name, ""));
        // Otherwise every notification would try to log in without a password.
        if (changes.containsKey(Setting.MAIL_PASSWORD.key())) {
            changes.put(Setting.MAIL_SERVER.key(), "");
        }
        for (String name : List.copyOf(changes.keySet())) {
            SecretFeature.owning(name).ifPresent(lost -> changes.put(lost.marker(), "true"));
        }
        if (view.unreadable().contains(SecretEntries.KEY_ID)) {
            changes.put(SecretEntries.KEY_ID, "");
            changes.put(SecretEntries.RECOVERY, "");
            changes.put(SecretEntries.PREVIOUS_KEYS, "");
        }
        return changes;
    }
}
