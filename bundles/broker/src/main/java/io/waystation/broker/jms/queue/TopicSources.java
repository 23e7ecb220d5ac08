package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.MessageRoutes;
import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.MessageRoute;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The subscriptions that receive the messages of topics other than their own destination: wildcard
 * and composite subscriptions, and the consumer queues of virtual routes.
 */
public final class TopicSources {
    private final Rows rows;
    private final MessageRoutes routes;
    private final PatternIndex<Subscription> index = new PatternIndex<>();

    TopicSources(Rows rows, MessageRoutes routes) {
        this.rows = rows;
        this.routes = routes;
    }

    void load(Subscription subscription, Row row) {
        register(subscription, readPatterns(row));
    }

    /** Throws if the patterns would exceed a limit. Call it before {@link #attach}. */
    public void requireRoom(List<DestinationPattern> patterns) {
        index.requireRoom(patterns);
    }

    /** Throws if new destinations would be consumer queues, and exceed a limit as such. */
    void requireRoomFor(List<JmsAddress> added) {
        requireRoom(
                added.stream()
                        .flatMap(each -> grantedTopics(routeOf(each), each).stream())
                        .toList());
    }

    /**
     * Subscribes a queue of a saved route to its topics, if the built-in route would wait for that
     * once the saved one is gone. Otherwise the queue would silently miss messages, even while it
     * has consumers.
     */
    public void keepSubscribed(Subscription queue) {
        DestinationPattern topic =
                MessageRoute.BUILT_IN.topicOf(queue.destination().address().name());
        if (topic != null && queue.sources.isEmpty() && queue.fedBy.equals(List.of(topic))) {
            attach(queue, queue.fedBy);
            rows.checkpoint();
        }
    }

    /** Gives a subscription without sources the messages of all topics that match a pattern. */
    public void attach(Subscription subscription, List<DestinationPattern> patterns) {
        if (!patterns.isEmpty()) {
            rows.insert(Table.SOURCES.key(subscription.id()), writePatterns(patterns));
            register(subscription, patterns);
        }
    }

    void reportLimits(ReplicaAlarms alarms) {
        index.reportLimits(alarms);
    }

    void detach(Subscription subscription) {
        if (!subscription.sources.isEmpty()) {
            rows.delete(Table.SOURCES.key(subscription.id()));
        }
    }

    /** Stops feeding a subscription. */
    void suspend(Subscription subscription) {
        index.remove(subscription.fedBy, subscription);
        subscription.fedBy = List.of();
        subscription.route = null;
    }

    /** Feeds a subscription as its sources and the routes now say, unless it is deleted. */
    public void resume(Subscription subscription) {
        suspend(subscription);
        if (subscription.isDeleted()) {
            return;
        }
        JmsAddress address = subscription.destination().address();
        StoredRoute route = subscription.spec().isBridge() ? null : routeOf(address);
        List<DestinationPattern> granted = grantedTopics(route, address);
        subscription.fedBy = granted.isEmpty() ? subscription.sources : granted;
        subscription.route = subscription.fedBy.isEmpty() ? null : route;
        index.add(subscription.fedBy, subscription);
    }

    private @Nullable StoredRoute routeOf(JmsAddress address) {
        return address.kind() == JmsAddress.Kind.QUEUE ? routes.feeding(address.name()) : null;
    }

    /** A saved route feeds a queue because of its name alone. */
    private static List<DestinationPattern> grantedTopics(
            @Nullable StoredRoute route, JmsAddress queue) {
        return route != null && route.isSaved()
                ? List.of(Objects.requireNonNull(route.route().topicOf(queue.name())))
                : List.of();
    }

    /**
     * Returns the subscriptions to which a message for a destination is offered. A topic's consumer
     * queues get it only if their {@linkplain Subscription#route route} applies to it.
     */
    public List<Subscription> recipients(Destination destination) {
        if (destination.address().isQueue()) {
            return destination.subscriptions();
        }
        List<Subscription> recipients = new ArrayList<>();
        if (!destination.address().isTemporary()) {
            recipients.addAll(index.matching(destination.address().name()));
        }
        for (Subscription subscription : destination.subscriptions) {
            if (subscription.sources.isEmpty() && !subscription.spec().isSchedule()) {
                recipients.add(subscription);
            }
        }
        return recipients;
    }

    private void register(Subscription subscription, List<DestinationPattern> patterns) {
        subscription.sources = patterns;
        resume(subscription);
    }

    /** Starts a row with a list of patterns. */
    public static RowWriter writePatterns(List<DestinationPattern> patterns) {
        RowWriter row = new RowWriter().number(patterns.size());
        patterns.forEach(pattern -> row.text(pattern.text()));
        return row;
    }

    /** Reads what {@link #writePatterns} wrote. */
    public static List<DestinationPattern> readPatterns(Row row) {
        DestinationPattern[] patterns = new DestinationPattern[row.integer()];
        Arrays.setAll(patterns, i -> DestinationPattern.parse(row.text()));
        return List.of(patterns);
    }
}
