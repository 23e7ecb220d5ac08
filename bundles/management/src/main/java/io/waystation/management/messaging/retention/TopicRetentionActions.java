package io.waystation.management.messaging.retention;

import io.waystation.client.GroupOutcomes;
import io.waystation.internal.call.None;
import io.waystation.internal.call.PolicyCalls;
import io.waystation.internal.call.PolicyCalls.Effect;
import io.waystation.internal.call.PolicyCalls.Policies;
import io.waystation.internal.call.PolicyCalls.Preview;
import io.waystation.internal.call.PolicyCalls.Purge;
import io.waystation.internal.call.PolicyCalls.Replace;
import io.waystation.internal.call.RetentionCalls;
import io.waystation.internal.call.RetentionReport;
import io.waystation.internal.call.TopicName;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.ConsumerGroups;

import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Manages topic policies and purges topics on behalf of one operator. Every master checks a change
 * before any makes it, and it is in force when its method returns. Thread-safe.
 */
public final class TopicRetentionActions {
    public static final Action SEE_TOPIC_POLICIES = Action.of("SEE_TOPIC_POLICIES", Role.VIEWER);
    public static final Action PUT_TOPIC_POLICY =
            Action.of("PUT_TOPIC_POLICY", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action DELETE_TOPIC_POLICY =
            Action.of("DELETE_TOPIC_POLICY", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action PURGE_TOPIC =
            Action.of("PURGE_TOPIC", Role.OPERATOR).previewedBy(Role.VIEWER).byName();

    private static final DataSetting UNSET = new DataSetting("", 0, "", true);

    private final ActionContext context;
    private final Cluster cluster;

    public TopicRetentionActions(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Returns the policies, the most specific first. */
    @Endpoint(
            route = "GET /topic-policies",
            action = "SEE_TOPIC_POLICIES",
            summary = "Lists the retention and storage quotas of topics")
    public List<PolicyStatus> policies() {
        return context.read(
                SEE_TOPIC_POLICIES,
                () -> {
                    Map<String, Map<String, DataSetting>> byGroup = stored();
                    return latest(byGroup).entrySet().stream()
                            .filter(each -> !each.getValue().value().isEmpty())
                            .map(each ->
                                    PolicyStatus.of(
                                            each.getKey(),
                                            each.getValue(),
                                            lacking(byGroup, each.getKey(), each.getValue())))
                            .toList();
                });
    }

    /**
     * Creates or changes a policy. The limits that are not named stay {@linkplain PolicyEdits in
     * force}.
     *
     * @param limits the {@linkplain TopicPolicy#FIELDS limits} to change; an empty text removes one
     * @param acceptLoss whether to proceed if the effect {@linkplain RetentionEffect#needsConsent
     *     needs consent}
     */
    @Endpoint(
            route = "POST /topic-policies",
            action = "PUT_TOPIC_POLICY",
            summary =
                    "Changes a policy's age, size, untilConsumed or quota, and keeps its other"
                            + " limits")
    public RetentionEffect put(
            String pattern,
            Map<String, String> limits,
            @Default("false") boolean preview,
            @Default("false") boolean acceptLoss) {
        return change(PUT_TOPIC_POLICY, pattern, limits, preview, acceptLoss);
    }

    @Endpoint(
            route = "DELETE /topic-policies",
            action = "DELETE_TOPIC_POLICY",
            summary =
                    "Deletes a policy, whose topics then follow a wider one or their broker group")
    public RetentionEffect delete(
            String pattern,
            @Default("false") boolean preview,
            @Default("false") boolean acceptLoss) {
        return change(DELETE_TOPIC_POLICY, pattern, Map.of(), preview, acceptLoss);
    }

    @Endpoint(
            route = "GET /topics/{name}/purge",
            action = "PURGE_TOPIC",
            summary = "Returns what a purge would delete")
    public RetentionEffect previewPurge(String topic) {
        return context.on(Resource.topic(topic))
                .preview(PURGE_TOPIC, () -> effectOfPurge(topic))
                .restrictedTo(context.permitted(ConsumerGroups.SEE_GROUPS));
    }

    /**
     * Deletes a topic's messages, read or not. Idempotent.
     *
     * @param positions those of the preview, so that later messages stay
     * @param permanent whether to free their space at once, instead of keeping them for an undelete
     */
    @Endpoint(
            route = "POST /topics/{name}/purge",
            action = "PURGE_TOPIC",
            summary = "Deletes a topic's messages, read or not, up to the previewed positions")
    public RetentionEffect purge(
            String topic, Map<String, Long> positions, @Default("false") boolean permanent) {
        return context.on(Resource.topic(topic))
                .apply(
                        PURGE_TOPIC,
                        new Change(
                                topic, "", "before " + positions + (permanent ? " permanent" : "")),
                        () -> purgeBefore(topic, positions, permanent))
                .restrictedTo(context.permitted(ConsumerGroups.SEE_GROUPS));
    }

    /** A purge frees space, so it omits a broker group that is down. */
    private RetentionEffect effectOfPurge(String topic) {
        TopicName name = new TopicName(topic);
        RetentionEffect effect =
                RetentionEffect.ofPurge(
                        cluster.awaitKnown(group ->
                                cluster.call(group.master(), PolicyCalls.PREVIEW_PURGE, name)));
        if (effect.topics() == 0) {
            throw cluster.absent(Rejection.UNKNOWN_TOPIC, topic);
        }
        return effect;
    }

    private RetentionEffect purgeBefore(
            String topic, Map<String, Long> positions, boolean isPermanent) {
        Set<String> groups = effectOfPurge(topic).positions().keySet();
        requirePositions(cluster, positions, groups);
        String user = context.user();
        Map<String, Effect> effects = new TreeMap<>();
        cluster.brokerGroups()
                .change(
                        groups,
                        group -> {
                            Purge purge =
                                    new Purge(
                                            topic,
                                            positions.getOrDefault(group.name(), 0L),
                                            user,
                                            isPermanent);
                            effects.put(
                                    group.name(),
                                    cluster.call(group.master(), PolicyCalls.PURGE, purge));
                        });
        return RetentionEffect.ofPurge(effects);
    }

    /** Checks that a request has the log positions of its preview, for each group that responds. */
    static void requirePositions(
            Cluster cluster, Map<String, Long> positions, Set<String> responding) {
        if (!positions.keySet().containsAll(responding)
                || !cluster.brokerGroups().routes().keySet().containsAll(positions.keySet())
                || positions.values().stream().anyMatch(each -> each == null || each < 0)) {
            throw Reason.INVALID
                    .because(
                            "PURGE_POSITIONS",
                            "The positions must be those of a preview, one for each broker group")
                    .at("positions");
        }
    }

    private RetentionEffect change(
            Action action,
            String pattern,
            Map<String, String> limits,
            boolean isPreview,
            boolean acceptsLoss) {
        PolicyEdits edits = edits();
        Supplier<RetentionEffect> work =
                () -> {
                    TopicPolicy next =
                            action.equals(DELETE_TOPIC_POLICY)
                                    ? deleted(edits.current(pattern))
                                    : edits.apply(pattern, limits);
                    return store(List.of(next), edits, isPreview, acceptsLoss);
                };
        return isPreview
                ? context.preview(action, work)
                : context.apply(
                        action,
                        new Change(
                                pattern,
                                edits.stored().getOrDefault(pattern, UNSET).value(),
                                limits.isEmpty() ? "" : new TreeMap<>(limits).toString()),
                        work);
    }

    /** Returns the current policies, from which changed ones are derived. */
    public PolicyEdits edits() {
        return context.read(
                SEE_TOPIC_POLICIES, () -> new PolicyEdits(latest(stored()), this::longestAgeMs));
    }

    /** Returns the effect of {@link #putAll}. */
    public RetentionEffect previewAll(List<TopicPolicy> policies) {
        PolicyEdits edits = edits();
        return context.preview(PUT_TOPIC_POLICY, () -> store(policies, edits, true, false));
    }

    /**
     * Sets several policies as one change in each broker group.
     *
     * @throws ManagementException CONFLICT if their effect {@linkplain RetentionEffect#needsConsent
     *     needs consent}
     */
    public void putAll(List<TopicPolicy> policies) {
        PolicyEdits edits = edits();
        RetentionEffect _ =
                context.apply(
                        PUT_TOPIC_POLICY,
                        new Change(
                                patterns(policies),
                                join(policies, each -> edits.current(each.pattern()).text()),
                                join(policies, TopicPolicy::text)),
                        () -> store(policies, edits, false, false));
    }

    private RetentionEffect store(
            List<TopicPolicy> policies, PolicyEdits edits, boolean isPreview, boolean acceptsLoss) {
        Policies all = new Policies(policies);
        Map<String, Preview> previews = cluster.requireAll(PolicyCalls.PREVIEW, all);
        RetentionEffect effect = RetentionEffect.ofPolicies(previews);
        if (isPreview) {
            return effect;
        }
        if (effect.needsConsent() && !acceptsLoss) {
            throw Reason.CONFLICT.because(
                    "TOPIC_POLICY_LOSS",
                    "Policy '{0}': {1}. Preview the change, and accept it with --yes or acceptLoss",
                    patterns(policies),
                    effect.describe());
        }
        long version =
                policies.stream()
                        .mapToLong(each ->
                                edits.stored().getOrDefault(each.pattern(), UNSET).version() + 1)
                        .reduce(System.currentTimeMillis(), Math::max);
        Replace replace = new Replace(all, version, context.user());
        cluster.brokerGroups()
                .change(
                        previews.keySet(),
                        group -> cluster.call(group.master(), PolicyCalls.REPLACE, replace));
        return effect;
    }

    private static String patterns(List<TopicPolicy> policies) {
        return join(policies, TopicPolicy::pattern);
    }

    private static String join(List<TopicPolicy> policies, Function<TopicPolicy, String> text) {
        return policies.stream().map(text).collect(Collectors.joining(", "));
    }

    private static TopicPolicy deleted(TopicPolicy before) {
        if (before.text().isEmpty()) {
            throw Reason.NOT_FOUND.because(
                    "NO_TOPIC_POLICY", "There is no topic policy {0}", before.pattern());
        }
        return TopicPolicy.parse(before.pattern(), "");
    }

    /**
     * Returns each broker group's policies by pattern. An unknown group has none, so that every
     * policy is pending there. At least one group must respond.
     */
    private Map<String, Map<String, DataSetting>> stored() {
        GroupOutcomes<PolicyCalls.Stored> outcomes = cluster.callAll(PolicyCalls.LIST, None.NONE);
        Map<String, Map<String, DataSetting>> byGroup = new TreeMap<>();
        cluster.brokerGroups()
                .known(outcomes)
                .forEach((group, stored) -> byGroup.put(group, stored.byPattern()));
        outcomes.failures().keySet().forEach(group -> byGroup.put(group, Map.of()));
        return byGroup;
    }

    /** Returns the longest age limit of the broker groups, or 0 if one has none. */
    private long longestAgeMs() {
        LongSummaryStatistics hours =
                cluster.requireAll(RetentionCalls.STATUS, None.NONE).values().stream()
                        .mapToLong(RetentionReport::retentionHours)
                        .summaryStatistics();
        return hours.getMin() == 0 ? 0 : TimeUnit.HOURS.toMillis(hours.getMax());
    }

    private static Map<String, DataSetting> latest(Map<String, Map<String, DataSetting>> byGroup) {
        Map<String, DataSetting> latest = new TreeMap<>(TopicPolicy.PRECEDENCE);
        BinaryOperator<DataSetting> later =
                BinaryOperator.maxBy(Comparator.comparingLong(DataSetting::version));
        for (Map<String, DataSetting> policies : byGroup.values()) {
            policies.forEach((pattern, setting) -> latest.merge(pattern, setting, later));
        }
        return latest;
    }

    private static List<String> lacking(
            Map<String, Map<String, DataSetting>> byGroup, String pattern, DataSetting setting) {
        return byGroup.entrySet().stream()
                .filter(group -> !setting.withRequested(true).equals(group.getValue().get(pattern)))
                .map(Map.Entry::getKey)
                .toList();
    }
}
