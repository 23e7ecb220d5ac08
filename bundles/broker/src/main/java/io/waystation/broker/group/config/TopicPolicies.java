package io.waystation.broker.group.config;

import io.waystation.broker.group.format.Names;
import io.waystation.internal.settings.data.TopicPolicy;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the policies of a topic. Its retention and its quota each come from the most specific
 * policy that sets them. A lookup is linear in the number of policies. Immutable.
 *
 * @param all the policies: names first, then patterns by descending length
 */
public record TopicPolicies(List<TopicPolicy> all) {
    private static final Set<String> SYSTEM_TOPICS = Names.systemTopics();

    public TopicPolicies {
        all =
                all.stream()
                        .filter(policy -> setsRetention(policy) || policy.quotaBytes() != null)
                        .sorted(Comparator.comparing(TopicPolicy::pattern, TopicPolicy.PRECEDENCE))
                        .toList();
    }

    /** Parses the policies among a group's data settings. */
    static TopicPolicies of(Map<String, String> settings) {

        return new TopicPolicies(
                TopicPolicy.byPattern(settings).entrySet().stream()
                        .map(each -> TopicPolicy.parse(each.getKey(), each.getValue()))
                        .toList());
    }

    /**
     * Returns whether a pattern covers a topic. A wildcard never covers a system topic, and {@code
     * *} alone covers no retry or dead-letter topic.
     */
    public static boolean matches(String pattern, String topic) {
        if (!pattern.endsWith("*")) {
            return pattern.equals(topic);
        }
        int length = pattern.length() - 1;
        return topic.regionMatches(0, pattern, 0, length)
                && !SYSTEM_TOPICS.contains(topic)
                && (length > 0 || !(Names.isRetry(topic) || Names.isDeadLetter(topic)));
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns the policy that decides a topic's retention; empty if the group's limits do. */
    public Optional<TopicPolicy> retentionOf(String topic) {
        return first(topic, TopicPolicies::setsRetention);
    }

    /** Returns a topic's storage quota in bytes, or 0 if it has none. */
    public long quotaBytes(String topic) {
        return quotaOf(topic).map(TopicPolicy::quotaBytes).orElse(0L);
    }

    /** Returns the policy that decides a topic's storage quota. */
    public Optional<TopicPolicy> quotaOf(String topic) {
        return first(topic, policy -> policy.quotaBytes() != null);
    }

    private Optional<TopicPolicy> first(String topic, Predicate<TopicPolicy> decides) {
        return all.stream()
                .filter(policy -> matches(policy.pattern(), topic) && decides.test(policy))
                .findFirst();
    }

    private static boolean setsRetention(TopicPolicy policy) {
        return policy.ageMs() != null || policy.bytes() != null || policy.consumedAgeMs() != null;
    }
}
