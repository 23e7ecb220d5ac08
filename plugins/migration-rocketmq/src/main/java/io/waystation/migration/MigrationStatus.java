package io.waystation.migration;

import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Requests;
import io.waystation.migration.move.Gate;
import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Links;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The observed state of the migration.
 *
 * @param from RocketMQ's name servers; empty if no migration is running
 * @param nameServers the address that applications must change to
 * @param clients RocketMQ's connected clients, beginning with those that have not joined
 * @param problem why clients and backlogs are unknown; empty if they are known
 */
public record MigrationStatus(
        boolean running,
        String from,
        String nameServers,
        List<TopicState> topics,
        List<ClientState> clients,
        Text problem) {

    /**
     * A topic of the migration.
     *
     * @param writesTo the side that takes new messages
     * @param backlog the unconsumed messages at RocketMQ or, during a rollback, at Waystation; -1
     *     if unknown
     * @param waitsFor what the next stage needs; empty once the topic has settled
     */
    public record TopicState(
            String topic,
            Side target,
            Side writesTo,
            Stage stage,
            boolean ordered,
            long backlog,
            Text waitsFor) {}

    /**
     * A client of RocketMQ.
     *
     * @param kind {@code producer} or {@code consumer}
     * @param joined whether this cluster's brokers know it too
     */
    public record ClientState(
            String kind, String group, String clientId, String address, boolean joined) {}

    static MigrationStatus idle(String nameServers) {
        return new MigrationStatus(false, "", nameServers, List.of(), List.of(), Text.EMPTY);
    }

    /** Asks both sides. Blocks. */
    static MigrationStatus observe(Migration migration, Links links, String nameServers) {
        String from = migration.source().toString();
        Set<String> topics = migration.topics().keySet();
        try {
            Survey survey = links.survey(migration);
            List<ClientState> clients = new ArrayList<>();
            survey.clients()
                    .forEach((client, joined) ->
                            clients.add(
                                    new ClientState(
                                            client.kind(),
                                            client.group(),
                                            client.clientId(),
                                            client.address(),
                                            joined)));
            clients.sort(Comparator.comparing(ClientState::joined));
            return new MigrationStatus(
                    true,
                    from,
                    nameServers,
                    Requests.map(topics, topic -> observe(survey, migration, topic)),
                    clients,
                    Text.EMPTY);
        } catch (ManagementException e) {
            return new MigrationStatus(
                    true,
                    from,
                    nameServers,
                    topics.stream()
                            .map(topic -> state(topic, migration.placement(topic), -1, Text.EMPTY))
                            .toList(),
                    List.of(),
                    e.text());
        }
    }

    private static TopicState observe(Survey survey, Migration migration, String topic) {
        Placement placement = migration.placement(topic);
        boolean isSettled = placement.stage() == Stage.SETTLED;
        Backlog backlog = survey.backlog(isSettled ? Side.ROCKETMQ : placement.origin(), topic);
        return state(
                topic,
                placement,
                backlog.unknown().isEmpty() ? backlog.total() : -1,
                isSettled ? Text.EMPTY : Gate.of(survey, migration, topic).reason());
    }

    private static TopicState state(
            String topic, Placement placement, long backlog, Text waitsFor) {
        return new TopicState(
                topic,
                placement.target(),
                placement.writer(),
                placement.stage(),
                placement.ordered(),
                backlog,
                waitsFor);
    }
}
