package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.Policies;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsFigures;
import io.waystation.wire.jms.JmsSetting;

/** What the master remembers about a destination between measurements. It is not stored. */
final class Gauge {

    /** The counts of deleted subscriptions, so that totals do not fall when a subscriber leaves. */
    JmsFigures retired = JmsFigures.NONE;

    /** The number of messages published to a topic that none of its own subscriptions stored. */
    long passedThrough;

    /** A number that changes whenever another message may have become the oldest. */
    long version = -1;

    /** The time since which the oldest message is due, as {@link OldestMessage} returns it. */
    long oldestSinceMs;

    private long policiesVersion = -1;
    private boolean isDeadLetterQueue;

    /**
     * Returns whether a policy sends dead letters or expired messages to this destination, or a
     * bridge may.
     */
    boolean isDeadLetterQueue(JmsAddress address, Policies policies) {
        if (policiesVersion != policies.version()) {
            policiesVersion = policies.version();
            isDeadLetterQueue =
                    address.kind() == JmsAddress.Kind.QUEUE
                            && (DeadLetterProperties.isActiveMqQueue(address.name())
                                    || policies.isTarget(
                                            JmsSetting.DEAD_LETTER_QUEUE, address.name())
                                    || policies.isTarget(JmsSetting.EXPIRY_QUEUE, address.name()));
        }
        return isDeadLetterQueue;
    }

    void retire(Subscription subscription) {
        if (!subscription.spec().isBridge()) {
            Counters counters = subscription.counters;
            retired =
                    retired.plus(
                                    new JmsFigures(
                                            0,
                                            0,
                                            0,
                                            counters.enqueued,
                                            counters.expired,
                                            counters.deadLettered,
                                            false))
                            .plusLosses(counters.dropped, 0);
        }
    }
}
