package io.waystation.management.recovery.transfer;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.store.BackupSettings;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.cluster.FeatureLevel;

import java.util.Optional;

/**
 * Chooses the passphrase of a backup for which none is given (docs/design/backup.md#encryption).
 * Stateless.
 */
public final class BackupPassphrase {
    private static final int CHARS_MIN = 12;

    private BackupPassphrase() {}

    /** Returns what stands in for the recovery passphrase, or an empty string. */
    public static String ofRecovery(KeyValues shared) {
        return shared.values().getOrDefault(DocumentType.BACKUP_PASSPHRASE.key(), "");
    }

    /** Returns the schedule's passphrase, which is empty if it does not encrypt. */
    public static Optional<String> ofSchedule(KeyValues shared) {
        return ServiceCredentials.scheduledTarget(shared)
                .map(target -> following(target.passphrase(), shared));
    }

    /** Replaces what stands in for an earlier recovery passphrase. */
    private static String following(String passphrase, KeyValues shared) {
        return BackupSettings.isDerived(passphrase) && !ofRecovery(shared).isEmpty()
                ? ofRecovery(shared)
                : passphrase;
    }

    /**
     * Returns the cluster's passphrase, or an empty string if backups may do without.
     *
     * @throws io.waystation.management.ManagementException INVALID if they may not
     */
    public static String require(KeyValueCache store) {
        KeyValues shared = store.current();
        String passphrase =
                ofSchedule(shared).filter(each -> !each.isEmpty()).orElse(ofRecovery(shared));
        if (passphrase.isEmpty() && isRequired(store)) {
            throw Reason.INVALID
                    .because(
                            "BACKUP_PASSPHRASE_MISSING",
                            "A backup holds the secrets of the cluster, so it needs a passphrase."
                                + " Set one for all backups with 'waystation secrets"
                                + " set-passphrase', give one with --passphrase-file, or accept the"
                                + " risk with --no-encryption")
                    .at("passphrase");
        }
        return passphrase;
    }

    /** An upgraded cluster keeps its backups until the finalization has asked. */
    private static boolean isRequired(KeyValueCache store) {
        String chosen = store.current().values().get(Setting.BACKUP_ENCRYPTION.key());
        return chosen == null
                ? store.features().isEnabled(FeatureLevel.V7)
                : chosen.equals("required");
    }

    /** Refuses a passphrase that is too short, unless it is empty and so asks for no encryption. */
    public static void checkLength(String passphrase) {
        if (!passphrase.isEmpty() && passphrase.strip().length() < CHARS_MIN) {
            throw Reason.INVALID
                    .because(
                            "BACKUP_PASSPHRASE_LENGTH",
                            "A passphrase must have at least {0} characters",
                            CHARS_MIN)
                    .at("passphrase");
        }
    }
}
