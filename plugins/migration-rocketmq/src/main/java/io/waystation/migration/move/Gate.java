package io.waystation.migration.move;

import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Findings;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TextTable;

import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a topic waits for before its next stage.
 *
 * @param blocker the condition that does not hold; empty if only time must pass
 * @param delay how long the stage and the {@code end} must have been unchanged
 * @param end a number that changes with every send to the former side; 0 if sends do not matter
 */
public record Gate(Optional<Text> blocker, Duration delay, long end) {

    /** RocketMQ's consumers act on a new route within 20 seconds. */
    private static final Duration REBALANCE = Duration.ofSeconds(25);

    /** An end that no topic has, so that the delay starts once all name servers serve the stage. */
    private static final long NOT_IN_FORCE = -1;

    /** Observes a topic that has not settled. Blocks. */
    public static Gate of(Survey survey, Migration migration, String topic) {
        Placement placement = migration.placement(topic);
        Duration routeLifetime = migration.source().routeLifetime();
        if (placement.ordered() && placement.pending()) {
            // A node that fails once the barrier is closed must not stop delivery.
            boolean requiresAll = placement.stage() == Stage.PREPARING && !placement.forced();
            Optional<Text> behind =
                    new NameServerCheck(survey.at(Side.WAYSTATION), topic, placement)
                            .problem(requiresAll);
            if (behind.isPresent()) {
                return new Gate(behind, routeLifetime, NOT_IN_FORCE);
            }
        }
        return placement.stage() == Stage.PREPARING
                ? preparing(survey, topic, placement, routeLifetime)
                : draining(survey, topic, placement, routeLifetime);
    }

    /** Describes the wait for the operator. */
    public Text reason() {
        return blocker.orElseGet(() ->
                Text.of("MIGRATION_WAIT_ROUTES", "Waiting until all clients follow the new route"));
    }

    private static Gate preparing(
            Survey survey, String topic, Placement placement, Duration routeLifetime) {
        Side target = placement.target();
        Optional<Text> missing = MoveChecks.missingConsumers(survey, topic, target);
        if (missing.isPresent() && !placement.forced()) {
            return new Gate(missing, Duration.ZERO, 0);
        }
        Set<String> brokers =
                survey.at(target).queues(topic).keySet().stream()
                        .map(MessageQueue::brokerName)
                        .collect(Collectors.toSet());
        Duration delay = placement.ordered() ? routeLifetime : Duration.ZERO;
        Set<String> unready = new TreeSet<>();
        for (Member member : survey.consumers(topic)) {
            // A clustering group has start offsets, whereas a broadcasting consumer starts a new
            // queue at its end.
            if (!placement.ordered()
                    && !(member.broadcasting() && survey.reaches(member, target))) {
                continue;
            }
            Optional<Member.Report> report = survey.report(member);
            if (report.isEmpty()) {
                delay = routeLifetime.plus(REBALANCE);
                continue;
            }
            Set<String> held =
                    report.get().offsets().keySet().stream()
                            .filter(queue -> queue.topic().equals(topic))
                            .map(MessageQueue::brokerName)
                            .collect(Collectors.toSet());
            if (placement.ordered()
                    ? !Collections.disjoint(held, brokers)
                    : !held.containsAll(brokers)) {
                unready.add(member.group());
            }
        }
        return new Gate(
                unready.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                Text.of(
                                        "MIGRATION_WAIT_REBALANCE",
                                        "Waiting until these groups rebalance: {0}",
                                        Findings.brief(unready))),
                delay,
                0);
    }

    private static Gate draining(
            Survey survey, String topic, Placement placement, Duration routeLifetime) {
        // Settling a rollback hides this cluster's queues, so nothing may be left for them.
        boolean hidesOrigin =
                placement.stage() == Stage.DRAINING && placement.target() == Side.ROCKETMQ;
        boolean hasDeferred = hidesOrigin && hasDeferred(survey.at(Side.WAYSTATION), topic);
        Backlog backlog = survey.backlog(placement.origin(), topic);
        Set<String> lagging = new TreeSet<>(backlog.byGroup().keySet());
        lagging.addAll(backlog.unknown());
        Optional<Text> blocker = Optional.empty();
        if (!lagging.isEmpty()) {
            blocker =
                    Optional.of(
                            Text.of(
                                    "MIGRATION_WAIT_BACKLOG",
                                    "Waiting until these groups have consumed the backlog at {0}:"
                                            + " {1}",
                                    placement.origin().product(),
                                    Findings.brief(lagging)));
        } else if (hasDeferred) {
            blocker =
                    Optional.of(
                            Text.of(
                                    "MIGRATION_WAIT_DEFERRED",
                                    "Waiting for scheduled messages and open transactions at"
                                            + " Waystation"));
        }
        return new Gate(blocker, routeLifetime, backlog.end());
    }

    /** Returns whether this cluster holds scheduled or half messages for a topic. */
    public static boolean hasDeferred(Brokers own, String topic) {
        return own
                .callAll(() ->
                        RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO)
                                .add("waitingFor", topic))
                .stream()
                .anyMatch(reply ->
                        !reply.decode(TextTable::decode)
                                .getOrDefault("waystation.waiting", "unknown")
                                .equals("0"));
    }
}
