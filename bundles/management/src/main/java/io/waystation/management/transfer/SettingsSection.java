package io.waystation.management.transfer;

import io.waystation.controller.Configuration;
import io.waystation.management.auth.Accounts;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The parts of the shared key-values that are backed up and that follow a DR link. The names are
 * part of the link's protocol.
 */
enum SettingsSection {
    ACCOUNTS("account\\..*|token\\..*"),
    CLIENT_USERS("client-user\\..*|access-control"),
    CONSOLE("setting\\..*");

    private final String keys;

    SettingsSection(String keys) {
        this.keys = keys;
    }

    /** Returns this section's values. Failed sign-ins are counted per site and left out. */
    Map<String, String> select(Map<String, String> all) {
        Map<String, String> selected = new TreeMap<>();
        all.forEach(
                (key, value) -> {
                    if (key.matches(keys)) {
                        selected.put(key, Accounts.withoutLockout(key, value));
                    }
                });
        return selected;
    }

    /** Returns the changes that give this section the wanted values; an empty value deletes. */
    Map<String, String> changes(Map<String, String> current, Map<String, String> wanted) {
        Map<String, String> changes = new TreeMap<>();
        Configuration.difference(select(current), select(wanted))
                .forEach(
                        (key, change) ->
                                changes.put(key, Objects.requireNonNullElse(change.after(), "")));
        return changes;
    }
}
