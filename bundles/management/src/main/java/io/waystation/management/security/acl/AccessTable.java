package io.waystation.management.security.acl;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.management.security.acl.StoredClientUsers.PreviousKey;
import io.waystation.management.security.acl.StoredClientUsers.UserWithSecret;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * This node's decoded client users, and the use of their previous secret keys. An update decodes
 * only the users that have changed. Thread-safe, if only one thread at a time calls {@link
 * #update}.
 */
final class AccessTable {
    private final InstantSource clock;
    private volatile Map<String, Entry> entries = Map.of();

    /**
     * One user.
     *
     * @param text its stored form
     * @param aliases the other spellings of its current key
     */
    private record Entry(
            String text, ClientRights rights, List<String> aliases, @Nullable Rotation rotation) {}

    /**
     * A previous key.
     *
     * @param accepted its spellings, and the aliases of the current key
     */
    private record Rotation(PreviousKey key, List<String> accepted, KeyUseLog log) {}

    AccessTable(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Replaces the users, and returns the rules to enforce. Publish those afterwards, so that a
     * thread that sees a new secret key also sees the previous one.
     */
    AccessRules update(Map<String, String> shared) {
        Map<String, Entry> next = HashMap.newHashMap(shared.size());
        Map<String, ClientRights> users = HashMap.newHashMap(shared.size());
        StoredClientUsers.forEachText(
                shared,
                (accessKey, text) -> {
                    Entry entry = entry(accessKey, text);
                    next.put(entry.rights.accessKey(), entry);
                    users.put(entry.rights.accessKey(), entry.rights);
                });
        entries = next;
        boolean isOn = StoredClientUsers.isOn(shared);
        return users.isEmpty() && !isOn ? AccessRules.NONE : new AccessRules(isOn, users);
    }

    private Entry entry(String accessKey, String text) {
        Entry old = entries.get(accessKey);
        if (old != null && old.text.equals(text)) {
            return old;
        }
        UserWithSecret user = UserWithSecret.of(accessKey, text);
        List<String> aliases = aliases(user.secretKey());
        PreviousKey previous = user.previous();
        if (previous == null) {
            return new Entry(text, user.rights(), aliases, null);
        }
        List<String> accepted =
                Stream.of(List.of(previous.secretKey()), aliases(previous.secretKey()), aliases)
                        .flatMap(List::stream)
                        .toList();
        Rotation before = old == null ? null : old.rotation;
        KeyUseLog log =
                before != null && before.key.secretKey().equals(previous.secretKey())
                        ? before.log
                        : new KeyUseLog(clock.millis());
        return new Entry(text, user.rights(), aliases, new Rotation(previous, accepted, log));
    }

    /**
     * Earlier releases stored the quotes or escapes of a keys file as part of the key. Clients now
     * read that file as YAML, so both spellings are valid.
     */
    private static List<String> aliases(String secretKey) {
        return List.copyOf(Credentials.otherSpellings(secretKey));
    }

    List<String> otherSecretKeys(String accessKey) {
        Entry entry = entries.get(accessKey);
        if (entry == null) {
            return List.of();
        }
        Rotation rotation = entry.rotation;
        return rotation != null && rotation.key.isValidAt(clock.millis())
                ? rotation.accepted
                : entry.aliases;
    }

    void recordUse(String accessKey, String secretKey, InetSocketAddress client) {
        Entry entry = entries.get(accessKey);
        if (entry != null && entry.rotation != null && !entry.aliases.contains(secretKey)) {
            entry.rotation.log.add(client.getAddress(), clock.millis());
        }
    }

    /**
     * Returns what this node has observed of the previous keys.
     *
     * @param accessKey the user to report with all its clients; empty for all users, each with its
     *     latest client only
     */
    Map<String, KeyUseLog.Report> uses(String accessKey) {
        Map<String, KeyUseLog.Report> reports = new HashMap<>();
        entries.forEach((name, entry) -> {
            if (entry.rotation != null && (accessKey.isEmpty() || accessKey.equals(name))) {
                int clientsMax = accessKey.isEmpty() ? 1 : KeyUseLog.CLIENTS_MAX;
                reports.put(name, entry.rotation.log.report(clientsMax));
            }
        });
        return reports;
    }
}
