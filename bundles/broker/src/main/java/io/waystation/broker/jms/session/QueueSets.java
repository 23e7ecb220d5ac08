package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Cursor;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.PatternIndex;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.TopicSources;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.Permission;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Opens the queue consumers that use the vendor syntax: those of virtual topics, and {@linkplain
 * QueueSet those of several queues}. Adds new queues to the sets whose patterns they match.
 */
final class QueueSets {
    private final QueueStore store;
    private final Catalog catalog;
    private final OpenConsumers consumers;
    private final Dispatcher dispatcher;
    private final PatternIndex<QueueSet> index = new PatternIndex<>();
    private int count;

    /** The destinations with a lower id have been offered to all sets. */
    private long nextDestination;

    QueueSets(QueueStore store, OpenConsumers consumers, Dispatcher dispatcher) {
        this.store = store;
        this.catalog = store.catalog();
        this.consumers = consumers;
        this.dispatcher = dispatcher;
    }

    void load(ClientConnection connection, Row row) {
        register(
                new QueueSet(
                        connection,
                        row.keyPart(1),
                        TopicSources.readPatterns(row),
                        Selector.parse(row.text()),
                        row.flag()));
    }

    /** Returns a queue, after subscribing it to the virtual topic that it awaits, if any. */
    Subscription subscribedQueue(Caller caller, String name) {
        JmsAddress address = JmsAddress.queue(name);
        caller.require(Permission.SUB, address);
        DestinationPattern topic = catalog.routes().awaitedTopic(name);
        Destination existing = catalog.find(address);
        if (topic == null || (existing != null && !existing.queue().sources().isEmpty())) {
            Subscription queue = catalog.use(address).queue();
            ReadRights.require(caller, queue);
            return queue;
        }
        List<DestinationPattern> sources =
                ReadRights.permitted(caller, "topic", List.of(topic.text()));
        catalog.sources().requireRoom(sources);
        Subscription queue = catalog.use(address).queue();
        catalog.sources().attach(queue, sources);
        if (queue.consumers() > 0) {
            consumers.reviewAll();
        }
        return queue;
    }

    /** Opens a consumer of the queues that have one of the names or match one of the patterns. */
    void open(ClientConnection connection, Caller caller, JmsFields request, List<String> names) {
        Limit.CONSUMERS.check(count + 1L);
        List<DestinationPattern> patterns =
                ReadRights.permitted(
                        caller,
                        "queue",
                        names.stream().filter(catalog.routes()::isQueuePattern).toList());
        index.requireRoom(patterns);
        QueueSet set =
                new QueueSet(
                        connection,
                        request.get(JmsField.CONSUMER),
                        patterns,
                        Selector.of(request, catalog.gate()),
                        request.is(JmsField.EXCLUSIVE));
        Set<Subscription> queues = matchingQueues(patterns);
        queues.forEach(queue -> ReadRights.require(caller, queue));
        List<String> literals =
                names.stream().filter(name -> !catalog.routes().isQueuePattern(name)).toList();
        // Check all names first, so that a refused consumer leaves no queue subscribed to a topic.
        literals.forEach(name -> requireRights(caller, name));
        literals.forEach(name -> queues.add(subscribedQueue(caller, name)));
        Limit.SET_QUEUES.check(queues.size());

        store.rows()
                .insert(
                        Table.QUEUE_SET.key(connection.number, set.number),
                        TopicSources.writePatterns(patterns)
                                .text(set.selector.text())
                                .flag(set.isExclusive));
        register(set);
        try {
            queues.forEach(queue -> addMember(set, queue));
        } catch (WireException e) {
            close(set);
            throw e;
        }
    }

    private void requireRights(Caller caller, String queue) {
        caller.require(Permission.SUB, JmsAddress.queue(queue));
        DestinationPattern topic = catalog.routes().awaitedTopic(queue);
        if (topic != null) {
            ReadRights.permitted(caller, "topic", List.of(topic.text()));
        }
    }

    private Set<Subscription> matchingQueues(List<DestinationPattern> patterns) {
        Set<Subscription> queues = new LinkedHashSet<>();
        if (!patterns.isEmpty()) {
            PatternIndex<Boolean> wanted = new PatternIndex<>();
            wanted.add(patterns, true);
            for (Destination destination : catalog.destinationsFrom(0)) {
                JmsAddress address = destination.address();
                if (address.kind() == JmsAddress.Kind.QUEUE
                        && !wanted.matching(address.name()).isEmpty()) {
                    queues.add(destination.queue());
                }
            }
        }
        return queues;
    }

    void flow(QueueSet set, Caller caller, JmsFields request, Runnable response) {
        addNewQueues();
        ReadRights.require(caller, "queue", set.patterns);
        set.members.keySet().forEach(queue -> ReadRights.require(caller, queue));
        if (set.failure != null) {
            throw set.failure;
        }
        set.credit.grant(request, response);
        set.unserved.addAll(set.members.values());
        set.members.values().forEach(dispatcher::add);
        if (set.members.isEmpty()) {
            set.credit.completeFlow();
        }
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.CONSUMERS.report(count, alarms);
        index.reportLimits(alarms);
    }

    void close(QueueSet set) {
        List.copyOf(set.members.values()).forEach(consumers::close);
        set.credit.revoke();
        set.connection.queueSets.remove(set.number);
        index.remove(set.patterns, set);
        count--;
        store.rows().delete(Table.QUEUE_SET.key(set.connection.number, set.number));
    }

    /**
     * Adds the queues that were created since the last call to the sets that they match. A new
     * master starts with all queues, which completes what the previous one did not store.
     */
    void addNewQueues() {
        if (count == 0) {
            return;
        }
        for (Destination destination : catalog.destinationsFrom(nextDestination)) {
            nextDestination = destination.id() + 1;
            if (destination.address().kind() == JmsAddress.Kind.QUEUE) {
                index.matching(destination.address().name())
                        .forEach(set -> offer(set, destination.queue()));
                store.rows().checkpoint();
            }
        }
    }

    private void offer(QueueSet set, Subscription queue) {
        if (set.failure != null || set.members.containsKey(queue)) {
            return;
        }
        try {
            QueueConsumer member = addMember(set, queue);
            consumers.review(member);
            set.unserved.add(member);
            dispatcher.add(member);
        } catch (WireException e) {
            set.failure =
                    new WireException(
                            e.responseCode(),
                            "The consumer cannot add the "
                                    + queue.destination().address()
                                    + ". "
                                    + e.getMessage());
            if (set.credit.isPositive()) {
                set.credit.revoke();
                set.connection.forceReconnect();
            }
        }
    }

    private QueueConsumer addMember(QueueSet set, Subscription queue) {
        Limit.SET_QUEUES.check(set.members.size() + 1L);
        consumers.requireRoom(set.connection);
        Cursor cursor = store.cursors().open(queue, set.selector);
        // Negative numbers cannot collide with those that the client assigns.
        return consumers.open(set.connection, -store.rows().nextId(), cursor, set, set.isExclusive);
    }

    private void register(QueueSet set) {
        set.connection.queueSets.put(set.number, set);
        index.add(set.patterns, set);
        count++;
    }
}
