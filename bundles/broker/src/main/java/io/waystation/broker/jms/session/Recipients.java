package io.waystation.broker.jms.session;

import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.DeadLetter;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.SubscriptionSpec;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.FeatureGate;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Finds the subscriptions that get a message: those of its destination, and of each destination to
 * which routes lead from there. An instance is the search for one message that has routes.
 */
final class Recipients {
    private final Catalog catalog;
    private final Destination first;
    private final @Nullable Sent message;
    private final Set<Destination> reached = new HashSet<>();
    private final Queue<Destination> unvisited = new ArrayDeque<>();
    private final Set<Subscription> found = new LinkedHashSet<>();

    /** The topics at which the search has stopped; null if it goes through them. */
    private @Nullable List<Destination> stops;

    private boolean hasMerged;

    /**
     * The way of a message that topics route only when it is due.
     *
     * @param queues the subscriptions that it reaches without a topic
     * @param topics the first topic on each other path
     */
    record Deferral(List<Subscription> queues, List<Destination> topics) {}

    /**
     * A message to route.
     *
     * @param copiedTo the destinations that the copy routes of its own destination pass over
     * @param arrival only the routes that existed before it apply
     */
    private record Sent(
            JmsFields envelope,
            long connection,
            String clientId,
            Set<JmsAddress> copiedTo,
            long arrival) {}

    /** What another broker has done with a message that a bridge hands over. */
    record Handover(
            Set<JmsAddress> copiedTo,
            @Nullable JmsAddress copyOf,
            long arrival,
            @Nullable DeadLetter deadLetter) {
        static final Handover NONE = new Handover(Set.of(), null, 0, null);

        /** Returns what holds for all messages of a request. */
        static Handover of(JmsFields request, Caller caller) {
            if (!request.has(JmsField.COPIED_TO)) {
                return NONE;
            }
            caller.requireAdministrator();
            Set<JmsAddress> copiedTo = new HashSet<>();
            request.get(JmsField.COPIED_TO)
                    .forEach(each -> copiedTo.add(each.get(JmsField.DESTINATION)));
            return new Handover(copiedTo, null, 0, null);
        }

        static boolean isIn(JmsFields envelope) {
            return envelope.has(JmsField.COPY_OF) || envelope.has(JmsField.DEAD_LETTER);
        }

        /** Adds what an envelope says, and removes that from the envelope. */
        Handover takeFrom(JmsFields envelope, Caller caller, FeatureGate gate) {
            caller.requireAdministrator();
            boolean isDead = envelope.is(JmsField.DEAD_LETTER) && gate.isOpenForLevel7();
            Handover taken =
                    new Handover(
                            copiedTo,
                            envelope.find(JmsField.COPY_OF),
                            envelope.get(JmsField.ARRIVAL, 0L),
                            isDead ? DeadLetter.takeFrom(envelope) : null);
            envelope.with(JmsField.COPY_OF, null)
                    .with(JmsField.ARRIVAL, null)
                    .with(JmsField.DEAD_LETTER, null);
            return taken;
        }

        private boolean repeatsCopy(Catalog catalog, Destination target, JmsFields envelope) {
            Destination source = copyOf == null ? null : catalog.find(copyOf);
            if (source == null || source == target || target.id() > arrival) {
                return false;
            }
            Sent original = new Sent(envelope, Destination.NO_OWNER, "", Set.of(), arrival);
            Recipients earlier = new Recipients(catalog, source, original);
            List<Subscription> _ = earlier.search();
            return earlier.reached.contains(target);
        }
    }

    private Recipients(Catalog catalog, Destination first, @Nullable Sent message) {
        this.catalog = catalog;
        this.first = first;
        this.message = message;
    }

