package io.waystation.management.acl;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.access.ClientKeys;
import io.waystation.spi.access.Permission;
import io.waystation.spi.access.Permissions;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Somebody who sends and receives, as he is shown: without his secret key.
 *
 * @param administrator whether he may do everything, with RocketMQ's tools, too
 * @param topics what he may do, one of {@link #PERMISSIONS}, by a topic's name; {@code beginning*}
 *     stands for all that begin like this, {@code *} for all others
 * @param groups the same of consumer groups
 */
public record ClientUser(
        String accessKey,
        boolean administrator,
        Map<String, String> topics,
        Map<String, String> groups) {

    /** All there are. */
    public static final List<String> PERMISSIONS =
            Stream.of(Permission.values()).map(Permission::toString).toList();

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}%|_./:@$-]{0,255}\\*?");

    public ClientUser {
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
        groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    }

    /**
     * @throws ManagementException INVALID when there can be nobody like this
     */
    void check() {
        checkKey(() -> ClientKeys.checkAccessKey(accessKey));
        Stream.of(topics, groups).forEach(ClientUser::check);
    }

    static void checkKey(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    private static void check(Map<String, String> permissions) {
        permissions.forEach(
                (name, permission) -> {
                    if (name.isEmpty() || !NAME.matcher(name).matches()) {
                        throw new ManagementException(
                                Reason.INVALID,
                                "'"
                                        + name
                                        + "' is neither a valid name nor a prefix followed by '*'");
                    }
                    if (!PERMISSIONS.contains(permission)) {
                        throw new ManagementException(
                                Reason.INVALID,
                                "'"
                                        + permission
                                        + "' must be one of "
                                        + String.join(", ", PERMISSIONS));
                    }
                });
    }

    /** For brokers. */
    static Permissions permissions(Map<String, String> byName) {
        return new Permissions(
                byName.entrySet().stream()
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey,
                                        entry -> Permission.of(entry.getValue()))));
    }

    /** For people. */
    String describe() {
        return (administrator ? "administrator, " : "")
                + "topics "
                + list(topics)
                + "; groups "
                + list(groups);
    }

    /** {@code name=permission}, with commas between them. */
    static String list(Map<String, String> permissions) {
        return permissions.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
