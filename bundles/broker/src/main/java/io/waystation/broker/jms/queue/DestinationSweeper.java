package io.waystation.broker.jms.queue;

import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Visits all destinations in bounded steps, to warn of slow subscribers and to delete offline
 * subscriptions and idle destinations. Confined to the group's executor.
 */
public final class DestinationSweeper {
    private static final Logger LOG = LoggerFactory.getLogger(DestinationSweeper.class);

    /** Small, because each destination may have to be matched against all policies. */
    private static final int SLICE_DESTINATIONS = 256;

    private static final long ROUND_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Longer than a round over the maximum number of destinations. */
    private static final long WARNING_MS = 30_000;

    /** How long subscribers have to return to a new master, since the outage may have been ours. */
    private static final long RETURN_MS = TimeUnit.MINUTES.toMillis(1);

    private final QueueStore store;
    private final Catalog catalog;
    private final IdleDestinations idle;
    private final DeletedDestinations deleted;
    private final ReplicaAlarms alarms;
    private final Consumer<ReplicaAlarm> losses;
    private final BooleanSupplier isClockSuspect;
    private final long loadedAtNs;
    private long nextRoundNs;
    private long nextId;

    public DestinationSweeper(
            QueueStore store,
            IdleDestinations idle,
            DeletedDestinations deleted,
            ReplicaAlarms alarms,
            Consumer<ReplicaAlarm> losses,
            BooleanSupplier isClockSuspect) {
        this.store = store;
        this.catalog = store.catalog();
        this.idle = idle;
        this.deleted = deleted;
        this.alarms = alarms;
        this.losses = losses;
        this.isClockSuspect = isClockSuspect;
        loadedAtNs = store.clock().monotonicNs();
        nextRoundNs = loadedAtNs;
    }

    /** Runs the next step, if one is due. */
    public void sweep() {
        long nowNs = store.clock().monotonicNs();
        if (nowNs - nextRoundNs < 0) {
            return;
        }
        for (int visited = 0; visited < SLICE_DESTINATIONS; visited++) {
            Iterator<Destination> remaining = catalog.destinationsFrom(nextId).iterator();
            if (!remaining.hasNext()) {
                idle.makeRoom();
                nextId = 0;
                nextRoundNs = nowNs + ROUND_PAUSE_NS;
                return;
            }
            Destination destination = remaining.next();
            nextId = destination.id() + 1;
            visit(destination);
        }
    }

    private void visit(Destination destination) {
        Limit.TOPIC_SUBSCRIPTIONS.report(destination.subscriptions.size(), alarms);
        List<Subscription> subscribers =
                destination.subscriptions.stream().filter(Subscription::isSubscriber).toList();
        subscribers.stream()
                .filter(Subscription::isNearlyFull)
                .findFirst()
                .ifPresent(slow -> alarms.raise(SubscriberAlarms.nearlyFull(slow), WARNING_MS));
        if (!destination.address().isQueue()) {
            subscribers.forEach(this::expireIfDue);
        }
        destination.subscriptions.stream()
                .filter(each -> each.spec().isSchedule() && each.usedBytes() == 0)
                .findFirst()
                .ifPresent(catalog::unsubscribe);
        idle.deleteIfDue(destination);
    }

    private void expireIfDue(Subscription subscription) {
        long expiryMs = subscription.destination().settings().subscriptionExpiryMs();
        if (expiryMs == 0 || subscription.consumers > 0 || subscription.delivering() > 0) {
            catalog.setOfflineSince(subscription, 0);
        } else if (!isClockSuspect.getAsBoolean()) {
            if (subscription.offlineSinceMs == 0) {
                catalog.setOfflineSince(subscription, store.clock().wallMs());
            } else if (hasBeenOfflineFor(subscription, expiryMs)) {
                expire(subscription);
            }
        }
        store.rows().checkpoint();
    }

    private boolean hasBeenOfflineFor(Subscription subscription, long timeMs) {
        long servedMs = TimeUnit.NANOSECONDS.toMillis(store.clock().monotonicNs() - loadedAtNs);
        return store.clock().wallMs() - subscription.offlineSinceMs >= timeMs
                && servedMs >= Math.min(timeMs, RETURN_MS);
    }

    private void expire(Subscription subscription) {
        ReplicaAlarm alarm = SubscriberAlarms.expired(subscription);
        losses.accept(alarm);
        // The subscriptions of a topic share one alarm, which names only the last of them.
        store.rows().afterCommit(() -> LOG.warn("{} Messages: {}", alarm.message(), alarm.value()));
        catalog.countEviction(subscription);
        deleted.delete(subscription);
    }
}