    /** Returns the subscriptions that accept a message, each once. */
    static List<Subscription> of(
            Catalog catalog,
            Destination destination,
            JmsFields envelope,
            long connection,
            String clientId,
            Handover handover) {
        if (handover.deadLetter != null) {
            return List.of(destination.queue());
        }
        if (handover.repeatsCopy(catalog, destination, envelope)) {
            return List.of();
        }
        if (!destination.routesIn(catalog.routes()).isEmpty()) {
            Sent sent = new Sent(envelope, connection, clientId, handover.copiedTo, Long.MAX_VALUE);
            return new Recipients(catalog, destination, sent).search();
        }
        List<Subscription> targets = new ArrayList<>(1);
        for (Subscription subscription : catalog.sources().recipients(destination)) {
            if (subscription.spec().accepts(envelope, connection, clientId)) {
                targets.add(subscription);
            }
        }
        return targets;
    }

    /**
     * Returns where a scheduled message waits. The result is null if it reaches no topic, or if two
     * of its paths merge, because separate schedules would deliver it twice.
     */
    static @Nullable Deferral untilDue(
            Catalog catalog,
            Destination destination,
            JmsFields envelope,
            long connection,
            String clientId) {
        if (!destination.address().isQueue()) {
            return new Deferral(List.of(), List.of(destination));
        }
        Sent message = new Sent(envelope, connection, clientId, Set.of(), Long.MAX_VALUE);
        Recipients whole = new Recipients(catalog, destination, message);
        whole.search();
        List<Destination> topics = new ArrayList<>();
        Recipients near = new Recipients(catalog, destination, message);
        near.stops = topics;
        List<Subscription> queues = near.search();
        return whole.hasMerged || topics.isEmpty() ? null : new Deferral(queues, topics);
    }

    /** Returns at least the subscriptions that any message for a destination can reach. */
    static List<Subscription> possible(Catalog catalog, Destination destination) {
        return destination.routesIn(catalog.routes()).isEmpty()
                ? catalog.sources().recipients(destination)
                : new Recipients(catalog, destination, null).search();
    }

    private List<Subscription> search() {
        reach(first);
        while (!unvisited.isEmpty()) {
            visit(unvisited.remove());
        }
        return List.copyOf(found);
    }

    private void reach(Destination destination) {
        if (!reached.add(destination)) {
            hasMerged = true;
        } else if (stops != null && !destination.address().isQueue()) {
            stops.add(destination);
        } else {
            unvisited.add(destination);
        }
    }

    /** A message that another broker had forwarded would not have come from its source. */
    private void follow(StoredRoute route, Destination source, Destination target) {
        if (message == null
                || source != first
                || route.route().isForward()
                || !message.copiedTo.contains(target.address())) {
            reach(target);
        }
    }

    private void visit(Destination destination) {
        List<StoredRoute> virtual = new ArrayList<>(1);
        boolean isForwarded = false;
        for (StoredRoute each : destination.routesIn(catalog.routes())) {
            if (message != null
                    && (each.id() > message.arrival
                            || !each.selector().matches(message.envelope, 1))) {
                continue;
            }
            isForwarded |= message != null && each.route().isForward();
            if (each.route().isVirtual()) {
                virtual.add(each);
            } else {
                each.route()
                        .to()
                        .forEach(to -> follow(each, destination, catalog.get(to.address())));
            }
        }
        for (Subscription subscription : catalog.sources().recipients(destination)) {
            StoredRoute route = subscription.route();
            if (route != null && subscription.destination() != destination) {
                String queue = subscription.destination().address().name();
                if (virtual.stream().anyMatch(each -> each.sharesQueueWith(route, queue))) {
                    follow(route, destination, subscription.destination());
                }
            } else if (!isForwarded && accepts(subscription, destination)) {
                hasMerged |= !found.add(subscription);
            }
        }
    }

    /** Only the link through which a message has arrived must not export it again. */
    private boolean accepts(Subscription subscription, Destination destination) {
        if (message == null) {
            return true;
        }
        SubscriptionSpec spec = subscription.spec();
        return (spec.isBridge() && destination != first)
                || spec.accepts(message.envelope, message.connection, message.clientId);
    }
}
