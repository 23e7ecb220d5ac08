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

    /**
     * @param tables one from each broker
     */
    static MessageCount inTopic(List<TopicStatsTable> tables) {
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

    /**
     * @param stats one from each broker
     */
    static MessageCount leftTo(List<ConsumeStats> stats) {
        long messages = 0;
        double perSecond = 0;
        for (ConsumeStats some : stats) {
            for (ConsumeOffset queue : some.queues().values()) {
                messages += Math.max(0, queue.brokerOffset() - queue.consumerOffset());
            }
            perSecond += some.consumeTps();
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
