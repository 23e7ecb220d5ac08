package io.waystation.migration.move;

import io.waystation.management.core.connect.Requests;
import io.waystation.migration.remote.Client;
import io.waystation.migration.remote.Findings;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.TopicConfig;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The preconditions of a move: no consumer may miss a message, or get one out of order. Blocks. */
final class MoveChecks {
    private final Survey survey;
    private final Side target;
    private final Findings findings;
    private final Map<String, TopicConfig> targetTopics;

    MoveChecks(Survey survey, Side target, Findings findings) {
        this.survey = survey;
        this.target = target;
        this.findings = findings;
        targetTopics = survey.at(target).topics();
        findings.requireDistinctNames(survey);
    }

    /** Returns whether a topic's settings or one of its consumers ask for order. */
    boolean isOrdered(String topic) {
        TopicConfig config = targetTopics.get(topic);
        return (config != null
                        && (config.order()
                                || "FIFO".equals(config.attributes().get("message.type"))))
                || Requests.map(survey.consumers(topic), survey::report).stream()
                        .flatMap(Optional::stream)
                        .anyMatch(Member.Report::orderly);
    }

    void check(String topic, Placement now, boolean ordered) {
        if (!targetTopics.containsKey(topic)) {
            findings.obstacle(
                    Text.of(
                            "MIGRATION_TOPIC_MISSING",
                            "Topic {0} does not exist at {1}. Create it there",
                            topic,
                            target.product()));
        }
        missingConsumers(survey, topic, target).ifPresent(findings::risk);
        for (Member member : survey.consumers(topic)) {
            if (survey.isPop(member)) {
                findings.risk(
                        Text.of(
                                "MIGRATION_POP_CONSUMER",
                                "Group {0} uses POP or broker-side assignment, and would read only"
                                        + " one side of topic {1}. Run it with clientRebalance=true"
                                        + " until the migration ends",
                                member.group(),
                                topic));
            }
            if (member.broadcasting() && ordered) {
                findings.risk(
                        Text.of(
                                "MIGRATION_BROADCAST_BARRIER",
                                "Broadcasting group {0} would skip the messages of {1} behind a"
                                    + " barrier. Pause the producers until the topic is drained,"
                                    + " and force a move that is not ordered",
                                member.group(),
                                topic));
            }
        }
        if (ordered) {
            new NameServerCheck(survey.at(Side.WAYSTATION), topic, now)
                    .problem(true)
                    .ifPresent(findings::risk);
        }
        List<String> offline = survey.absentGroups(topic);
        if (!offline.isEmpty()) {
            checkOffline(topic, offline, ordered);
        }
        if (now.stage() == Stage.BARRIER
                || (ordered && now.reads(target) && survey.backlog(target, topic).total() > 0)) {
            findings.risk(
                    Text.of(
                            "MIGRATION_STILL_DRAINING",
                            "The previous move of topic {0} is not drained, so order would be lost."
                                    + " Wait for it",
                            topic));
        }
    }

    /** Names the consumers of a topic that are not connected to a side. */
    static Optional<Text> missingConsumers(Survey survey, String topic, Side side) {
        List<String> missing =
                survey.consumers(topic).stream()
                        .filter(member -> !survey.reaches(member, side))
                        .map(member -> member.group() + " (" + member.clientId() + ")")
                        .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Text.of(
                                "MIGRATION_CONSUMERS_BEHIND",
                                "These consumers of topic {0} would miss its queues at {1}: {2}."
                                    + " Give them Waystation's name-server address, and keys that"
                                    + " both sides accept",
                                topic,
                                side.product(),
                                Findings.brief(missing)));
    }

    private void checkOffline(String topic, List<String> groups, boolean ordered) {
        String names = Findings.brief(groups);
        if (target == Side.WAYSTATION && survey.hasProxy()) {
            findings.risk(
                    Text.of(
                            "MIGRATION_MAYBE_GRPC",
                            "Groups {0} may consume topic {1} through RocketMQ's proxy. Start a"
                                + " second set of them on Waystation's gRPC port, then force the"
                                + " switch",
                            names,
                            topic));
        } else if (ordered) {
            findings.risk(
                    Text.of(
                            "MIGRATION_OFFLINE_BARRIER",
                            "Groups {0} have offsets in topic {1} but no connected consumer of it,"
                                    + " and its barrier would wait for them. Start them, or delete"
                                    + " their offsets on both sides",
                            names,
                            topic));
        } else {
            findings.note(
                    Text.of(
                            "MIGRATION_OFFLINE",
                            "Groups {0} have offsets in topic {1}, but no connected consumer of it."
                                + " They must use Waystation's name servers to get all messages",
                            names,
                            topic));
        }
    }

    /** RocketMQ does not record which topics a producer sends to, so every producer counts. */
    void checkProducers(boolean ordered) {
        if (target != Side.WAYSTATION) {
            return;
        }
        Map<Client, Boolean> producers = survey.producers();
        if (ordered) {
            findings.requireJoined(survey, producers);
        } else if (producers.containsValue(false)) {
            findings.note(
                    Text.of(
                            "MIGRATION_PRODUCERS_STAY",
                            "Some producers have not joined. With the old name servers, they keep"
                                    + " sending to RocketMQ, where consumers still read. With"
                                    + " Waystation's, check that its brokers accept their keys"));
        }
    }
}
