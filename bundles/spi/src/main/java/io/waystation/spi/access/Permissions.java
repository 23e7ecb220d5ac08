package io.waystation.spi.access;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Permissions on topics or consumer groups, by name. Immutable. */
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

    private record PrefixRule(String text, Permission permission) {}

    /**
     * Creates a permission table. A rule for the exact name takes precedence, and otherwise the
     * rule with the longest matching prefix applies. If no rule matches, access is denied.
     *
     * @param permissions the rules, keyed by a topic or group name or by a pattern of the form
     *     {@code prefix*}
     */
    public Permissions(Map<String, Permission> permissions) {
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
