package io.waystation.management.transfer;

import io.waystation.controller.Configuration;
import io.waystation.controller.compat.DocumentParts;
import io.waystation.management.auth.Accounts;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The sections of the shared key-value store that are backed up and replicated over a DR link. The
 * names are part of the link's protocol.
 */
enum SettingsSection {
    ACCOUNTS("account\\..*|token\\..*"),
    CLIENT_USERS("client-user\\..*|access-control"),
    CLIENT_CERTIFICATES("client-certificates\\..*"),
    SIGN_IN("sign-in\\..*"),
    AUDIT_SYSLOG("audit-syslog\\..*"),
    CONSOLE("setting\\..*"),
    QUOTAS("quota\\..*");

    private final Pattern keys;

    SettingsSection(String keys) {
        this.keys = Pattern.compile(keys);
    }

    /**
     * Returns this section's values, in the form that every release reads. Failed sign-in counts
     * and lockouts are removed from accounts, because they are local to each site.
     */
    Map<String, String> select(Map<String, String> all) {
        Map<String, String> selected = new TreeMap<>();
        all.forEach(
                (key, value) -> {
                    if (keys.matcher(key).matches()) {
                        selected.put(key, Accounts.withoutLockout(key, value));
                    }
                });
        return DocumentParts.split(selected);
    }

    /**
     * Returns the changes that give this section the desired values. An empty value deletes a key.
     */
    Map<String, String> changes(Map<String, String> current, Map<String, String> desired) {
        Map<String, String> changes = new TreeMap<>();
        Configuration.difference(
                        DocumentParts.join(select(current)), DocumentParts.join(select(desired)))
                .forEach(
                        (key, change) ->
                                changes.put(key, Objects.requireNonNullElse(change.after(), "")));
        return changes;
    }
}
