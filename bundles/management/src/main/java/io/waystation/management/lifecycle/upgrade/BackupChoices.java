package io.waystation.management.lifecycle.upgrade;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.management.recovery.transfer.BackupPassphrase;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The choice for a cluster that takes backups, but has no passphrase for them. */
record BackupChoices(KeyValueCache documents) implements ChoiceSource {
    private static final Setting SETTING = Setting.BACKUP_ENCRYPTION;

    @Override
    public List<UpgradeChoice> open() {
        KeyValues shared = documents.current();
        Optional<String> scheduled = BackupPassphrase.ofSchedule(shared);
        if (scheduled.filter(String::isEmpty).isPresent() && !isSet(SETTING.name(), "optional")) {
            // No answer could supply the passphrase that the schedule lacks.
            Text question =
                    Text.of(
                            "CHOICE_BACKUP_SCHEDULE",
                            "The scheduled backups are not encrypted, and reveal the secrets of the"
                                + " cluster. With optional, they continue. To encrypt them, give"
                                + " the schedule a passphrase first; there is then nothing to"
                                + " choose.");
            return List.of(new UpgradeChoice(SETTING.name(), List.of("optional"), question));
        }
        if (scheduled.isPresent()
                || shared.values().containsKey(SETTING.key())
                || shared.withPrefix(DocumentType.LAST_BACKUP.key()).isEmpty()) {
            return List.of();
        }
        Text question =
                Text.of(
                        "CHOICE_BACKUP_ENCRYPTION",
                        "A node backup without a passphrase reveals the secrets of the cluster."
                            + " With required, it is refused, also if it is scheduled, so set the"
                            + " recovery passphrase after the finalization. With optional, it is"
                            + " still taken.");
        return List.of(
                new UpgradeChoice(SETTING.name(), List.of("required", "optional"), question));
    }

    @Override
    public boolean isSet(String key, String value) {
        return key.equals(SETTING.name())
                && value.equals(documents.current().values().get(SETTING.key()));
    }

    @Override
    public void store(String key, String value) {
        documents.change(_ -> Map.of(SETTING.key(), value));
    }
}
