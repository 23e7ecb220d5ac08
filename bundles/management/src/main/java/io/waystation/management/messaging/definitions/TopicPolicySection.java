package io.waystation.management.messaging.definitions;

import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.management.messaging.retention.PolicyEdits;
import io.waystation.management.messaging.retention.PolicyStatus;
import io.waystation.management.messaging.retention.RetentionEffect;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.spi.text.Text;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topic policies, by pattern. They are checked and applied as a set, because a wide policy
 * alone could delete what a specific one in the same file protects.
 */
final class TopicPolicySection implements Section {
    private static final String PATTERN = "pattern";

    private final TopicRetentionActions retention;
    private final Map<String, TopicPolicy> existing = new TreeMap<>();

    /** The patterns of default policies, which would mean more in a file than they do here. */
    private final Set<String> defaults = new HashSet<>();

    private final PolicyEdits edits;
    private final SequencedMap<TopicPolicy, Fields> changes = new LinkedHashMap<>();
    private int added;

    TopicPolicySection(TopicRetentionActions retention) {
        this.retention = retention;
        edits = retention.edits();
        for (PolicyStatus status : retention.policies()) {
            existing.put(status.pattern(), status.policy());
            if (status.changedAtMs() == 0) {
                defaults.add(status.pattern());
            }
        }
    }

    @Override
    public Stream<Map<String, Object>> export() {
        return existing.values().stream()
                .filter(policy -> !defaults.contains(policy.pattern()))
                .map(policy -> {
                    Map<String, Object> entry =
                            new LinkedHashMap<>(Map.of(PATTERN, policy.pattern()));
                    entry.putAll(policy.fields());
                    return entry;
                });
    }

    @Override
    public Step plan(Fields entry) {
        entry.allowOnly(Stream.concat(Stream.of(PATTERN), TopicPolicy.FIELDS.stream()).toList());
        String pattern = entry.text(PATTERN);
        Map<String, String> limits =
                TopicPolicy.FIELDS.stream()
                        .filter(entry::has)
                        .collect(Collectors.toMap(name -> name, entry::text));
        TopicPolicy seen = existing.get(pattern);
        TopicPolicy desired = edits.apply(pattern, limits);
        entry.require(
                seen != null || existing.size() + ++added <= TopicPolicy.COUNT_MAX,
                PATTERN,
                Text.of(
                        "TOO_MANY_TOPIC_POLICIES",
                        "There can be {0} topic policies",
                        TopicPolicy.COUNT_MAX));
        if (!desired.equals(seen)) {
            changes.put(desired, entry);
        }
        return new Step(
                pattern,
                seen == null ? null : seen.fields(),
                desired.fields(),
                Text.EMPTY,
                this::applyAll);
    }

    @Override
    public void checkAll() {
        if (changes.isEmpty()) {
            return;
        }
        Fields first = changes.firstEntry().getValue();
        RetentionEffect effect =
                first.at(PATTERN, () -> retention.previewAll(List.copyOf(changes.keySet())));
        TopicPolicy culprit = culprit(effect);
        changes.getOrDefault(culprit, first)
                .require(
                        !effect.needsConsent(),
                        PATTERN,
                        Text.of(
                                "DEFINITION_POLICY_LOSS",
                                "Policy '{0}': {1}. To accept that, set the file's policies in the"
                                        + " console or with 'waystation retention set', the most"
                                        + " specific first",
                                culprit.pattern(),
                                effect.describe()));
    }

    /** Returns the most specific changed policy of a topic that would lose messages. */
    private TopicPolicy culprit(RetentionEffect effect) {
        return changes.keySet().stream()
                .filter(policy ->
                        effect.deletedIn().isEmpty()
                                ? policy.consumedAgeMs() != null
                                : PolicyEdits.covers(
                                        policy.pattern(), effect.deletedIn().getFirst()))
                .min(Comparator.comparing(TopicPolicy::pattern, TopicPolicy.PRECEDENCE))
                .orElse(changes.firstEntry().getKey());
    }

    /** The first step applies all changes, and leaves nothing for the others. */
    private void applyAll() {
        if (!changes.isEmpty()) {
            retention.putAll(List.copyOf(changes.keySet()));
            changes.clear();
        }
    }
}
