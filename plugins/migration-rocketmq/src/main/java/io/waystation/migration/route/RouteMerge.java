package io.waystation.migration.route;

import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Side;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Combines the routes that the two sides have for one topic. A side without one has {@link
 * #ABSENT}.
 */
record RouteMerge(TopicRouteData rocketMq, TopicRouteData waystation) {
    static final TopicRouteData ABSENT = new TopicRouteData(List.of(), List.of(), null);

    /** Returns the route of a migrating topic. */
    TopicRouteData at(Placement placement) {
        return merge(placement.writer(), placement::offers, side -> side == placement.writer());
    }

    /** Returns all queues of both sides. */
    TopicRouteData union() {
        return merge(Side.WAYSTATION, _ -> true, _ -> true);
    }

    /**
     * Lists even the brokers that offer no queue, so that clients send them heartbeats and the
     * outcomes of transactions.
     */
    private TopicRouteData merge(Side leading, Predicate<Side> reads, Predicate<Side> writes) {
        Map<String, BrokerData> brokers = new TreeMap<>();
        Map<String, QueueData> queues = new TreeMap<>();
        for (Side side : List.of(leading, leading.other())) {
            int denied =
                    (reads.test(side) ? 0 : QueueData.PERM_READ)
                            | (writes.test(side) ? 0 : QueueData.PERM_WRITE);
            for (QueueData each : of(side).queues()) {
                if ((reads.test(side) || writes.test(side))
                        && !brokers.containsKey(each.brokerName())) {
                    queues.put(
                            each.brokerName(),
                            new QueueData(
                                    each.brokerName(),
                                    each.readQueueNums(),
                                    each.writeQueueNums(),
                                    each.perm() & ~denied,
                                    each.topicSysFlag()));
                }
            }
            of(side).brokers().forEach(broker -> brokers.putIfAbsent(broker.brokerName(), broker));
        }
        // Producers prefer the order configuration to the permissions.
        return new TopicRouteData(
                List.copyOf(brokers.values()),
                List.copyOf(queues.values()),
                of(leading).orderTopicConf());
    }

    private TopicRouteData of(Side side) {
        return side == Side.ROCKETMQ ? rocketMq : waystation;
    }
}
