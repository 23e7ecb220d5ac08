package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.Caller;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a caller may read everything that can arrive through a pattern or a subscription,
 * including the messages of destinations that do not exist yet. Stateless.
 */
final class ReadRights {
    /** Stands for arbitrary text in a name. No name and no useful rule contains it. */
    private static final String ANY_TEXT = "\0";

    private ReadRights() {}

    /** Throws unless the caller may read a subscription and all topics that feed it. */
    static void require(Caller caller, Subscription subscription) {
        JmsAddress address = subscription.destination().address();
        // The topic of a wildcard or composite subscription only gives it a name and settings.
        if (address.isQueue() || subscription.sources().isEmpty()) {
            caller.require(Permission.SUB, address);
        }
        require(caller, "topic", subscription.sources());
    }

    /** Throws unless the caller may read every name that matches one of the patterns. */
    static void require(Caller caller, String kind, List<DestinationPattern> patterns) {
        for (DestinationPattern pattern : patterns) {
            String denied = deniedName(caller, kind, pattern);
            if (denied != null) {
                throw JmsError.SECURITY.exception(
                        "Client user %s lacks SUB on %s %s%s"
                                .formatted(
                                        caller.user(),
                                        kind,
                                        denied.replace(ANY_TEXT, "*"),
                                        denied.equals(pattern.text())
                                                ? ""
                                                : ", which " + pattern + " matches"));
            }
        }
    }

    /**
     * Parses the patterns that a caller asks for, and checks that it may read them. {@code T.>}
     * also matches {@code T}, which RocketMQ's prefix rule {@code T.*=SUB} does not cover. For such
     * a caller, the result is {@code T.*.>}.
     */
    static List<DestinationPattern> permitted(Caller caller, String kind, List<String> texts) {
        List<DestinationPattern> patterns = new ArrayList<>();
        for (String text : texts) {
            String parent = text.endsWith(".>") ? text.substring(0, text.length() - 2) : "";
            DestinationPattern pattern = DestinationPattern.parse(text);
            boolean excludesParent =
                    !parent.isEmpty()
                            && deniedName(caller, kind, DestinationPattern.parse(parent)) != null;
            patterns.add(excludesParent ? DestinationPattern.parse(parent + ".*.>") : pattern);
        }
        require(caller, kind, patterns);
        return List.copyOf(patterns);
    }

    /**
     * Returns a matching name that the caller may not read, or null. A few names per rule suffice:
     * if a rule decides for any matching name, it also decides for the most general one that has as
     * many segments.
     */
    private static @Nullable String deniedName(
            Caller caller, String kind, DestinationPattern pattern) {
        ClientRights rights = caller.rights();
        if (rights == null || rights.isAdministrator()) {
            return null;
        }
        boolean isQueue = kind.equals("queue");
        Permissions rules = rights.topics();
        List<List<String>> denying = new ArrayList<>();
        int longest = 0;
        for (Permissions.JmsRule rule : rules.jmsRules()) {
            List<String> segments = DestinationPattern.segmentsOf(rule.pattern());
            longest = Math.max(longest, segments.size());
            if (rule.isQueue() == isQueue && !rule.permission().includes(Permission.SUB)) {
                denying.add(segments);
            }
        }
        List<String> names = new ArrayList<>(namesOfPrefixRules(pattern.segments(), rules));
        // No JMS rule tells longer names apart.
        for (int length = 1; longest > 0 && length <= longest + 1; length++) {
            List<String> fixed = withLength(pattern.segments(), length);
            names.addAll(namesOfPrefixRules(fixed, rules));
            denying.forEach(rule -> names.add(generalName(fixed, withLength(rule, fixed.size()))));
        }
        return names.stream()
                .filter(name ->
                        pattern.matches(name)
                                && !rules.ofJms(isQueue, name).includes(Permission.SUB))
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
        if (fixed.remove(DestinationPattern.ANY_SUFFIX)) {
            while (fixed.size() < length) {
                fixed.add(DestinationPattern.ANY_SEGMENT);
            }
        }
        return fixed;
    }

    /** Returns the name that has only the text that a pattern or else a rule demands. */
    private static String generalName(List<String> pattern, List<String> rule) {
        List<String> name = new ArrayList<>(pattern);
        for (int i = 0; i < Math.min(name.size(), rule.size()); i++) {
            if (name.get(i).equals(DestinationPattern.ANY_SEGMENT)) {
                name.set(i, rule.get(i));
            }
        }
        return generalNames(name, "").getFirst();
    }

    /** Returns the names that continue a prefix with only the text that the pattern demands. */
    private static List<String> generalNames(List<String> pattern, String prefix) {
        List<String> given = DestinationPattern.segmentsOf(prefix);
        int last = given.size() - 1;
        List<String> name = new ArrayList<>();
        for (String segment : pattern) {
            int index = name.size();
            if (segment.equals(DestinationPattern.ANY_SUFFIX)) {
                String parent = String.join(".", name);
                return index <= last
                        ? List.of(prefix + ANY_TEXT)
                        : List.of(parent, parent + "." + ANY_TEXT);
            } else if (index < last) {
                name.add(given.get(index));
            } else if (segment.equals(DestinationPattern.ANY_SEGMENT)) {
                name.add(index == last ? given.get(last) + ANY_TEXT : ANY_TEXT);
            } else {
                name.add(segment);
            }
        }
        return List.of(String.join(".", name));
    }
}
