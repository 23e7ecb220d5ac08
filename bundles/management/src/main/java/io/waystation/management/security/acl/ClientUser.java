package io.waystation.management.security.acl;

import io.waystation.internal.access.ClientKeys;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.internal.access.Permissions.JmsRule;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.DestinationPattern;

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
 * @param queues the permission on JMS queues, by a pattern in which {@code *} is one segment and
 *     {@code >} the rest. A queue that no pattern matches has the permission in {@code topics}
 * @param jmsTopics the same for JMS topics
 */
public record ClientUser(
        String accessKey,
        boolean administrator,
        Map<String, String> topics,
        Map<String, String> groups,
        Map<String, String> queues,
        Map<String, String> jmsTopics) {

    /** The names of all permissions. */
    public static final List<String> PERMISSIONS =
            Stream.of(Permission.values()).map(Permission::toString).toList();

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}%|_./:@$-]{0,255}\\*?");

    private static final Pattern JMS_PATTERN =
            Pattern.compile(
                    "(?=.{1,255}$)((\\*|[\\p{L}\\p{N}%|_/:@$-]*)\\.)*([*>]|[\\p{L}\\p{N}%|_/:@$-]*)");

    public ClientUser {
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
        groups = Collections.unmodifiableMap(new TreeMap<>(groups));
        queues = Collections.unmodifiableMap(new TreeMap<>(queues));
        jmsTopics = Collections.unmodifiableMap(new TreeMap<>(jmsTopics));
    }

    /** Creates a user without rules for JMS. */
    public ClientUser(
            String accessKey,
            boolean administrator,
            Map<String, String> topics,
            Map<String, String> groups) {
        this(accessKey, administrator, topics, groups, Map.of(), Map.of());
    }

    boolean hasJmsRules() {
        return !queues.isEmpty() || !jmsTopics.isEmpty();
    }

    /**
     * Validates the access key and the permissions.
     *
     * @throws ManagementException INVALID if the access key, a name or a permission is invalid
     */
    void check() {
        checkKey(() -> ClientKeys.checkAccessKey(accessKey));
        Stream.of(topics, groups).forEach(rules -> check(rules, false));
        Stream.of(queues, jmsTopics).forEach(rules -> check(rules, true));
    }

    static void checkKey(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
    }

    private static void check(Map<String, String> permissions, boolean isJms) {
        permissions.forEach((name, permission) -> {
            if (isJms && !JMS_PATTERN.matcher(name).matches()) {
                throw Reason.INVALID.because(
                        "PERMISSION_JMS_PATTERN",
                        "'{0}' is not a valid JMS pattern: * must be a whole segment, and > the"
                                + " last, as in ORDERS.* and ORDERS.>",
                        name);
            }
            if (!isJms && (name.isEmpty() || !NAME.matcher(name).matches())) {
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

    /** Returns the rules for topics and JMS destinations, as brokers evaluate them. */
    Permissions topicPermissions() {
        return new Permissions(
                parse(topics),
                Stream.concat(jmsRules(true, queues), jmsRules(false, jmsTopics)).toList());
    }

    Permissions groupPermissions() {
        return new Permissions(parse(groups));
    }

    /** Puts the more specific pattern first, as policies do. */
    private static Stream<JmsRule> jmsRules(boolean isQueue, Map<String, String> rules) {
        Map<String, Permission> parsed = parse(rules);
        return parsed.keySet().stream()
                .map(DestinationPattern::parse)
                .sorted()
                .map(pattern ->
                        new JmsRule(
                                isQueue,
                                pattern.text(),
                                pattern::matches,
                                parsed.getOrDefault(pattern.text(), Permission.DENY)));
    }

    private static Map<String, Permission> parse(Map<String, String> byName) {
        return byName.entrySet().stream()
                .collect(
                        Collectors.toMap(
                                Map.Entry::getKey, entry -> Permission.of(entry.getValue())));
    }

    /** Returns a human-readable summary of the permissions. */
    String describe() {
        return (administrator ? "administrator, " : "")
                + "topics "
                + list(topics)
                + "; groups "
                + list(groups)
                + (hasJmsRules()
                        ? "; JMS queues " + list(queues) + "; JMS topics " + list(jmsTopics)
                        : "");
    }

    /** Formats permissions as a comma-separated list of {@code name=permission}. */
    static String list(Map<String, String> permissions) {
        return permissions.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
