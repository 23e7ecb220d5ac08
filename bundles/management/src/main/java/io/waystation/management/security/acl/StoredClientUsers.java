package io.waystation.management.security.acl;

import io.waystation.controller.DocumentType;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes client users and the access control switch as entries of the shared key-value store.
 * Stateless.
 *
 * <p>A user's text has these fields, separated by spaces: the secret key, {@code administrator} or
 * nothing, the topic permissions and the group permissions. The previous secret key and its expiry
 * may follow. From feature level 7, the topic permissions include those for JMS, after a mark that
 * no topic's rule can have. A site that still runs an earlier release keeps such a rule, and
 * matches no topic with it.
 */
final class StoredClientUsers {

    /** The access key with which the nodes themselves call brokers. No other user can have it. */
    static final String NODE = ClientAccess.NODE_USER;

    private static final String USER = DocumentType.CLIENT_USER.key();
    private static final String CONTROL = DocumentType.ACCESS_CONTROL.key();
    private static final String ON = "on";

    /** Any stored value but {@link #ON} means off. */
    private static final String OFF = "off";

    private static final String SEPARATOR = " ";
    private static final String ADMINISTRATOR = "administrator";
    private static final String QUEUE = "<queue>";
    private static final String JMS_TOPIC = "<topic>";

    /** Stands for a space in a secret key, which is otherwise ASCII. */
    private static final char SPACE = '\u2423';

    /**
     * The secret key that a rotation has replaced.
     *
     * @param expiresAtMs the epoch time from which it is invalid; 0 if it is valid until retired
     */
    record PreviousKey(String secretKey, long expiresAtMs) {
        boolean isValidAt(long nowMs) {
            return expiresAtMs == 0 || nowMs < expiresAtMs;
        }

        @Override
        public String toString() {
            return "PreviousKey[expiresAtMs=" + expiresAtMs + "]";
        }
    }

    /** A client user together with its secret keys. */
    record UserWithSecret(ClientUser user, String secretKey, @Nullable PreviousKey previous) {

        UserWithSecret(ClientUser user, String secretKey) {
            this(user, secretKey, null);
        }

        static UserWithSecret of(String accessKey, String text) {
            String[] parts = text.split(SEPARATOR, -1);
            return new UserWithSecret(
                    new ClientUser(
                            accessKey,
                            parts[1].equals(ADMINISTRATOR),
                            permissions(parts[2], ""),
                            permissions(parts[3], ""),
                            permissions(parts[2], QUEUE),
                            permissions(parts[2], JMS_TOPIC)),
                    parts[0].replace(SPACE, ' '),
                    parts.length > 4
                            ? new PreviousKey(
                                    parts[4].replace(SPACE, ' '), Long.parseLong(parts[5]))
                            : null);
        }

        /** Returns the previous key, unless it has expired. */
        @Nullable PreviousKey previousAt(long nowMs) {
            return previous != null && previous.isValidAt(nowMs) ? previous : null;
        }

        private static Map<String, String> permissions(String list, String mark) {
            return Arrays.stream(list.split(",", -1))
                    .filter(entry -> entry.startsWith(mark))
                    .map(entry -> entry.substring(mark.length()))
                    .filter(entry -> !entry.isEmpty() && !entry.startsWith("<"))
                    .collect(
                            Collectors.toMap(
                                    entry -> entry.substring(0, entry.lastIndexOf('=')),
                                    entry -> entry.substring(entry.lastIndexOf('=') + 1)));
        }

        String text() {
            Map<String, String> topics = new TreeMap<>(user.topics());
            user.queues().forEach((pattern, permission) -> topics.put(QUEUE + pattern, permission));
            user.jmsTopics()
                    .forEach((pattern, permission) -> topics.put(JMS_TOPIC + pattern, permission));
            String text =
                    String.join(
                            SEPARATOR,
                            secretKey.replace(' ', SPACE),
                            user.administrator() ? ADMINISTRATOR : "",
                            ClientUser.list(topics),
                            ClientUser.list(user.groups()));
            return previous == null
                    ? text
                    : String.join(
                            SEPARATOR,
                            text,
                            previous.secretKey.replace(' ', SPACE),
                            Long.toString(previous.expiresAtMs));
        }

        @Override
        public String toString() {
            return "UserWithSecret[" + user.accessKey() + "]";
        }

        ClientRights rights() {
            return new ClientRights(
                    user.accessKey(),
                    secretKey,
                    user.administrator(),
                    user.topicPermissions(),
                    user.groupPermissions());
        }
    }

    private StoredClientUsers() {}

    static boolean isOn(Map<String, String> shared) {
        return ON.equals(shared.get(CONTROL));
    }

    static Map<String, String> control(boolean isOn) {
        return Map.of(CONTROL, isOn ? ON : OFF);
    }

    /** Returns {@code on}, {@code off}, or an empty string if nobody has chosen. */
    static String choice(Map<String, String> shared) {
        return shared.getOrDefault(CONTROL, "");
    }

    static Optional<UserWithSecret> find(Map<String, String> shared, String accessKey) {
        String text = text(shared, accessKey);
        return text.isEmpty() ? Optional.empty() : Optional.of(UserWithSecret.of(accessKey, text));
    }

    /** Returns a user's encoded text, which is empty if there is no such user. */
    static String text(Map<String, String> shared, String accessKey) {
        return shared.getOrDefault(USER + accessKey, "");
    }

    /** Returns the access keys of all users, including the nodes' internal user. */
    static Stream<String> accessKeys(Map<String, String> shared) {
        return shared.keySet().stream()
                .filter(key -> key.startsWith(USER))
                .map(key -> key.substring(USER.length()));
    }

    /** Passes each user's access key and encoded text to an action, in one pass. */
    static void forEachText(Map<String, String> shared, BiConsumer<String, String> action) {
        shared.forEach((key, value) -> {
            if (key.startsWith(USER)) {
                action.accept(key.substring(USER.length()), value);
            }
        });
    }

    /** Returns whether there is no user, except for the nodes' internal one. */
    static boolean isEmpty(Map<String, String> shared) {
        return accessKeys(shared).allMatch(NODE::equals);
    }

    /** Returns the number of users, without the nodes' internal user. */
    static long count(Map<String, String> shared) {
        return accessKeys(shared).filter(accessKey -> !accessKey.equals(NODE)).count();
    }

    /** Returns all users, including the nodes' internal user, sorted by access key. */
    static Collection<UserWithSecret> all(Map<String, String> shared) {
        return accessKeys(shared).sorted().flatMap(key -> find(shared, key).stream()).toList();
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
     * Returns the key-value updates that store a user's encoded text.
     *
     * @throws IllegalArgumentException if the text is too long
     */
    private static Map<String, String> write(String accessKey, String text) {
        if (text.length() > DocumentType.CLIENT_USER.charsMax()) {
            throw new InvalidValueException(
                    Text.of(
                            "TOO_MANY_PERMISSIONS",
                            "Too many permissions for one user; use prefixes that end in '*'"));
        }
        return Map.of(USER + accessKey, text);
    }
}
