package io.waystation.broker.group.settings;

import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topic policies among one version of a group's data settings. A policy that is not {@linkplain
 * DataSetting#requested requested} is unconfirmed, and one of version 0 is a default. A deleted
 * policy stays as an empty value, so that it does not return from another group. Confined to the
 * group's executor.
 */
public final class PolicySettings {
    private static final int CACHED_TOPICS_MAX = 100_000;

    private final Map<String, DataSetting> values;
    private final DataRules rules;
    private final List<String> unconfirmed;
    private final Map<String, TopicRetention> byTopic = new HashMap<>();

    PolicySettings(Map<String, DataSetting> values) {
        this.values = values;
        rules = new StoredSettings(values).rules();
        unconfirmed =
                TopicPolicy.byPattern(values).entrySet().stream()
                        .filter(each -> !each.getValue().requested())
                        .map(Map.Entry::getKey)
                        .toList();
    }

    public TopicRetention retentionOf(String topic) {
        if (byTopic.size() >= CACHED_TOPICS_MAX) {
            byTopic.clear();
        }
        return byTopic.computeIfAbsent(topic, this::find);
    }

    /** Returns the pattern of the policy that decides a topic's retention; empty if none does. */
    public String decidingPattern(String topic) {
        return rules.policies().retentionOf(topic).map(TopicPolicy::pattern).orElse("");
    }

    /** Returns whether any policy deletes by the clock, whatever the group's age limit. */
    public boolean hasOwnAges() {
        return rules.policies().all().stream()
                .map(this::translate)
                .anyMatch(TopicRetention::hasOwnAge);
    }

    public boolean isConfirmed() {
        return unconfirmed.isEmpty();
    }

    /** Returns the policies as they are after an operator's confirmation. */
    public PolicySettings confirmed() {
        Map<String, DataSetting> next = new TreeMap<>(values);
        unconfirmed.forEach(pattern ->
                next.computeIfPresent(
                        TopicPolicy.KEY_PREFIX + pattern, (_, old) -> old.withRequested(true)));
        return isConfirmed() ? this : new PolicySettings(next);
    }

    /** Returns the policies as they would be after an operator's request. */
    public PolicySettings with(List<TopicPolicy> policies) {
        Map<String, DataSetting> next = new TreeMap<>(values);
        policies.forEach(policy ->
                next.put(policy.key(), new DataSetting(policy.text(), Long.MAX_VALUE, "", true)));
        return new PolicySettings(next);
    }

    /** Returns a topic's storage quota in bytes, or 0 if it has none. */
    public long quotaBytes(String topic) {
        return rules.policies().quotaBytes(topic);
    }

    /** Returns a topic's effective limits, as in {@code age=30d size=unlimited quota=10GiB}. */
    public String describe(String topic, GroupSetup.Retention group) {
        return limitsOf(topic, group).entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }

    /** Returns a topic's limits in force by name, in display order. */
    public Map<String, String> limitsOf(String topic, GroupSetup.Retention group) {
        return retentionOf(topic).limits(group, quotaBytes(topic));
    }

    /** Returns all data settings, not only the policies. */
    Map<String, DataSetting> values() {
        return values;
    }

    DataRules rules() {
        return rules;
    }

    /**
     * Returns changed data settings as they are to be stored. Their policies need no confirmation
     * if they lower the retention of none of the given topics.
     */
    Map<String, DataSetting> admit(Map<String, DataSetting> changed, Stream<String> topics) {
        PolicySettings next = new PolicySettings(changed);
        boolean isHarmless =
                isConfirmed()
                        && topics.noneMatch(topic ->
                                next.retentionOf(topic)
                                        .isLowerThan(retentionOf(topic), rules.retention()));
        Map<String, DataSetting> admitted =
                new TreeMap<>(isHarmless ? next.confirmed().values : changed);
        TopicPolicy.byPattern(admitted).entrySet().stream()
                .filter(each -> each.getValue().value().isEmpty() && each.getValue().requested())
                .sorted(Comparator.comparingLong(each -> -each.getValue().version()))
                .skip(TopicPolicy.COUNT_MAX)
                .forEach(oldDeletion ->
                        admitted.remove(TopicPolicy.KEY_PREFIX + oldDeletion.getKey()));
        return admitted;
    }

    private TopicRetention find(String topic) {
        Optional<TopicPolicy> policy = rules.policies().retentionOf(topic);
        TopicRetention retention = policy.map(this::translate).orElse(TopicRetention.OF_GROUP);
        String deciding = policy.map(TopicPolicy::pattern).orElse("*");
        boolean isHeld =
                unconfirmed.stream()
                        .anyMatch(pattern ->
                                TopicPolicies.matches(pattern, topic)
                                        && TopicPolicy.PRECEDENCE.compare(pattern, deciding) <= 0);
        return isHeld ? retention.unconfirmed() : retention;
    }

    private TopicRetention translate(TopicPolicy policy) {
        return TopicRetention.of(
                policy, Objects.requireNonNull(values.get(policy.key())).version() == 0);
    }
}
