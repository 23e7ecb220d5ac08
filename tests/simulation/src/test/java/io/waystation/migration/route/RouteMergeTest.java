package io.waystation.migration.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.SourceQueues;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

final class RouteMergeTest {
    private final RouteMerge both = new RouteMerge(route("old"), route("new"));

    private static TopicRouteData route(String broker) {
        return new TopicRouteData(
                List.of(new BrokerData("cluster", broker, Map.of(0L, broker + ":1"), null)),
                List.of(new QueueData(broker, 4, 4, 6, 0)),
                broker + ":4");
    }

    private static String having(TopicRouteData route, int permission) {
        return route.queues().stream()
                .filter(each -> (each.perm() & permission) != 0)
                .map(QueueData::brokerName)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "ROCKETMQ, SETTLED, false, old, old",
        "WAYSTATION, PREPARING, false, old, new old",
        "WAYSTATION, PREPARING, true, old, old",
        "WAYSTATION, BARRIER, true, new, old",
        "WAYSTATION, DRAINING, true, new, new old",
        "WAYSTATION, SETTLED, false, new, new old",
        "ROCKETMQ, PREPARING, true, new, new",
        "ROCKETMQ, BARRIER, true, old, new",
        "ROCKETMQ, DRAINING, false, old, new old"
    })
    void offersTheQueuesOfEachStage(
            Side target, Stage stage, boolean ordered, String writes, String reads) {
        TopicRouteData merged = both.at(new Placement(target, stage, ordered, false, 1));

        assertEquals(writes, having(merged, QueueData.PERM_WRITE));
        assertEquals(reads, having(merged, QueueData.PERM_READ));
        assertEquals(writes + ":4", merged.orderTopicConf());
        assertEquals(2, merged.brokers().size());
    }

    @Test
    void stillListsTheBrokersOfWithdrawnQueues() {
        TopicRouteData merged =
                both.at(
                        new Placement(
                                Side.WAYSTATION,
                                Stage.SETTLED,
                                false,
                                false,
                                1,
                                SourceQueues.WITHDRAWN));

        assertEquals("new", having(merged, QueueData.PERM_READ));
        assertEquals(2, merged.brokers().size());
    }

    @Test
    void neverSubstitutesTheOtherSideForAMissingOne() {
        assertEquals(
                List.of(),
                new RouteMerge(RouteMerge.ABSENT, route("new")).at(Placement.INITIAL).queues());
    }
}
