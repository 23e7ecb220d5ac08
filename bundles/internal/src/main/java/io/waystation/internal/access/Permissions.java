package io.waystation.internal.access;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Permissions on topics or consumer groups, by name. Those on topics also apply to the JMS
 * destinations that no {@link JmsRule} matches. Immutable.
 */
public final class Permissions {

    /**
     * The wildcard. At the end of a name it matches a prefix; on its own it sets the default
     * permission.
     */
    public static final String ANY = "*";

    private final Map<String, Permission> byName = new HashMap<>();

    /** The prefix rules, longest prefix first. */
    private final List<PrefixRule> byPrefix;

    private final List<String> ruleNames;

    private final List<JmsRule> jmsRules;

    /**
     * A rule for the JMS queues, or the JMS topics, whose names match a pattern.
     *
     * @param pattern the pattern as text, with ActiveMQ's wildcards
     * @param matcher tests a name against the pattern
     */
    public record JmsRule(
            boolean isQueue, String pattern, Predicate<String> matcher, Permission permission) {}

    private record PrefixRule(String text, Permission permission) {}

    /**
     * Creates a permission table. A rule for the exact name takes precedence, and otherwise the
     * rule with the longest matching prefix applies. If no rule matches, access is denied.
     *
     * @param permissions the rules, keyed by a topic or group name or by a pattern of the form
     *     {@code prefix*}
     */
    public Permissions(Map<String, Permission> permissions) {
        this(permissions, List.of());
    }

    /** Creates a permission table with rules for JMS, of which the first that matches applies. */
    public Permissions(Map<String, Permission> permissions, List<JmsRule> jmsRules) {
        this.jmsRules = List.copyOf(jmsRules);
        ruleNames = permissions.keySet().stream().sorted().toList();
        permissions.forEach((name, permission) -> {
            if (!name.endsWith(ANY)) {
                byName.put(name, permission);
            }
        });
        byPrefix =
                permissions.entrySet().stream()
                        .filter(entry -> entry.getKey().endsWith(ANY))
                        .map(entry ->
                                new PrefixRule(
                                        entry.getKey().substring(0, entry.getKey().length() - 1),
                                        entry.getValue()))
                        .sorted(
                                Comparator.comparingInt((PrefixRule each) -> each.text.length())
                                        .reversed())
                        .toList();
    }

    /** Returns the names and patterns that have a rule. */
    public List<String> ruleNames() {
        return ruleNames;
    }

    public List<JmsRule> jmsRules() {
        return jmsRules;
    }

    /** Returns the permission on a JMS queue or topic. */
    public Permission ofJms(boolean isQueue, String name) {
        for (JmsRule rule : jmsRules) {
            if (rule.isQueue == isQueue && rule.matcher.test(name)) {
                return rule.permission;
            }
        }
        return of(name);
    }

    public Permission of(String name) {
        Permission exact = byName.get(name);
        if (exact != null) {
            return exact;
        }
        for (PrefixRule rule : byPrefix) {
            if (name.startsWith(rule.text)) {
                return rule.permission;
            }
        }
        return Permission.DENY;
    }
}
