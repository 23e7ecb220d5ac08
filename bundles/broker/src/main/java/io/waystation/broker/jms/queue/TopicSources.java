package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.jms.DestinationPattern;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The subscriptions that receive the messages of topics other than their own destination: wildcard
 * and composite subscriptions, and the consumer queues of virtual topics.
 */
public final class TopicSources {
    private final Rows rows;
    private final PatternIndex<Subscription> index = new PatternIndex<>();

    TopicSources(Rows rows) {
        this.rows = rows;
    }

    void load(Subscription subscription, Row row) {
        register(subscription, readPatterns(row));
    }

    /** Throws if the patterns would exceed a limit. Call it before {@link #attach}. */
    public void requireRoom(List<DestinationPattern> patterns) {
        index.requireRoom(patterns);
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
            suspend(subscription);
        }
    }

    /** Stops feeding a subscription that is about to be deleted. */
    void suspend(Subscription subscription) {
        if (!subscription.isDeleted()) {
            index.remove(subscription.sources, subscription);
        }
    }

    /** Feeds a subscription from its sources, unless it is deleted. */
    void resume(Subscription subscription) {
        if (!subscription.isDeleted()) {
            index.add(subscription.sources, subscription);
        }
    }

    /** Returns the subscriptions to which a message for a destination is offered. */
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
