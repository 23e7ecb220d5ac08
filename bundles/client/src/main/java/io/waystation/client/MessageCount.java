package io.waystation.client;

import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;

import java.util.List;

/**
 * The size and incoming rate of a topic, or the lag and consumption rate of a consumer group.
 * Immutable.
 */
public final class MessageCount {

    private final long messages;
    private final double perSecond;

    private MessageCount(long messages, double perSecond) {
        this.messages = messages;
        this.perSecond = perSecond;
    }

    /** Sums a topic's message count and incoming rate over the statistics of all brokers. */
    static MessageCount ofTopic(List<TopicStatsTable> tables) {
        long messages = 0;
        double perSecond = 0;
        for (TopicStatsTable table : tables) {
            for (TopicOffset queue : table.queues().values()) {
                messages += queue.messageCount();
            }
            perSecond += table.putTps();
        }
        return new MessageCount(messages, perSecond);
    }

    /** Sums a consumer group's lag and consumption rate over the statistics of all brokers. */
    static MessageCount ofGroup(List<ConsumeStats> stats) {
        long messages = 0;
        double perSecond = 0;
        for (ConsumeStats brokerStats : stats) {
            for (ConsumeOffset queue : brokerStats.queues().values()) {
                messages += Math.max(0, queue.brokerOffset() - queue.consumerOffset());
            }
            perSecond += brokerStats.consumeTps();
        }
        return new MessageCount(messages, perSecond);
    }

    /** Returns the topic's message count, or the group's lag. */
    public long messages() {
        return messages;
    }

    /** Returns the messages stored or consumed per second, averaged over ten seconds. */
    public double perSecond() {
        return perSecond;
    }
}
