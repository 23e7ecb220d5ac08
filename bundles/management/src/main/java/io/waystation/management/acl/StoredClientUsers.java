package io.waystation.management.acl;

import io.waystation.controller.KeyValues;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientRights;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Encodes client users and the access control switch as entries of the shared key-value store.
 * Stateless.
 */
final class StoredClientUsers {

    /** The access key with which the nodes themselves call brokers. No other user can have it. */
    static final String NODE = "(node)";

    private static final String USER = "client-user.";
    private static final String CONTROL = "access-control";
    private static final String ON = "on";

    /**
     * The separator before the part number in a key such as {@code client-user.shop#1}. A user
     * entry that is too long for one value is split into numbered parts.
     */
    private static final char PART = '#';

    private static final int PARTS_MAX = 10;
    private static final int PART_CHARS = KeyValues.VALUE_CHARS_MAX;

    private static final String SEPARATOR = " ";
    private static final String ADMINISTRATOR = "administrator";

    /** A client user together with its secret key. */
    record UserWithSecret(ClientUser user, String secretKey) {

        private static UserWithSecret of(String accessKey, String text) {
            String[] parts = text.split(SEPARATOR, -1);
            return new UserWithSecret(
                    new ClientUser(
                            accessKey,
                            parts[1].equals(ADMINISTRATOR),
                            permissions(parts[2]),
                            permissions(parts[3])),
                    parts[0]);
        }

        private static Map<String, String> permissions(String list) {
            return Arrays.stream(list.split(",", -1))
                    .filter(entry -> !entry.isEmpty())
                    .collect(
                            Collectors.toMap(
                                    entry -> entry.substring(0, entry.lastIndexOf('=')),
                                    entry -> entry.substring(entry.lastIndexOf('=') + 1)));
        }

        private String text() {
            return String.join(
                    SEPARATOR,
                    secretKey,
                    user.administrator() ? ADMINISTRATOR : "",
                    ClientUser.list(user.topics()),
                    ClientUser.list(user.groups()));
        }

        private ClientRights rights() {
            return new ClientRights(
                    user.accessKey(),
                    secretKey,
                    user.administrator(),
                    ClientUser.permissions(user.topics()),
                    ClientUser.permissions(user.groups()));
        }
    }

    private StoredClientUsers() {}

    /** Returns the entries of the shared store that concern client access. */
    static Map<String, String> of(Map<String, String> shared) {
        return shared.entrySet().stream()
                .filter(value -> value.getKey().startsWith(USER) || value.getKey().equals(CONTROL))
                .collect(
                        Collectors.toMap(
                                Map.Entry::getKey,
                                Map.Entry::getValue,
                                (one, other) -> one,
                                TreeMap::new));
    }

    static boolean isOn(Map<String, String> shared) {
        return ON.equals(shared.get(CONTROL));
    }

    static Map<String, String> control(boolean isOn) {
        return Map.of(CONTROL, isOn ? ON : "");
    }

    static Optional<UserWithSecret> find(Map<String, String> shared, String accessKey) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < PARTS_MAX; i++) {
            text.append(shared.getOrDefault(key(accessKey, i), ""));
        }
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(UserWithSecret.of(accessKey, text.toString()));
    }

    /** Returns all users, including the nodes' internal user, sorted by access key. */
    static Collection<UserWithSecret> all(Map<String, String> shared) {
        return shared.keySet().stream()
                .filter(key -> key.startsWith(USER) && key.indexOf(PART) < 0)
                .sorted()
                .flatMap(key -> find(shared, key.substring(USER.length())).stream())
                .toList();
    }

    /** Returns all users except the nodes' internal user. */
    static List<ClientUser> visibleUsers(Map<String, String> shared) {
        return all(shared).stream()
                .map(UserWithSecret::user)
                .filter(user -> !user.accessKey().equals(NODE))
                .toList();
    }

    /** Returns the updates that store a user and replace any previous version. */
    static Map<String, String> put(UserWithSecret secret) {
        return write(secret.user().accessKey(), secret.text());
    }

    static Map<String, String> remove(String accessKey) {
        return write(accessKey, "");
    }

    /**
     * Returns the key-value updates that store a user's encoded text. A long text is split across
     * several entries.
     *
     * @throws IllegalArgumentException if the text needs more than the maximum number of entries
     */
    private static Map<String, String> write(String accessKey, String text) {
        if (text.length() > PARTS_MAX * PART_CHARS) {
            throw new IllegalArgumentException(
                    "Too many permissions for one user; use prefixes that end in '*'");
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < PARTS_MAX; i++) {
            int from = Math.min(i * PART_CHARS, text.length());
            int to = Math.min(from + PART_CHARS, text.length());
            values.put(key(accessKey, i), text.substring(from, to));
        }
        return values;
    }

    private static String key(String accessKey, int part) {
        return USER + accessKey + (part == 0 ? "" : PART + Integer.toString(part));
    }

    /** Returns the access rules that brokers enforce. */
    static AccessRules rules(Map<String, String> shared) {
        Map<String, ClientRights> users = new HashMap<>();
        all(shared).forEach(secret -> users.put(secret.user().accessKey(), secret.rights()));
        return users.isEmpty() && !isOn(shared)
                ? AccessRules.NONE
                : new AccessRules(isOn(shared), users);
    }
}
