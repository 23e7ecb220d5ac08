package io.waystation.management.security.acl;

import io.waystation.controller.DocumentType;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.management.core.merge.MergeRules;
import io.waystation.management.security.acl.StoredClientUsers.UserWithSecret;
import io.waystation.wire.jms.DestinationPattern;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Merges client users. A user's secret keys are an item of their own, so that a change of its
 * permissions never brings back a replaced key. A removal wins, and so does access control being
 * on. Stateless.
 */
public final class ClientUserMergeRules implements MergeRules {
    private static final String USER = DocumentType.CLIENT_USER.key();
    private static final String CONTROL = DocumentType.ACCESS_CONTROL.key();
    private static final String KEYS = "keys:";
    private static final ClientUser NO_RIGHTS = new ClientUser("", false, Map.of(), Map.of());

    @Override
    public Map<String, String> items(Map<String, String> documents) {
        Map<String, String> items = new TreeMap<>(documents);
        for (UserWithSecret each : StoredClientUsers.all(documents)) {
            items.put(USER + each.user().accessKey(), withoutKeys(each.user()));
            items.put(KEYS + each.user().accessKey(), withKeys(NO_RIGHTS, each));
        }
        return items;
    }

    @Override
    public Map<String, String> documents(Map<String, String> items) {
        Map<String, String> documents = new TreeMap<>(items);
        documents.keySet().retainAll(Set.of(CONTROL));
        for (UserWithSecret each : StoredClientUsers.all(items)) {
            String name = each.user().accessKey();
            String keys = items.get(KEYS + name);
            if (keys != null) {
                documents.put(USER + name, withKeys(each.user(), UserWithSecret.of(name, keys)));
            }
        }
        return documents;
    }

    /** Leaves a user only the rights that both sites give it. */
    @Override
    public String resolve(String key, String earlier, String later) {
        if (key.equals(CONTROL) && StoredClientUsers.isOn(Map.of(key, earlier))) {
            return earlier;
        }
        if (!key.startsWith(USER)) {
            return later;
        }
        ClientUser first = UserWithSecret.of(key, earlier).user();
        ClientUser second = UserWithSecret.of(key, later).user();
        if (first.administrator() != second.administrator()) {
            return first.administrator() ? later : earlier;
        }
        return withoutKeys(
                new ClientUser(
                        key,
                        first.administrator(),
                        common(
                                first.topics(),
                                second.topics(),
                                first.topicPermissions()::of,
                                second.topicPermissions()::of),
                        common(
                                first.groups(),
                                second.groups(),
                                first.groupPermissions()::of,
                                second.groupPermissions()::of),
                        common(
                                first.queues(),
                                second.queues(),
                                ofJms(first, true),
                                ofJms(second, true)),
                        common(
                                first.jmsTopics(),
                                second.jmsTopics(),
                                ofJms(first, false),
                                ofJms(second, false))));
    }

    @Override
    public String resolveRemoval(String key, String earlier, String later) {
        return key.equals(CONTROL) ? MergeRules.remaining(earlier, later) : REMOVED;
    }

    /** Several rules may decide for the names of a pattern that a user lacks, so it is denied. */
    private static Function<String, Permission> ofJms(ClientUser user, boolean isQueue) {
        Map<String, String> rules = isQueue ? user.queues() : user.jmsTopics();
        Permissions all = user.topicPermissions();
        return pattern ->
                DestinationPattern.hasWildcard(pattern)
                        ? Permission.of(rules.getOrDefault(pattern, "DENY"))
                        : all.ofJms(isQueue, pattern);
    }

    private static Map<String, String> common(
            Map<String, String> first,
            Map<String, String> second,
            Function<String, Permission> one,
            Function<String, Permission> other) {
        Map<String, String> rules = new TreeMap<>(first);
        rules.putAll(second);
        // Looking up a pattern yields the rule for those of its names that no longer rule matches.
        rules.replaceAll((name, _) -> common(one.apply(name), other.apply(name)).toString());
        return rules;
    }

    private static Permission common(Permission one, Permission other) {
        if (one.includes(other)) {
            return other;
        }
        return other.includes(one) ? one : Permission.DENY;
    }

    private static String withoutKeys(ClientUser user) {
        return new UserWithSecret(user, "").text();
    }

    private static String withKeys(ClientUser user, UserWithSecret keys) {
        return new UserWithSecret(user, keys.secretKey(), keys.previous()).text();
    }
}
