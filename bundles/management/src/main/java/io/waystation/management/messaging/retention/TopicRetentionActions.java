package io.waystation.management.messaging.retention;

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
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.messaging.ConsumerGroups;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
    private final GroupRequests requests;

    public TopicRetentionActions(ActionContext context, Cluster cluster, GroupReader groups) {
        this.context = context;
        requests = new GroupRequests(cluster, groups);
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
                    Map<String, Map<String, DataSetting>> byGroup = requests.policies();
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
                .preview(PURGE_TOPIC, () -> previewPurge(topic, purgedMasters()))
                .restrictedTo(context.permitted(ConsumerGroups.SEE_GROUPS));
    }

    /**
     * Deletes a topic's messages, read or not. Idempotent.
     *
     * @param positions those of the preview, so that later messages stay
     */
    @Endpoint(
            route = "POST /topics/{name}/purge",
            action = "PURGE_TOPIC",
            summary = "Deletes a topic's messages, read or not, up to the previewed positions")
    public RetentionEffect purge(String topic, Map<String, Long> positions) {
        return context.on(Resource.topic(topic))
                .apply(
                        PURGE_TOPIC,
                        new Change(topic, "", "before " + positions),
                        () -> {
                            Map<String, String> masters = purgedMasters();
                            Map<String, Long> ends = previewPurge(topic, masters).positions();
                            requests.requirePositions(positions, ends.keySet());
                            return requests.send(
                                    masters,
                                    "purge",
                                    group ->
                                            Map.of(
                                                    "topic",
                                                    topic,
                                                    "position",
                                                    String.valueOf(positions.get(group)),
                                                    "origin",
                                                    context.user()));
                        })
                .restrictedTo(context.permitted(ConsumerGroups.SEE_GROUPS));
    }

    private RetentionEffect previewPurge(String topic, Map<String, String> masters) {
        RetentionEffect effect =
                requests.send(masters, "previewPurge", _ -> Map.of("topic", topic));
        if (effect.topics() == 0) {
            throw requests.cluster().absent(Rejection.UNKNOWN_TOPIC, topic);
        }
        return effect;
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
                SEE_TOPIC_POLICIES,
                () -> new PolicyEdits(latest(requests.policies()), requests::longestAgeMs));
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
        Map<String, String> masters = requests.masters();
        Map<String, String> fields = request(policies, edits);
        String subject = policies.size() == 1 ? "Policy" : "Policies";
        RetentionEffect effect = requests.send(masters, "preview" + subject, _ -> fields);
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
        RetentionEffect _ = requests.send(masters, "set" + subject, _ -> fields);
        return effect;
    }

    /** Returns the fields of the request to the masters. */
    private Map<String, String> request(List<TopicPolicy> policies, PolicyEdits edits) {
        long version =
                policies.stream()
                        .mapToLong(each ->
                                edits.stored().getOrDefault(each.pattern(), UNSET).version() + 1)
                        .reduce(System.currentTimeMillis(), Math::max);
        Map<String, String> fields = new HashMap<>();
        fields.put("topic", patterns(policies));
        fields.put("origin", context.user());
        fields.put("version", Long.toString(version));
        if (policies.size() == 1) {
            fields.put("policy", policies.getFirst().text());
        } else {
            fields.put(
                    "policies",
                    policies.stream()
                            .map(each -> each.pattern() + " " + each.text())
                            .collect(Collectors.joining("\n")));
        }
        return fields;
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

    /** A purge frees space, so it must not wait for a broker group that is down. */
    private Map<String, String> purgedMasters() {
        return requests.respondingMasters();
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
