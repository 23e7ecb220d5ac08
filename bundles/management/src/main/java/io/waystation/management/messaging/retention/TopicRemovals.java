package io.waystation.management.messaging.retention;

import io.waystation.management.ActionContext;
import io.waystation.management.ClientErrors;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.Topics;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells one operator which messages have left a topic, and why. Thread-safe. */
public final class TopicRemovals {
    private final ActionContext context;
    private final GroupRequests requests;

    /**
     * The messages that one broker group has removed for one reason. Times are in epoch ms.
     *
     * @param cause {@code AGE}, {@code SIZE}, {@code DISK}, {@code CONSUMED}, {@code POLICY},
     *     {@code OPERATOR}, {@code DISCARDED}, {@code RECALLED} or {@code TOPIC_DELETED}
     * @param origin the user, or the pattern of the policy; empty if there is none. A user is named
     *     only to those who may purge the topic
     * @param unread how many of the messages at least one reader had not consumed
     */
    public record Removal(
            String brokerGroup,
            String cause,
            String origin,
            long messages,
            long unread,
            long firstAtMs,
            long lastAtMs) {}

    /**
     * A topic's removals.
     *
     * @param removals the latest first; each is kept for 30 days after its latest message
     * @param unknownIn the broker groups whose removals are missing or incomplete
     * @param problems a sentence with the reason for each of those groups
     */
    public record Report(List<Removal> removals, List<String> unknownIn, List<Text> problems) {}

    private record OfGroup(String name, List<Removal> removals, Optional<Text> problem) {}

    public TopicRemovals(ActionContext context, Cluster cluster, GroupReader groups) {
        this.context = context;
        requests = new GroupRequests(cluster, groups);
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
        List<OfGroup> groups =
                Requests.map(
                        requests.groups().read().groups(), group -> read(group, topic, seesUsers));
        return new Report(
                groups.stream()
                        .flatMap(group -> group.removals.stream())
                        .sorted(Comparator.comparingLong(Removal::lastAtMs).reversed())
                        .toList(),
                groups.stream()
                        .filter(group -> group.problem.isPresent())
                        .map(OfGroup::name)
                        .toList(),
                groups.stream().flatMap(group -> group.problem.stream()).toList());
    }

    private OfGroup read(BrokerGroup group, String topic, boolean seesUsers) {
        Map<String, String> rows;
        try {
            rows = requests.query(group, "removals", Map.of("topic", topic));
        } catch (WaystationException e) {
            return unknown(group, ClientErrors.text(e));
        } catch (ManagementException e) {
            return unknown(group, e.text());
        }
        List<Removal> removals = new ArrayList<>();
        for (int i = 0; rows.containsKey(Integer.toString(i)); i++) {
            removals.add(
                    parse(group.name(), rows.getOrDefault(Integer.toString(i), ""), seesUsers));
        }
        return new OfGroup(group.name(), removals, problem(group.name(), rows));
    }

    private static OfGroup unknown(BrokerGroup group, Text cause) {
        Omissions.add(group.name());
        Text problem =
                Text.of(
                        "REMOVALS_UNKNOWN",
                        "The removals in broker group {0} are unknown: {1}",
                        group.name(),
                        cause);
        return new OfGroup(group.name(), List.of(), Optional.of(problem));
    }

    private static Optional<Text> problem(String group, Map<String, String> rows) {
        if (!Boolean.parseBoolean(rows.get("isRecording"))) {
            return Optional.of(
                    Text.of(
                            "REMOVALS_NOT_RECORDED",
                            "Broker group {0} records no removals until the upgrade of every site"
                                    + " is finalized",
                            group));
        }
        return Optional.ofNullable(rows.get("omitted"))
                .filter(count -> !count.equals("0"))
                .map(count ->
                        Text.of(
                                "REMOVALS_OMITTED",
                                "Broker group {0} has {1} older rows, which are not listed",
                                group,
                                count));
    }

    private static Removal parse(String group, String row, boolean seesUsers) {
        String[] fields = row.split(" ", 6);
        return new Removal(
                group,
                fields[0],
                fields.length < 6 || (!seesUsers && !fields[0].equals("POLICY")) ? "" : fields[5],
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]));
    }
}
