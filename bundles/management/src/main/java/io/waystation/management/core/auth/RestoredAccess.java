package io.waystation.management.core.auth;

import io.waystation.controller.DocumentType;
import io.waystation.internal.store.BackupSettings;
import io.waystation.management.core.state.Setting;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps a restore from admitting anyone whom the cluster refuses now
 * (docs/design/backup.md#restore). Stateless.
 */
public final class RestoredAccess {
    /** A security setting's strictest value, and the prefix of the documents that stay with it. */
    private record Strict(String key, String value, String prefix) {
        Strict(String key, String value) {
            this(key, value, key);
        }

        boolean holdsIn(Map<String, String> values) {
            return value.equals(values.get(key));
        }
    }

    private static final Strict ACCESS_CONTROL =
            new Strict(DocumentType.ACCESS_CONTROL.key(), "on");

    private static final List<Strict> SETTINGS =
            List.of(
                    ACCESS_CONTROL,
                    new Strict(
                            DocumentType.CERTIFICATE_MODE.key(),
                            "required",
                            "client-certificates."),
                    new Strict(Setting.BACKUP_ENCRYPTION.key(), "required"),
                    new Strict(Setting.JMS_LINK_ROLE.key(), "administrator"),
                    new Strict(Setting.LOCAL_PASSWORD_RESET.key(), "off"),
                    new Strict(Setting.PROTOCOLS.key(), "none"),
                    new Strict(Setting.SOFAMQ_SIGNATURE.key(), "off"));

    /** The answers of an upgrade, which a backup from before it lacks. */
    private static final List<String> CHOICES =
            List.of(
                    DocumentType.ACCESS_CONTROL.key(),
                    Setting.BACKUP_ENCRYPTION.key(),
                    Setting.GRPC_NAMESPACES.key());

    private RestoredAccess() {}

    /** Returns whether the current documents stay. A node that has lost them needs the backup's. */
    public static boolean keepsCurrent(Map<String, String> restored, Map<String, String> current) {
        return restored.containsKey(BackupSettings.KEEP_ACCOUNTS) && Accounts.existIn(current);
    }

    /** Returns the accounts and settings that apply after a restore. Idempotent. */
    public static Map<String, String> after(
            Map<String, String> restored, Map<String, String> current) {
        if (keepsCurrent(restored, current)) {
            return current;
        }
        Map<String, String> values = new TreeMap<>(restored);
        lowered(restored, current).forEach(setting -> keep(setting.prefix(), current, values));
        CHOICES.stream()
                .filter(current::containsKey)
                .forEach(key -> values.putIfAbsent(key, current.get(key)));
        String users = DocumentType.CLIENT_USER.key();
        // Access control without a client user would refuse every application.
        if (ACCESS_CONTROL.holdsIn(current)
                && restored.keySet().stream().noneMatch(key -> key.startsWith(users))) {
            keep(users, current, values);
        }
        return values;
    }

    /** Describes the current settings that stay because the restored ones are weaker. */
    public static List<String> stricter(Map<String, String> restored, Map<String, String> current) {
        return lowered(restored, current).stream()
                .map(setting -> setting.key().replace("setting.", "") + "=" + setting.value())
                .toList();
    }

    private static List<Strict> lowered(Map<String, String> restored, Map<String, String> current) {
        return SETTINGS.stream()
                .filter(setting -> setting.holdsIn(current) && !setting.holdsIn(restored))
                .toList();
    }

    private static void keep(
            String prefix, Map<String, String> current, Map<String, String> values) {
        values.keySet().removeIf(key -> key.startsWith(prefix));
        current.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> values.put(key, current.get(key)));
    }
}
