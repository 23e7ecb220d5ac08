package io.waystation.bridge.activemq;

import io.waystation.management.ManagementException;
import io.waystation.management.security.acl.ClientUser;
import io.waystation.management.security.acl.ClientUserRules;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Translates the authorization map. ActiveMQ adds up all entries that match a destination, while in
 * Waystation the most specific rule decides. So a user gets a rule for each pattern that it may
 * read or write, and one for each overlap of the two. Not thread-safe.
 */
final class AuthorizationMap {
    /** More than a client user can store. It limits the work on overlaps. */
    private static final int PATTERNS_MAX = 500;

    private static final Target ADVISORIES = Target.of(false, "ActiveMQ.Advisory.>");

    private final List<Element> entries = new ArrayList<>();
    private final List<Element> defaults = new ArrayList<>();
    private final List<Element> temporaries = new ArrayList<>();
    private final List<Grant> grants = new ArrayList<>();

    private record Grant(
            Place place, Target target, Set<String> read, Set<String> write, Set<String> admin) {
        static Grant of(Element entry, Target target) {
            return new Grant(
                    entry.place(),
                    target,
                    Login.groups(entry, "read"),
                    Login.groups(entry, "write"),
                    Login.groups(entry, "admin"));
        }
    }

    /** Finds the entries of an {@code authorizationPlugin}, and reports nothing yet. */
    AuthorizationMap(Element plugin) throws UnknownRestriction {
        List<Element> maps = plugin.read("map", "authorizationMap");
        for (Element map : maps) {
            entries.addAll(map.read("authorizationEntries", "authorizationEntry"));
            defaults.addAll(map.read("defaultEntry", "authorizationEntry"));
            String temporary = "tempDestinationAuthorizationEntry";
            temporaries.addAll(map.read(temporary, temporary));
            UnknownRestriction.requireUnderstood(map);
        }
        for (Element property : plugin.read("map")) {
            UnknownRestriction.requireUnderstood(property);
        }
        UnknownRestriction.requireUnderstood(plugin);
        if (maps.size() != 1) {
            throw new UnknownRestriction(plugin);
        }
    }

    /** Returns a user of a broker that authenticates, but does not authorize. */
    static ClientUser unrestricted(String name) {
        Map<String, String> all = Map.of(">", "PUB|SUB");
        return new ClientUser(name, false, Map.of(), Map.of(), all, all);
    }

    /**
     * Reads and reports the entries.
     *
     * @param users the groups of each user
     * @param declared the destinations that exist from the start
     */
    void translate(Set<Set<String>> users, Set<Target> declared, Report report) {
        entries.forEach(entry -> add(entry, Target.of(entry, report), report));
        defaults.forEach(entry -> add(entry, Target.ALL, report));
        Set<Place> wider = new HashSet<>();
        for (Set<String> groups : users) {
            List<Target> creatable = targets(groups, Grant::admin);
            grants.stream()
                    .filter(each -> !isNone(groups, each.read) || !isNone(groups, each.write))
                    .filter(each -> !declared.contains(each.target))
                    .filter(each -> creatable.stream().noneMatch(all -> all.covers(each.target)))
                    .forEach(each -> wider.add(each.place));
        }
        for (Grant grant : grants) {
            if (wider.contains(grant.place)) {
                report.wider(
                        grant.place,
                        Text.of(
                                "ACTIVEMQ_CREATES",
                                "A user without ActiveMQ's admin right can create the destinations"
                                    + " that it may use, unless broker.autoCreateTopic is false"));
            } else {
                report.takenOver(grant.place, Text.EMPTY);
            }
        }
        temporaries.forEach(entry -> reportTemporary(entry, users, report));
    }

    private void add(Element entry, List<Target> targets, Report report) {
        List<Grant> added = targets.stream().map(target -> Grant.of(entry, target)).toList();
        if (added.isEmpty()) {
            return;
        }
        if (!entry.unreadAttributes().isEmpty() || !entry.children.isEmpty()) {
            report.unsupported(
                    entry,
                    Text.of(
                            "ACTIVEMQ_ENTRY",
                            "The entry grants nothing, because it has more than a name, read, write"
                                    + " and admin"));
        } else if (targets.stream().allMatch(ADVISORIES::covers)) {
            report.different(
                    entry.place(),
                    Text.of(
                            "ACTIVEMQ_ADVISORIES",
                            "Clients need no permission for advisory topics"));
        } else {
            try {
                targets.forEach(each -> ClientUserRules.check(user("any", Map.of(each, "SUB"))));
                grants.addAll(added);
            } catch (ManagementException e) {
                report.unsupported(entry, e.text());
            }
        }
    }

    private static void reportTemporary(Element entry, Set<Set<String>> users, Report report) {
        List<Set<String>> rights =
                Stream.of("read", "write", "admin").map(key -> Login.groups(entry, key)).toList();
        if (!entry.isUnderstood()
                || users.stream()
                        .anyMatch(groups -> rights.stream().anyMatch(to -> isNone(groups, to)))) {
            report.wider(
                    entry.place(),
                    Text.of(
                            "ACTIVEMQ_TEMPORARY",
                            "Every user can create temporary destinations, and send to them"));
        } else {
            report.takenOver(entry.place(), Text.EMPTY);
        }
    }

    /** Returns a user with the rights of its groups, or nothing if they are too many. */
    Optional<ClientUser> user(Login login) {
        List<Target> readable = targets(login.groups(), Grant::read);
        List<Target> writable = targets(login.groups(), Grant::write);
        if (Math.max(readable.size(), writable.size()) > PATTERNS_MAX) {
            return Optional.empty();
        }
        Map<Target, String> rules = new HashMap<>();
        // Without these, the user's later rules for RocketMQ topics would apply to JMS too.
        Target.ALL.forEach(all -> rules.put(all, "DENY"));
        readable.forEach(target -> rules.put(target, "SUB"));
        writable.forEach(target -> rules.put(target, "PUB"));
        for (Target read : readable) {
            writable.stream()
                    .flatMap(written -> read.intersection(written).stream())
                    .forEach(both -> rules.put(both, "PUB|SUB"));
        }
        return Optional.of(user(login.name(), rules));
    }

    private static ClientUser user(String name, Map<Target, String> rules) {
        Map<String, String> queues = new HashMap<>();
        Map<String, String> topics = new HashMap<>();
        rules.forEach((target, permission) ->
                (target.isQueue() ? queues : topics).put(target.names().text(), permission));
        return new ClientUser(name, false, Map.of(), Map.of(), queues, topics);
    }

    private List<Target> targets(Set<String> groups, Function<Grant, Set<String>> right) {
        return grants.stream()
                .filter(grant -> !isNone(groups, right.apply(grant)))
                .map(Grant::target)
                .distinct()
                .toList();
    }

    private static boolean isNone(Set<String> groups, Set<String> permitted) {
        return Collections.disjoint(groups, permitted);
    }
}
