package io.waystation.internal.access;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * All names of JMS queues, or of JMS topics, that a pattern matches, including those that no
 * destination has yet. Immutable.
 *
 * @param segments the pattern, with ActiveMQ's wildcards
 * @param matcher tests a name against the pattern
 */
public record JmsNames(boolean isQueue, List<String> segments, Predicate<String> matcher) {
    /** Stands for arbitrary text in a name. No name and no useful rule contains it. */
    public static final String ANY_TEXT = "\0";

    private static final String ANY_SEGMENT = "*";
    private static final String ANY_SUFFIX = ">";

    /**
     * Returns a name on which the rules give a wanted permission, or null. A few names per rule
     * suffice: if a rule decides for any matching name, it also decides for the most general one
     * that has as many segments.
     */
    public @Nullable String find(Permissions rules, Predicate<Permission> isWanted) {
        List<List<String>> deciding = new ArrayList<>();
        int longest = 0;
        for (Permissions.JmsRule rule : rules.jmsRules()) {
            List<String> ruled = segmentsOf(rule.pattern());
            longest = Math.max(longest, ruled.size());
            if (rule.isQueue() == isQueue && isWanted.test(rule.permission())) {
                deciding.add(ruled);
            }
        }
        List<String> names = new ArrayList<>(namesOfPrefixRules(segments, rules));
        // No JMS rule tells longer names apart.
        for (int length = 1; longest > 0 && length <= longest + 1; length++) {
            List<String> fixed = withLength(segments, length);
            names.addAll(namesOfPrefixRules(fixed, rules));
            deciding.forEach(rule -> names.add(generalName(fixed, withLength(rule, fixed.size()))));
        }
        return names.stream()
                .filter(name -> matcher.test(name) && isWanted.test(rules.ofJms(isQueue, name)))
                .findFirst()
                .orElse(null);
    }

    private static List<String> namesOfPrefixRules(List<String> pattern, Permissions rules) {
        List<String> names = new ArrayList<>(generalNames(pattern, ""));
        for (String rule : rules.ruleNames()) {
            names.addAll(
                    rule.endsWith(Permissions.ANY)
                            ? generalNames(pattern, rule.substring(0, rule.length() - 1))
                            : List.of(rule));
        }
        return names;
    }

    /** Replaces a pattern's {@code >} with as many {@code *} as a length allows. */
    private static List<String> withLength(List<String> pattern, int length) {
        List<String> fixed = new ArrayList<>(pattern);
        if (fixed.remove(ANY_SUFFIX)) {
            while (fixed.size() < length) {
                fixed.add(ANY_SEGMENT);
            }
        }
        return fixed;
    }

    /** Returns the name that has only the text that a pattern or else a rule demands. */
    private static String generalName(List<String> pattern, List<String> rule) {
        List<String> name = new ArrayList<>(pattern);
        for (int i = 0; i < Math.min(name.size(), rule.size()); i++) {
            if (name.get(i).equals(ANY_SEGMENT)) {
                name.set(i, rule.get(i));
            }
        }
        return generalNames(name, "").getFirst();
    }

    /** Returns the names that continue a prefix with only the text that the pattern demands. */
    private static List<String> generalNames(List<String> pattern, String prefix) {
        List<String> given = segmentsOf(prefix);
        int last = given.size() - 1;
        List<String> name = new ArrayList<>();
        for (String segment : pattern) {
            int index = name.size();
            if (segment.equals(ANY_SUFFIX)) {
                String parent = String.join(".", name);
                return index <= last
                        ? List.of(prefix + ANY_TEXT)
                        : List.of(parent, parent + "." + ANY_TEXT);
            } else if (index < last) {
                name.add(given.get(index));
            } else if (segment.equals(ANY_SEGMENT)) {
                name.add(index == last ? given.get(last) + ANY_TEXT : ANY_TEXT);
            } else {
                name.add(segment);
            }
        }
        return List.of(String.join(".", name));
    }

    private static List<String> segmentsOf(String name) {
        return List.of(name.split("\\.", -1));
    }
}
