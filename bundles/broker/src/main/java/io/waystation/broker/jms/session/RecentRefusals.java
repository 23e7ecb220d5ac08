package io.waystation.broker.jms.session;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Remembers when the broker last had no room for a connection's send. A delivery that the
 * connection held at that time is <em>excused</em>: the refusal may be why it fails, so the failure
 * is not counted. Nothing is stored. See {@code docs/design/jms.md#policies-and-redelivery}.
 */
final class RecentRefusals {
    /** Stands for the disk, whose refusals excuse the deliveries of every subscription. */
    static final long NO_SUBSCRIPTION = 0;

    /** The connections of each open XA transaction in which this one works, by its global id. */
    final Map<String, Set<RecentRefusals>> xaPartners = new HashMap<>();

    private long latestId;
    private long latestSubscription = NO_SUBSCRIPTION;

    /** The id of the latest refusal by anything other than {@link #latestSubscription}. */
    private long otherId;

    /**
     * Notes a refusal, for this connection and its XA partners.
     *
     * @param id an id above those of all deliveries so far
     * @param subscription the full subscription. Its own deliveries are not excused, or a poison
     *     message and a refused producer would keep it full for ever
     */
    void add(long id, long subscription) {
        record(id, subscription);
        xaPartners.values().forEach(all -> all.forEach(each -> each.record(id, subscription)));
    }

    boolean excuses(Delivery delivery) {
        return delivery.id() < (delivery.subscription() == latestSubscription ? otherId : latestId);
    }

    private void record(long id, long subscription) {
        if (subscription != latestSubscription) {
            otherId = latestId;
            latestSubscription = subscription;
        }
        latestId = id;
    }
}
