package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.queue.Destination.Origin;
import io.waystation.wire.jms.JmsProtocol;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Deletes auto-created destinations that hold nothing and that nobody uses: after their idle time,
 * or sooner when room for destinations becomes scarce. The next use creates them again, so nothing
 * is deleted while auto-creation is off.
 *
 * <p>Call it only between requests, which refer to destinations that they have not marked as used
 * yet. Confined to the group's executor.
 */
public final class IdleDestinations {
    private static final Logger LOG = LoggerFactory.getLogger(IdleDestinations.class);

    /** The room to keep, which is more than one request can use and than raises an alarm. */
    private static final int ROOM_MIN = 15_000;

    /** With less room, destinations of unknown origin are deleted too. */
    private static final int ROOM_CRITICAL = 5_000;

    /** The number of creations that one search for idle destinations provides for. */
    private static final int BATCH = 1_000;

    private final QueueStore store;
    private final Catalog catalog;
    private long nextSearchAt;

    public IdleDestinations(QueueStore store) {
        this.store = store;
        this.catalog = store.catalog();
    }

    /** Makes room for the next request. It is cheap unless much has been created. */
    public void keepRoom() {
        if (catalog.created >= nextSearchAt) {
            makeRoom();
        }
    }

    void makeRoom() {
        if (catalog.room() < ROOM_MIN) {
            deleteEarly(Origin.AUTOMATIC, Comparator.comparingLong(each -> each.idleSinceNs));
        }
        if (catalog.room() < ROOM_CRITICAL) {
            // An operator's destinations are more likely among the old ones.
            deleteEarly(Origin.UNKNOWN, Comparator.comparingLong(Destination::id).reversed());
        }
        nextSearchAt = catalog.created + Math.clamp(catalog.room() / 2, 1, BATCH);
    }

    void deleteIfDue(Destination destination) {
        long nowNs = store.clock().monotonicNs();
        if (destination.origin == Origin.AUTOMATIC
                && observeIdle(destination, nowNs)
                && mayDelete(destination)
                && TimeUnit.NANOSECONDS.toMillis(nowNs - destination.idleSinceNs)
                        >= destination.settings().autoDeleteMs()) {
            LOG.debug("Deleting the idle JMS {}", destination.address());
            catalog.delete(destination);
        }
    }

    private void deleteEarly(Origin origin, Comparator<Destination> order) {
        long nowNs = store.clock().monotonicNs();
        List<Destination> idle =
                catalog.destinationsFrom(0).stream()
                        .filter(each -> each.origin == origin && observeIdle(each, nowNs))
                        .sorted(order)
                        .filter(this::mayDelete)
                        .limit(ROOM_MIN + BATCH - catalog.room())
                        .toList();
        for (Destination destination : idle) {
            catalog.delete(destination);
            store.rows().checkpoint();
        }
        if (!idle.isEmpty()) {
            LOG.info(
                    "Deleted {} idle JMS destinations to make room, such as the {}",
                    idle.size(),
                    idle.getFirst().address());
        }
    }

    /** Returns whether a destination is idle, and notes when that was first seen. */
    private static boolean observeIdle(Destination destination, long nowNs) {
        if (!destination.isIdle) {
            destination.idleSinceNs = nowNs;
        }
        destination.isIdle =
                switch (destination.address().kind()) {
                    case TOPIC ->
                            destination.subscriptions.isEmpty() && destination.passingThrough == 0;
                    case QUEUE ->
                            destination.subscriptions.size() == 1 && isUnused(destination.queue());
                    default -> false;
                };
        return destination.isIdle;
    }

    private static boolean isUnused(Subscription queue) {
        return queue.consumers == 0
                && queue.usedBytes() == 0
                && queue.fedBy.isEmpty()
                && queue.destination().passingThrough == 0;
    }

    private boolean mayDelete(Destination destination) {
        return catalog.createsOnFirstUse()
                && destination.ownSettings().values().isEmpty()
                && destination.settings().autoDeleteMs() != 0
                && destination.subscriptions.stream().noneMatch(IdleDestinations::mayGetRetries);
    }

    /**
     * A retry returns a dead letter only to the very queue that it left. The default expiry queue
     * keeps no queue, or those for replies would use up the room for destinations.
     */
    private static boolean mayGetRetries(Subscription queue) {
        String expiryQueue = queue.destination().settings().expiryQueue();
        return queue.counters.deadLettered > 0
                || (queue.counters.expired > 0
                        && !expiryQueue.isEmpty()
                        && !expiryQueue.equals(JmsProtocol.EXPIRY_QUEUE));
    }
}
