package io.waystation.broker.group.alarm;

import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import java.util.function.Supplier;

/**
 * Raises the alarm for a JMS message that had expired when it arrived. Its sender's clock is
 * probably slow. Thread-safe.
 */
public final class ExpiredArrivals {
    private final RecurringAlarms alarms;

    public ExpiredArrivals(ReplicaAlarms alarms, NodeClock clock) {
        this.alarms = new RecurringAlarms(alarms, clock);
    }

    /**
     * Raises or prolongs the alarm of a destination such as "queue ORDERS".
     *
     * @param sender describes the client; called at most once a minute
     */
    public void report(String destination, long lateMs, Supplier<String> sender) {
        alarms.raise(
                "JMS_EXPIRED_ON_ARRIVAL",
                destination,
                () ->
                        "A message from %s to the JMS %s had expired %d ms before it arrived."
                                .formatted(sender.get(), destination, lateMs));
    }
}
