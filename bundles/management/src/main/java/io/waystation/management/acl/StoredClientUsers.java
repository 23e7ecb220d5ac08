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
 * Client users, and whether there is access control, as they are written into what the consoles of
 * a cluster share. Stateless.
 */
final class StoredClientUsers {

    /**
     * Stands for the nodes themselves, which ask brokers, too; no other can have this access key.
     */
    static final String NODE = "(node)";

    private static final String USER = "client-user.";
    private static final String CONTROL = "access-control";
    private static final String ON = "on";

    /** A text that is too long for one value goes on in others: {@code client-user.shop#1}. */
    private static final char PART = '#';

    private static final int PARTS_MAX = 10;
    private static final int PART_CHARS = KeyValues.VALUE_CHARS_MAX;

    private static final String BETWEEN = " ";
    private static final String ADMINISTRATOR = "administrator";

    /** With what is not shown. */
    record Secret(ClientUser user, String secretKey) {

        private static Secret of(String accessKey, String text) {
            String[] parts = text.split(BETWEEN, -1);
            return new Secret(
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
                    BETWEEN,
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

    /** What concerns clients, of all that consoles share. */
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

    static Optional<Secret> find(Map<String, String> shared, String accessKey) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < PARTS_MAX; i++) {
            text.append(shared.getOrDefault(key(accessKey, i), ""));
        }
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(Secret.of(accessKey, text.toString()));
    }

    /** By access key, that of the nodes, too. */
    static Collection<Secret> all(Map<String, String> shared) {
        return shared.keySet().stream()
                .filter(key -> key.startsWith(USER) && key.indexOf(PART) < 0)
                .sorted()
                .flatMap(key -> find(shared, key.substring(USER.length())).stream())
                .toList();
    }

    /** Those whom people have made. */
    static List<ClientUser> shown(Map<String, String> shared) {
        return all(shared).stream()
                .map(Secret::user)
                .filter(user -> !user.accessKey().equals(NODE))
                .toList();
    }

    /** What is to be written for a user, in the place of whatever there was. */
    static Map<String, String> put(Secret secret) {
        return write(secret.user().accessKey(), secret.text());
    }

    static Map<String, String> remove(String accessKey) {
        return write(accessKey, "");
    }

    /**
     * @throws IllegalArgumentException when it is too long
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

    /** What brokers go by. */
    static AccessRules rules(Map<String, String> shared) {
        Map<String, ClientRights> users = new HashMap<>();
        all(shared).forEach(secret -> users.put(secret.user().accessKey(), secret.rights()));
        return users.isEmpty() && !isOn(shared)
                ? AccessRules.NONE
                : new AccessRules(isOn(shared), users);
    }
}
