package io.waystation.management.messaging.summary;

import io.waystation.client.GroupOutcomes;
import io.waystation.internal.call.None;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.call.TopicCalls.Figures;
import io.waystation.internal.call.TopicName;
import io.waystation.internal.call.TopicState;
import io.waystation.internal.call.TopicSummary;
import io.waystation.management.ActionContext;
import io.waystation.management.ClientErrors;
import io.waystation.management.Endpoint;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.browse.BulkResend;
import io.waystation.spi.text.Text;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Summarizes topics and consumer groups on behalf of one user. Thread-safe; calls block. */
public final class Summaries {
    private final ActionContext context;
    private final Cluster cluster;
    private final ConsumerGroups groups;
    private final BulkResend resends;

    /**
     * What waits for one consumer group, in all its topics. An unknown number is -1.
     *
     * @param retrying the failed messages that wait for their next delivery
     * @param deadLetters the dead letters that nobody has redelivered or discarded
     * @param skipped the messages that the group's filters have rejected. Each master counts them
     *     since its node started
     */
    public record GroupSummary(
            String group, int members, long retrying, long deadLetters, long skipped) {}

    /**
     * The messages that deleting a topic discards, including scheduled and half messages.
     *
     * @param isComplete false if the number is a lower bound
     */
    public record Deletion(long messages, boolean isComplete) {}

    public Summaries(
            ActionContext context, Cluster cluster, ConsumerGroups groups, BulkResend resends) {
        this.context = context;
        this.cluster = cluster;
        this.groups = groups;
        this.resends = resends;
    }

    @Endpoint(
            route = "GET /topics/{name}/summary",
            action = "SEE_TOPICS",
            summary = "Returns a topic's size, waiting messages, refusals, limits and producers")
    public TopicSummary ofTopic(String topic) {
        return context.on(Resource.topic(topic))
                .read(
                        Topics.SEE_TOPICS,
                        () -> {
                            if (!cluster.hasTopic(topic)) {
                                throw cluster.absent(Rejection.NO_TOPIC, topic);
                            }
                            return read(topic);
                        });
    }

    /** Returns the states of the topics that the user may see, by name. */
    public Map<String, TopicState> ofAllTopics() {
        Predicate<Resource> isPermitted = context.permitted(Topics.SEE_TOPICS);
        return context.filtered()
                .read(
                        Topics.SEE_TOPICS,
                        () -> {
                            GroupOutcomes<TopicCalls.States> outcomes =
                                    cluster.callAll(TopicCalls.STATES, None.NONE);
                            Map<String, TopicState> states =
                                    TopicState.combine(
                                            outcomes.responses().values(),
                                            outcomes.failures().isEmpty());
                            states.keySet()
                                    .removeIf(topic -> !isPermitted.test(Resource.topic(topic)));
                            return states;
                        });
    }

    /** Returns whether a topic could be moved between broker groups. */
    public boolean hasSeveralBrokerGroups() {
        return context.filtered()
                .read(Topics.SEE_TOPICS, () -> cluster.brokerGroups().routes().size() > 1);
    }

    /** Returns the broker groups whose topics, consumer groups and messages are unknown now. */
    public List<String> unknownBrokerGroups() {
        return context.filtered().read(Topics.SEE_TOPICS, cluster::groupsWithoutMaster);
    }

    /** Counts what {@link Topics#delete} would discard. */
    public Deletion previewDelete(String topic) {
        return context.on(Resource.topic(topic))
                .preview(
                        Topics.DELETE_TOPIC,
                        () -> {
                            TopicSummary pending = read(topic);
                            long queued = cluster.admin().topicCount(topic).messages();
                            return new Deletion(
                                    queued + pending.scheduled() + pending.half(),
                                    pending.isComplete());
                        });
    }

    @Endpoint(
            route = "GET /groups/{name}/summary",
            action = "SEE_GROUPS",
            summary = "Counts a consumer group's members, waiting retries and pending dead letters")
    public GroupSummary ofGroup(String group) {
        return context.on(Resource.group(group))
                .read(ConsumerGroups.SEE_GROUPS, () -> summarize(group));
    }

    private GroupSummary summarize(String group) {
        GroupOutcomes<Figures> retries = figures(Names.RETRY_PREFIX + group);
        TopicSummary delayed = combine(retries);
        long skipped = retries.responses().values().stream().mapToLong(Figures::skipped).sum();
        return new GroupSummary(
                group,
                groups.members(group).size(),
                retrying(group, delayed),
                deadLetters(group),
                delayed.problems().isEmpty() ? skipped : -1);
    }

    private long deadLetters(String group) {
        BulkResend.DeadLetterCount count = resends.countDeadLetters(group);
        return count.isComplete() ? count.pending() : -1;
    }

    /** A retry is a scheduled message until it is due, and then lag in a retry topic. */
    private long retrying(String group, TopicSummary delayed) {
        long due =
                groups.progress(group).stream()
                        .filter(queue -> Names.isRetryTopic(queue.topic()))
                        .mapToLong(queue -> Math.max(0, queue.lag()))
                        .sum();
        return delayed.isComplete() ? delayed.scheduled() + due : -1;
    }

    private TopicSummary read(String topic) {
        return combine(figures(topic));
    }

    private GroupOutcomes<Figures> figures(String topic) {
        return cluster.callAll(TopicCalls.SUMMARY, new TopicName(topic));
    }

    private static TopicSummary combine(GroupOutcomes<Figures> outcomes) {
        List<Text> problems = new ArrayList<>();
        outcomes.failures()
                .forEach((group, cause) ->
                        problems.add(
                                Text.of(
                                        "TOPIC_SUMMARY_UNKNOWN",
                                        "The state of the topic in broker group {0} is unknown:"
                                                + " {1}",
                                        group,
                                        ClientErrors.text(cause))));
        return TopicSummary.combine(
                outcomes.responses().values().stream().map(Figures::summary).toList(), problems);
    }
}
