package io.waystation.management.messaging.retention;

import io.waystation.client.GroupOutcomes;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.RetentionCalls;
import io.waystation.internal.call.RetentionCalls.Removal;
import io.waystation.internal.call.RetentionCalls.Removals;
import io.waystation.internal.call.TopicName;
import io.waystation.management.ActionContext;
import io.waystation.management.ClientErrors;
import io.waystation.management.Endpoint;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.Topics;
import io.waystation.spi.text.Text;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tells one operator which messages have left a topic, and why. Thread-safe. */
public final class TopicRemovals {
    private final ActionContext context;
    private final Cluster cluster;

    /**
     * A topic's removals.
     *
     * @param removals the latest first; each is kept for 30 days after its latest message
     * @param unknownIn the broker groups whose removals are missing or incomplete
     * @param problems a sentence with the reason for each of those groups
     */
    public record Report(List<Removal> removals, List<String> unknownIn, List<Text> problems) {}

    public TopicRemovals(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    @Endpoint(
            route = "GET /topics/{name}/removals",
            action = "SEE_TOPICS",
            summary = "Returns how many messages have left a topic, which may be deleted, and why")
    public Report of(String topic) {
        return context.on(Resource.topic(topic)).read(Topics.SEE_TOPICS, () -> read(topic));
    }

    private Report read(String topic) {
        boolean seesUsers =
                context.permitted(TopicRetentionActions.PURGE_TOPIC).test(Resource.topic(topic));
        GroupOutcomes<Removals> outcomes =
                cluster.callAll(RetentionCalls.REMOVALS, new TopicName(topic));
        SortedMap<String, Text> problems = new TreeMap<>();
        outcomes.failures().forEach((group, cause) -> problems.put(group, unknown(group, cause)));
        outcomes.responses()
                .forEach((group, response) -> {
                    if (response.omitted() > 0) {
                        problems.put(group, omitted(group, response.omitted()));
                    }
                });
        return new Report(
                outcomes.responses().values().stream()
                        .flatMap(response -> response.removals().stream())
                        .map(removal -> seesUsers ? removal : removal.withoutUser())
                        .sorted(Comparator.comparingLong(Removal::lastAtMs).reversed())
                        .toList(),
                List.copyOf(problems.keySet()),
                List.copyOf(problems.values()));
    }

    private static Text unknown(String group, WaystationException cause) {
        return Text.of(
                "REMOVALS_UNKNOWN",
                "The removals in broker group {0} are unknown: {1}",
                group,
                ClientErrors.text(cause));
    }

    private static Text omitted(String group, int rows) {
        return Text.of(
                "REMOVALS_OMITTED",
                "Broker group {0} has {1} older rows, which are not listed",
                group,
                rows);
    }
}
