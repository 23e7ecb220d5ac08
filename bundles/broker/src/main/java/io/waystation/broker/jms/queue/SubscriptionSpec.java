package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.JmsFields;

/**
 * The immutable parameters of a subscription.
 *
 * @param owner the connection that owns an unshared non-durable subscription
 */
public record SubscriptionSpec(
        Key key, boolean isShared, boolean isNoLocal, Selector selector, long owner) {
    /** The client id of the RocketMQ bridge. No client can claim it. */
    public static final String BRIDGE_CLIENT_ID = "\0bridge";

    static final SubscriptionSpec QUEUE =
            new SubscriptionSpec(
                    new Key(true, "", ""), true, false, Selector.ALL, Destination.NO_OWNER);

    /** The internal subscription in which a topic keeps the messages that it routes when due. */
    public static final SubscriptionSpec SCHEDULE =
            new SubscriptionSpec(
                    new Key(true, "\0schedule", ""),
                    false,
                    false,
                    Selector.ALL,
                    Destination.NO_OWNER);

    /**
     * Identifies a named subscription. Durable and non-durable subscriptions have separate
     * namespaces.
     *
     * @param clientId the JMS client id, or an empty string if there is none
     * @param name the subscription name; empty for a queue's subscription and for an unshared
     *     non-durable subscription
     */
    public record Key(boolean isDurable, String clientId, String name) {}

    /**
     * Returns the spec of the internal subscription that collects messages for export to a RocketMQ
     * topic. It excludes messages imported from that topic.
     */
    public static SubscriptionSpec bridge(String topic) {
        return new SubscriptionSpec(
                new Key(true, BRIDGE_CLIENT_ID, topic),
                false,
                true,
                Selector.ALL,
                Destination.NO_OWNER);
    }

    /** A subscription keeps its messages, and its conversions, if another protocol resumes it. */
    public boolean isRequestedBy(SubscriptionSpec request) {
        return selector.written().equals(request.selector.written())
                && request.equals(
                        new SubscriptionSpec(key, isShared, isNoLocal, request.selector, owner));
    }

    public boolean isBridge() {
        return key.clientId.equals(BRIDGE_CLIENT_ID);
    }

    public boolean isSchedule() {
        return key.clientId.equals(SCHEDULE.key.clientId);
    }

    static SubscriptionSpec read(Row row) {
        return new SubscriptionSpec(
                new Key(row.flag(), row.text(), row.text()),
                row.flag(),
                row.flag(),
                Selector.parse(row.text()),
                row.number());
    }

    RowWriter writeTo(RowWriter row) {
        row.flag(key.isDurable).text(key.clientId).text(key.name);
        return row.flag(isShared).flag(isNoLocal).text(selector.text()).number(owner);
    }

    /** Returns whether a message published by a connection belongs in this subscription. */
    public boolean accepts(JmsFields envelope, long connection, String clientId) {
        boolean isLocal = key.isDurable ? key.clientId.equals(clientId) : owner == connection;
        return !(isNoLocal && isLocal) && selector.matches(envelope, 1);
    }
}
