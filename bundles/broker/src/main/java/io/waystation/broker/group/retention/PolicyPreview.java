package io.waystation.broker.group.retention;

import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.settings.PolicySettings;
import io.waystation.broker.group.settings.TopicRetention;
import io.waystation.internal.call.PolicyCalls.Effect;
import io.waystation.internal.call.PolicyCalls.LimitChange;
import io.waystation.internal.call.PolicyCalls.Preview;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.store.QueueIndex;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Computes the effect of changing some policies together, with the steps that then enforce them.
 * Valid during one task on the group's executor.
 */
final class PolicyPreview {
    private final RetentionService.Parts parts;
    private final Scanners scanners;
    private final RetentionLimits limits;
    private final List<TopicPolicy> changes;
    private final PolicySettings before;
    private final PolicySettings after;
    private final List<TopicSettings> topics;

    PolicyPreview(
            RetentionService.Parts parts,
            Scanners scanners,
            RetentionLimits limits,
            PolicySettings before,
            List<TopicPolicy> changes) {
        this.parts = parts;
        this.scanners = scanners;
        this.limits = limits;
        this.before = before;
        this.changes = changes;
        after = before.with(changes);
        topics = parts.state().topics().stream().filter(this::isNamed).toList();
    }

    private boolean isNamed(TopicSettings topic) {
        return changes.stream()
                .anyMatch(policy -> TopicPolicies.matches(policy.pattern(), topic.name()));
    }

    /** Returns whether a size limit has to wait until the topics are measured. */
    boolean lacksSizes() {
        return changes.stream().anyMatch(policy -> policy.bytes() != null)
                && !topics.stream().allMatch(scanners.cutoffs()::isMeasured);
    }

    /** Returns the effect, given how far the group's own limits can delete now. */
    Preview result(long groupPositionMax, Function<TopicSettings, Stream<String>> unseenReaders) {
        Cutoffs added =
                scanners.cutoffs()
                        .of(limits, after, groupPositionMax)
                        .exceeding(scanners.cutoffs().of(limits, before, groupPositionMax));
        RetentionPlan plan = RetentionPlan.ofOperator(scanners.queues().cutOwn(added), "");
        List<String> names = topics.stream().map(TopicSettings::name).sorted().toList();
        return new Preview(
                effect(parts, scanners, names, plan),
                limitChanges(names),
                topics.stream()
                        .filter(topic -> deletedBytes(topic, plan.cuts()) > 0)
                        .map(TopicSettings::name)
                        .toList(),
                refused(plan.cuts()),
                topics.stream()
                        .filter(topic -> isUntilConsumed(topic.name()))
                        .flatMap(unseenReaders)
                        .distinct()
                        .toList());
    }

    /** Returns what a plan for some topics deletes. */
    static Effect effect(
            RetentionService.Parts parts,
            Scanners scanners,
            List<String> topics,
            RetentionPlan plan) {
        Unread unread = scanners.removals().count(plan).unread();
        return new Effect(
                parts.store().appliedPosition(),
                topics,
                plan.cuts().messages,
                plan.cuts().bytes,
                unread.messages(),
                unread.backlogs().stream()
                        .map(Unread.Backlog::consumerGroup)
                        .filter(group -> !group.isEmpty())
                        .distinct()
                        .toList());
    }

    private boolean isUntilConsumed(String topic) {
        return after.retentionOf(topic).consumedAgeMs() != TopicRetention.UNLIMITED;
    }

    /** Without a topic, the patterns themselves show what a future one would get. */
    private List<LimitChange> limitChanges(List<String> names) {
        Map<List<String>, List<String>> byLimits = new LinkedHashMap<>();
        for (String name :
                names.isEmpty() ? changes.stream().map(TopicPolicy::pattern).toList() : names) {
            byLimits.computeIfAbsent(
                            List.of(
                                    before.describe(name, limits.rules()),
                                    after.describe(name, limits.rules())),
                            _ -> new ArrayList<>())
                    .add(name);
        }
        return byLimits.entrySet().stream()
                .map(each ->
                        new LimitChange(
                                each.getValue(), each.getKey().getFirst(), each.getKey().getLast()))
                .toList();
    }

    /** Returns the topics that are at their quota even after the deletions. */
    private List<String> refused(Cuts cuts) {
        List<TopicSettings> limited =
                topics.stream()
                        .filter(topic ->
                                !Names.isRetry(topic.name()) && !Names.isDeadLetter(topic.name()))
                        .filter(topic -> after.quotaBytes(topic.name()) > 0)
                        .toList();
        if (limited.isEmpty()) {
            return List.of();
        }
        Function<TopicSettings, Long> used = parts.quotaUse().get();
        return limited.stream()
                .filter(topic ->
                        used.apply(topic) - deletedBytes(topic, cuts)
                                >= after.quotaBytes(topic.name()))
                .map(TopicSettings::name)
                .toList();
    }

    private long deletedBytes(TopicSettings topic, Cuts cuts) {
        long bytes = 0;
        for (Map.Entry<Long, Long> cut : cuts.of(topic).entrySet()) {
            QueueIndex queue = parts.store().queue(cut.getKey());
            bytes += Math.max(1, queue.bytesFrom(0) - queue.bytesFrom(cut.getValue()));
        }
        return bytes;
    }
}
