package io.waystation.migration.finish;

import io.waystation.management.core.connect.Requests;
import io.waystation.migration.move.Gate;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Client;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.message.Names;

import java.util.List;
import java.util.Map;

/** Finds what a cancellation would strand at Waystation. Blocks. */
record CancelChecks(Survey survey, Migration migration, Blockers blockers) {

    void run() {
        for (Map.Entry<Client, Boolean> each : survey.clients().entrySet()) {
            if (each.getValue()) {
                blockers.add(
                        each.getKey().kind() + ":" + each.getKey().group(),
                        Text.of(
                                "MIGRATION_CLIENTS_JOINED",
                                "Clients of {0} use Waystation's name servers, and would lose"
                                        + " RocketMQ's queues. Give them the old address first",
                                each.getKey().group()));
            }
        }
        checkRetries();
        Requests.map(
                        migration.topics().keySet(),
                        topic -> Map.entry(topic, hasHiddenMessages(topic)))
                .stream()
                .filter(Map.Entry::getValue)
                .forEach(each -> addHidden(each.getKey()));
        blockers.note(
                Text.of(
                        "MIGRATION_IMPORTS_STAY",
                        "The imported topics, groups and users, and any dead letters, remain at"
                                + " Waystation"));
    }

    private void checkRetries() {
        Brokers own = survey.at(Side.WAYSTATION);
        List<String> retries =
                survey.sourceGroups().stream()
                        .map(Names::retryTopic)
                        .filter(own.topics()::containsKey)
                        .toList();
        for (String topic : retries) {
            if (Gate.hasDeferred(own, topic)) {
                blockers.add(
                        "timers:" + topic,
                        Text.of(
                                "MIGRATION_RETRIES_REMAIN",
                                "Retries are scheduled at Waystation: {0}. Only consumers with its"
                                        + " name servers get them",
                                topic));
            }
        }
        var _ = new BacklogCheck(survey, Side.WAYSTATION, blockers).run(retries);
    }

    /** The console, gRPC clients and JMS links write to this cluster's queues at every stage. */
    private boolean hasHiddenMessages(String topic) {
        Brokers own = survey.at(Side.WAYSTATION);
        if (Gate.hasDeferred(own, topic)) {
            return true;
        }
        if (migration.placement(topic).equals(Placement.INITIAL)) {
            return own.messages(topic) > 0;
        }
        // Broadcasting consumers have forgotten their offsets in the hidden queues.
        return survey.backlog(Side.WAYSTATION, topic).byGroup().keySet().stream()
                .anyMatch(group -> survey.members(group).stream().noneMatch(Member::broadcasting));
    }

    private void addHidden(String topic) {
        blockers.add(
                "hidden:" + topic,
                Text.of(
                        "MIGRATION_HIDDEN_REMAIN",
                        "Topics {0} have unconsumed messages at Waystation. Switch them and roll"
                                + " them back, to deliver these",
                        topic));
    }
}
