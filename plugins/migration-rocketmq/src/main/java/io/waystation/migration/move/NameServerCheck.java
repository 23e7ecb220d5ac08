package io.waystation.migration.move;

import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Findings;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.QueueData;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that this cluster's name servers serve a topic's current stage. One that is cut off from
 * the controller does not, and its clients would bypass a barrier.
 */
record NameServerCheck(Brokers own, String topic, Placement placement) {

    /**
     * Names those that serve another stage and, with {@code requiresAll}, those that serve none.
     * Blocks.
     */
    Optional<Text> problem(boolean requiresAll) {
        List<String> behind =
                own.servedRoutes(topic).entrySet().stream()
                        .filter(each ->
                                each.getValue()
                                        .map(route ->
                                                !route.queues().stream().allMatch(this::isAllowed))
                                        .orElse(requiresAll))
                        .map(Map.Entry::getKey)
                        .toList();
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Text.of(
                                "MIGRATION_NAME_SERVERS_BEHIND",
                                "The name servers {0} do not confirm the current routes, so their"
                                    + " clients could bypass the barrier. Start or reconnect these"
                                    + " nodes",
                                Findings.brief(behind)));
    }

    private boolean isAllowed(QueueData queues) {
        Side side =
                own.masters().containsKey(queues.brokerName()) ? Side.WAYSTATION : Side.ROCKETMQ;
        return ((queues.perm() & QueueData.PERM_WRITE) == 0 || side == placement.writer())
                && ((queues.perm() & QueueData.PERM_READ) == 0 || placement.reads(side));
    }
}
