package io.waystation.migration.finish;

import io.waystation.importer.ImportPlan;
import io.waystation.migration.assess.SourceDefinitions;
import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Client;
import io.waystation.migration.remote.Deferred;
import io.waystation.migration.remote.Findings;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.message.Names;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds what RocketMQ still holds or receives. A message is left there only if offsets show that it
 * was consumed; whatever cannot be known is a blocker. Blocks.
 */
record FinishChecks(Survey survey, Migration migration, Blockers blockers, long nowMs) {

    /** Returns the draining topics that only their own blockers keep from settling. */
    Set<String> run() {
        Brokers source = survey.at(Side.ROCKETMQ);
        Set<String> all = source.topics().keySet();
        checkClients();
        checkUnexplainedConsumers(all);
        Set<String> ofApplications = new SourceDefinitions(source, new ImportPlan()).readTopics();
        ofApplications.stream()
                .filter(topic -> !migration.topics().containsKey(topic))
                .forEach(this::addNotImported);
        // A failing message alternates between a queue and a delay, so check the delays on both
        // ends.
        checkDeferred(new Deferred(source));
        // An application may also read a topic that looks internal.
        Map<String, Backlog> backlogs =
                new BacklogCheck(survey, Side.ROCKETMQ, blockers)
                        .run(all.stream().filter(topic -> !Names.isDlqTopic(topic)).toList());
        checkDeferred(new Deferred(source));

        Set<String> explained = new HashSet<>();
        LateSends lateSends = new LateSends(survey, migration, blockers, nowMs);
        backlogs.forEach((topic, backlog) -> {
            if (ofApplications.contains(topic) || topic.equals(Names.CHECK_MAX_TIME_TOPIC)) {
                checkUnclaimed(topic, backlog);
            }
            boolean hasSender = lateSends.check(topic, backlog);
            if ((hasSender || !backlog.isDrained()) && areRoutesInForce(topic)) {
                explained.add(topic);
            }
        });
        addNotes();
        return explained;
    }

    private boolean areRoutesInForce(String topic) {
        Placement placement = migration.placement(topic);
        return placement.target() == Side.WAYSTATION
                && placement.stage() == Stage.DRAINING
                && nowMs - placement.sinceMs() > migration.source().routeLifetime().toMillis();
    }

    private void checkClients() {
        survey.clients().entrySet().stream()
                .filter(each -> !each.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.groupingBy(client -> client.kind() + ":" + client.group()))
                .forEach(this::addBehind);
        if (survey.at(Side.ROCKETMQ).producers().isEmpty()) {
            blockers.add("producers", Findings.producersUnknown());
        }
    }

    private void addBehind(String name, List<Client> clients) {
        blockers.add(name, Findings.clientsBehind(clients));
    }

    /** A consumer that assigns its own queues may neither name them nor commit offsets. */
    private void checkUnexplainedConsumers(Set<String> topics) {
        for (Member member : survey.sourceConsumers()) {
            if (survey.topicsOf(member).isEmpty()
                    && topics.stream()
                            .noneMatch(
                                    topic -> survey.subscribers(topic).contains(member.group()))) {
                blockers.add(
                        "unknown-consumer:" + member.group(),
                        Text.of(
                                "MIGRATION_CONSUMER_UNEXPLAINED",
                                "Group {0} is connected to RocketMQ, but names no topic and has no"
                                        + " offsets. Check that it has read what it needs there",
                                member.group()));
            }
        }
    }

    private void addNotImported(String topic) {
        blockers.add(
                "not-imported:" + topic,
                Text.of(
                        "MIGRATION_NOT_IMPORTED",
                        "Topics {0} were not imported, and remain at RocketMQ. Repeat"
                                + " 'waystation migrate start'",
                        topic));
    }

    private void checkUnclaimed(String topic, Backlog backlog) {
        if (backlog.unclaimed() > 0) {
            blockers.add(
                    "unread:" + topic,
                    Text.of(
                            "MIGRATION_UNCLAIMED",
                            "Topic {0} has messages at RocketMQ that no group is known to have"
                                    + " read: {1}",
                            topic,
                            backlog.unclaimed()));
        }
    }

    private void checkDeferred(Deferred deferred) {
        deferred.delayed().forEach((level, count) -> addScheduled("delay-level:" + level, count));
        addScheduled("timers", deferred.unsortedTimers());
        deferred.timers().forEach((topic, count) -> addScheduled("timers:" + topic, count));
        long transactions = deferred.transactions();
        if (transactions > 0) {
            blockers.add(
                    "transactions",
                    Text.of(
                            "MIGRATION_TRANSACTIONS_REMAIN",
                            "Transactions may be open at RocketMQ: up to {0}. Its next transaction"
                                    + " check updates this number",
                            transactions));
        }
        for (String key : deferred.obscuringSettings()) {
            blockers.add(
                    "setting:" + key,
                    Text.of(
                            "MIGRATION_UNCOUNTABLE",
                            "RocketMQ may hold messages that cannot be counted, because of its"
                                    + " setting {0}. Check there that none is left",
                            key));
        }
    }

    private void addScheduled(String name, long count) {
        if (count > 0) {
            blockers.add(
                    name,
                    Text.of(
                            "MIGRATION_SCHEDULED_REMAIN",
                            "Scheduled messages and retries remain at RocketMQ: {0}. They are"
                                    + " delivered only while the migration runs",
                            count));
        }
    }

    private void addNotes() {
        blockers.note(
                Text.of(
                        "MIGRATION_HISTORY",
                        "Consumed messages and consumed dead letters remain at RocketMQ"));
        blockers.note(
                Text.of(
                        "MIGRATION_UNKNOWABLE",
                        "It cannot be known whether stopped applications still have the old"
                            + " address, what stopped broadcasting consumers have read, or whether"
                            + " POP deliveries are unacknowledged"));
    }
}
