package io.waystation.broker.jms.queue;

import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.PolicyRules;
import io.waystation.wire.jms.RouteRules;

/** Limits on the number of JMS objects, which bound the master's memory use. */
public enum Limit {
    DESTINATIONS(50_000, "JMS destinations"),
    SUBSCRIPTIONS(100_000, "queues and subscriptions"),
    TOPIC_SUBSCRIPTIONS(10_000, "subscriptions per topic"),
    CONNECTIONS(20_000, "JMS connections"),
    CONSUMERS(50_000, "JMS consumers"),
    CONNECTION_CONSUMERS(20_000, "consumers per connection"),
    TEMPORARY_DESTINATIONS(10_000, "temporary destinations per connection"),
    SELECTOR_CHARS(2_000_000, "characters in all selectors"),
    PATTERNS(10_000, "patterns in wildcard, composite and virtual destinations"),
    PATTERN_SEGMENTS(20, "segments per pattern"),
    SET_QUEUES(1_000, "queues per consumer"),
    BRIDGES(1_000, "destinations linked to RocketMQ topics"),
    UPLOADS(256, "unfinished large messages per connection"),
    BRANCHES(JmsProtocol.LIST_SIZE_MAX, "unfinished XA branches"),
    TRANSACTION_SIZE(JmsProtocol.TRANSACTION_SIZE_MAX, "messages per transaction or request"),
    MESSAGE_COPIES(20_000, "copies of one message for queues and subscriptions"),
    ROUTES(RouteRules.ROUTES_MAX, "JMS routes"),
    DELIVERIES(250_000, "unacknowledged JMS messages"),
    PAUSED(250_000, "JMS messages in a redelivery pause"),
    POLICIES(PolicyRules.POLICIES_MAX, "JMS policies"),
    STAGED(250_000, "uncommitted messages in all transactions"),
    TRANSACTION_COPIES(1_000_000, "copies of messages for subscriptions per transaction"),
    STAGED_COPIES(2_000_000, "copies of messages for subscriptions in all transactions");

    private static final String REMEDY =
            "Find their owner on the console's JMS page, and close or delete what is unused.";

    private final int max;
    private final String subject;

    Limit(int max, String subject) {
        this.max = max;
        this.subject = subject;
    }

    /**
     * Checks the number of objects that would exist after a request against this limit.
     *
     * @throws io.waystation.wire.WireException if the count exceeds the limit
     */
    public void check(long count) {
        if (count > max) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "The broker allows at most " + max + " " + subject);
        }
    }

    public int max() {
        return max;
    }

    /** Raises an alarm if the number of existing objects is near this limit. */
    public void report(long count, ReplicaAlarms alarms) {
        new SharedLimit(subject, max, REMEDY).report(count, alarms);
    }
}
