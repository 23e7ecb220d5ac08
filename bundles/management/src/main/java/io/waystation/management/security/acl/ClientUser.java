package io.waystation.management.security.acl;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.access.ClientKeys;
import io.waystation.spi.access.Permission;
import io.waystation.spi.access.Permissions;
import io.waystation.spi.text.Text;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user of the messaging clients, without its secret key.
 *
 * @param administrator whether the user has full access, including through RocketMQ's admin tools
 * @param topics the permission, one of {@link #PERMISSIONS}, by topic name; {@code prefix*} matches
 *     all topics with that prefix and {@code *} matches all remaining topics
 * @param groups the permission by consumer group name, with the same wildcards
 */
public record ClientUser(
        String accessKey,
        boolean administrator,
        Map<String, String> topics,
        Map<String, String> groups) {

    /** The names of all permissions. */
    public static final List<String> PERMISSIONS =
            Stream.of(Permission.values()).map(Permission::toString).toList();

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}%|_./:@$-]{0,255}\\*?");

    public ClientUser {
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
        groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    }

    /**
     * Validates the access key and the permissions.
     *
     * @throws ManagementException INVALID if the access key, a name or a permission is invalid
     */
    void check() {
        checkKey(() -> ClientKeys.checkAccessKey(accessKey));
        Stream.of(topics, groups).forEach(ClientUser::check);
    }

    static void checkKey(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
    }

    private static void check(Map<String, String> permissions) {
        permissions.forEach((name, permission) -> {
            if (name.isEmpty() || !NAME.matcher(name).matches()) {
                throw Reason.INVALID.because(
                        "PERMISSION_PATTERN",
                        "'{0}' is neither a valid name nor a prefix followed by '*'",
                        name);
            }
            if (!PERMISSIONS.contains(permission)) {
                throw Reason.INVALID.because(
                        "PERMISSION_UNKNOWN",
                        "'{0}' must be one of {1}",
                        permission,
                        String.join(", ", PERMISSIONS));
            }
        });
    }

    /**
     * Converts a map of permission names to the {@link Permissions} object that brokers evaluate.
     */
    static Permissions permissions(Map<String, String> byName) {
        return new Permissions(
                byName.entrySet().stream()
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey,
                                        entry -> Permission.of(entry.getValue()))));
    }

    /** Returns a human-readable summary of the permissions. */
    String describe() {
        return (administrator ? "administrator, " : "")
                + "topics "
                + list(topics)
                + "; groups "
                + list(groups);
    }

    /** Formats permissions as a comma-separated list of {@code name=permission}. */
    static String list(Map<String, String> permissions) {
        return permissions.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
