package io.waystation.management.core.auth;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.NamePatterns;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.state.JsonMappers;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A built-in role that is limited to some names, or lacks the right to read message bodies. A
 * pattern is a name, {@code prefix*} or {@code *}. Immutable.
 *
 * @param level the built-in role whose actions it permits
 * @param wholeCluster whether it covers all names and the cluster itself; it then has no patterns
 * @param topics the patterns of its topics and JMS destinations
 * @param groups the patterns of its consumer groups
 */
public record LimitedRole(
        String name,
        Role level,
        boolean wholeCluster,
        List<String> topics,
        List<String> groups,
        boolean readsBodies) {

    static final String KEY = DocumentType.LIMITED_ROLE.key();

    /**
     * With a role's name, the key of its webhook. The name makes every release encrypt it, and back
     * it up and mirror it like the cluster's webhook.
     */
    public static final String WEB_HOOK_KEY = "setting.WEB_HOOK_SECRET.";

    private static final int PATTERNS_MAX = 50;
    private static final Pattern NAME =
            Pattern.compile("(?!(viewer|operator|administrator|none)$)[a-z0-9][a-z0-9_-]{0,39}");

    public LimitedRole {
        topics = topics.stream().map(String::strip).distinct().toList();
        groups = groups.stream().map(String::strip).distinct().toList();
    }

    /** Returns whether the role's names include a resource. */
    public boolean covers(Resource resource) {
        return wholeCluster
                || switch (resource.kind()) {
                    case TOPIC -> matches(topics, resource.name());
                    case GROUP -> matches(groups, resource.name());
                    case CLUSTER -> false;
                };
    }

    private static boolean matches(List<String> patterns, String name) {
        for (String pattern : patterns) {
            if (NamePatterns.matches(pattern, name)) {
                return true;
            }
        }
        return false;
    }

    /** Resolves concurrent changes at two sites, to what both versions permit. */
    LimitedRole narrowedBy(LimitedRole other) {
        return new LimitedRole(
                name,
                level.atMost(other.level),
                wholeCluster && other.wholeCluster,
                common(other, Resource.Kind.TOPIC, LimitedRole::topics),
                common(other, Resource.Kind.GROUP, LimitedRole::groups),
                readsBodies && other.readsBodies);
    }

    private List<String> common(
            LimitedRole other, Resource.Kind kind, Function<LimitedRole, List<String>> patterns) {
        // Read as a name, a pattern matches exactly the patterns that include it.
        return Stream.of(this, other)
                .map(patterns)
                .flatMap(List::stream)
                .map(pattern -> new Resource(kind, pattern))
                .filter(each -> covers(each) && other.covers(each))
                .map(Resource::name)
                .toList();
    }

    /**
     * Checks the role before it is stored.
     *
     * @throws ManagementException INVALID
     */
    void validate() {
        if (!NAME.matcher(name).matches()) {
            throw Reason.INVALID
                    .because(
                            "ROLE_NAME",
                            "A role name must have 1 to 40 lower-case letters, digits or the"
                                    + " characters _ - and differ from the built-in roles")
                    .at("name");
        }
        if (level == Role.ADMINISTRATOR) {
            throw Reason.INVALID
                    .because(
                            "ROLE_LEVEL",
                            "The level must be viewer or operator, because an administrator could"
                                    + " lift the limits")
                    .at("level");
        }
        int patterns = topics.size() + groups.size();
        if (wholeCluster != (patterns == 0) || patterns > PATTERNS_MAX) {
            throw Reason.INVALID
                    .because(
                            "ROLE_PATTERN_COUNT",
                            "A role covers either the whole cluster or 1 to {0} patterns",
                            PATTERNS_MAX)
                    .at("topics");
        }
        topics.forEach(pattern -> validatePattern("topics", pattern));
        groups.forEach(pattern -> validatePattern("groups", pattern));
    }

    private static void validatePattern(String field, String pattern) {
        if (!NamePatterns.isValid(pattern)) {
            throw Reason.INVALID
                    .because(
                            "ROLE_PATTERN",
                            "The pattern {0} must be one name of at most 255 characters, a prefix"
                                    + " followed by *, or *",
                            pattern)
                    .at(field);
        }
        if (Resource.topic(pattern).kind() != Resource.Kind.TOPIC) {
            throw Reason.INVALID
                    .because(
                            "ROLE_PATTERN_RESERVED",
                            "The pattern {0} cannot match: retry and dead-letter topics follow"
                                + " their consumer group, and system topics need the whole cluster",
                            pattern)
                    .at(field);
        }
    }

    /** Returns a stored role. */
    public static Optional<LimitedRole> find(KeyValues stored, String name) {
        return Optional.ofNullable(stored.values().get(KEY + name)).map(LimitedRole::parse);
    }

    static void requireStored(KeyValues stored, String name) {
        if (find(stored, name).isEmpty()) {
            throw Reason.INVALID.because(
                    "ROLE_UNKNOWN", "The limited role {0} does not exist; create it first", name);
        }
    }

    static LimitedRole parse(String text) {
        try {
            return JsonMappers.LENIENT.readValue(text, LimitedRole.class);
        } catch (JsonProcessingException e) {
            throw Reason.FAILED
                    .because("ROLE_UNREADABLE", "A stored role cannot be read")
                    .causedBy(e);
        }
    }

    /** Returns the stored and audited form. */
    String text() {
        return JsonMappers.LENIENT.valueToTree(this).toString();
    }
}
