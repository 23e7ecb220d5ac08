package io.waystation.migration.move;

import io.waystation.management.core.connect.Requests;
import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Deferred;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.SourceQueues;
import io.waystation.migration.state.Side;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Withdraws RocketMQ's drained queues from the routes of switched topics, because consumers share
 * empty queues like any others. It offers them again as soon as a message arrives in one
 * (docs/design/plugins.md#evidence-for-a-drained-topic). Blocks. Not thread-safe.
 */
final class OldQueues {
    private record Observation(String topic, SourceQueues wanted, long end) {}

    private final Stopwatches idle = new Stopwatches(System::nanoTime);

    /** Returns the placements to change. */
    Map<String, Placement> check(Migration migration, Survey survey) {
        List<String> topics =
                migration.topics().keySet().stream()
                        .filter(topic -> isUndecided(migration.placement(topic)))
                        .toList();
        idle.retain(Set.copyOf(topics));
        Map<String, Placement> changes = new TreeMap<>();
        if (topics.isEmpty()) {
            return changes;
        }
        long readNs = System.nanoTime();
        Set<String> withTimers = new Deferred(survey.at(Side.ROCKETMQ)).timers().keySet();
        for (Observation seen :
                Requests.map(topics, topic -> observe(survey, topic, withTimers.contains(topic)))) {
            Placement now = migration.placement(seen.topic);
            boolean hasLasted =
                    idle.hasLasted(seen.topic, seen, readNs, migration.source().routeLifetime());
            if (seen.wanted != now.sourceQueues()
                    && (hasLasted || seen.wanted != SourceQueues.WITHDRAWN)) {
                changes.put(seen.topic, now.with(seen.wanted));
            }
        }
        return changes;
    }

    private static boolean isUndecided(Placement placement) {
        return placement.settledAt(Side.WAYSTATION)
                && placement.sourceQueues() != SourceQueues.KEPT;
    }

    private static Observation observe(Survey survey, String topic, boolean hasTimers) {
        // These would forget their place in a withdrawn queue, and they share no queues anyway.
        if (survey.consumers(topic).stream().anyMatch(OldQueues::keepsOwnOffsets)) {
            return new Observation(topic, SourceQueues.KEPT, 0);
        }
        Backlog backlog = survey.backlog(Side.ROCKETMQ, topic);
        boolean isIdle = !hasTimers && backlog.isDrained() && !lacksOffset(survey, backlog);
        return new Observation(
                topic, isIdle ? SourceQueues.WITHDRAWN : SourceQueues.OFFERED, backlog.end());
    }

    private static boolean keepsOwnOffsets(Member member) {
        return member.broadcasting() || member.assignsItself();
    }

    /**
     * Once a queue's first messages have expired, a group without an offset starts at its end. It
     * would skip what arrives while the queue is withdrawn.
     */
    private static boolean lacksOffset(Survey survey, Backlog backlog) {
        return backlog.offsets().entrySet().stream()
                .filter(group -> !survey.members(group.getKey()).isEmpty())
                .anyMatch(group ->
                        backlog.queues().entrySet().stream()
                                .anyMatch(queue ->
                                        queue.getValue().minOffset() > 0
                                                && group.getValue().getOrDefault(queue.getKey(), 0L)
                                                        <= 0));
    }
}
