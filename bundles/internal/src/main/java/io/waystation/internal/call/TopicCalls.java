package io.waystation.internal.call;

import io.waystation.internal.status.StorageStatus;

import java.util.List;
import java.util.Map;

/** The calls for the sizes and limits of topics. */
public final class TopicCalls {
    public static final BrokerCall<TopicName, Figures> SUMMARY =
            BrokerCall.of("topics.summary", TopicName.class, Figures.class);
    public static final BrokerCall<None, States> STATES =
            BrokerCall.of("topics.states", None.class, States.class);
    public static final BrokerCall<Holdings, StorageStatus> STORAGE =
            BrokerCall.of("topics.storage", Holdings.class, StorageStatus.class).local();

    /** Lists the cluster's automatically created topics, which a new broker group adopts. */
    public static final BrokerCall<None, TopicNames> AUTOMATIC =
            BrokerCall.of("topics.automatic", None.class, TopicNames.class);

    private TopicCalls() {}

    /** The names of some topics, in no particular order. */
    public record TopicNames(List<String> names) {}

    /**
     * What one broker group knows about a topic, which it need not have.
     *
     * @param unimported the messages that a linked JMS destination has yet to copy
     * @param promisedAgeMs the age that the topic's policy promises, or 0
     * @param skipped for a retry topic, the messages that its consumer group's filters have
     *     rejected
     */
    public record Figures(
            TopicSummary summary, long unimported, long promisedAgeMs, long skipped) {}

    /**
     * All topics of one broker group.
     *
     * @param byTopic their states without lags, which only the sum of all broker groups can rank
     * @param lags those that are not 0
     */
    public record States(Map<String, TopicState> byTopic, List<Lag> lags) {}

    /** The messages of a topic that a consumer group has not consumed. */
    public record Lag(String topic, String consumerGroup, long messages) {}

    /** Selects at most {@code limit} topics and JMS destinations whose names contain a text. */
    public record Holdings(String namePart, int limit) {
        public Holdings {
            Checks.require(
                    limit >= 0 && limit <= StorageStatus.HOLDINGS_MAX,
                    "the limit must be between 0 and " + StorageStatus.HOLDINGS_MAX);
        }
    }
}
