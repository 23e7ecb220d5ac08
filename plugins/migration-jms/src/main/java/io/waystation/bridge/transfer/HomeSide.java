package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.home.HomeDestinations.Backlog;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.home.StateQueue;
import io.waystation.bridge.home.StateRecord;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** What a bridge keeps in Waystation: its state, its queues and its subscription. Thread-safe. */
public final class HomeSide {
    /** The type of the record which says that every waiting request is in {@link #owed}. */
    private static final String ALL_KNOWN = "requests-known";

    final Bridge bridge;
    final HomeLink link;
    final StateQueue state;
    final ReturnAddresses returnAddresses;
    final OwedReplies owed;
    final JmsAddress aside;
    final @Nullable JmsAddress echoes;

    final HomeDestinations destinations;

    /** The id of the record of the type {@link #ALL_KNOWN}; null while there is none. */
    private final AtomicReference<@Nullable String> allKnown = new AtomicReference<>();

    /**
     * Loads the state.
     *
     * @param echoes the echo queue of the inbound bridge that receives what this one publishes
     */
    public HomeSide(Bridge bridge, @Nullable JmsAddress echoes, HomeLink link)
            throws InterruptedException {
        this.bridge = bridge;
        this.echoes = echoes;
        this.link = link;
        destinations = new HomeDestinations(link);
        state = new StateQueue(link, bridge.ownQueue("state"));
        state.inherited(ALL_KNOWN).forEach(each -> replaceAllKnown(each.id()));
        if (bridge.movesInbound() && state.inherited(ReturnAddresses.TYPE).isEmpty()) {
            // A bridge without a key has moved no request.
            storeAllKnown();
        }
        returnAddresses = ReturnAddresses.load(state);
        owed =
                new OwedReplies(
                        state.inherited(OwedReplies.TYPE),
                        state::delete,
                        () -> replaceAllKnown(null));
        aside = JmsAddress.queue(bridge.asideQueue());
    }

    /** Creates what is missing, so that messages collect even while the remote broker is down. */
    public void prepare() {
        if (!bridge.hasPattern()) {
            destinations.ensure(bridge.localAddress());
        }
        destinations.ensureOwn(aside);
        destinations.ensureOwn(returnAddresses.queue());
        if (subscribes()) {
            link.consume(sourceConsumer(), _ -> {});
        } else if (bridge.movesTopic()) {
            destinations.ensureOwn(bridge.echoQueue());
        }
        if (echoes != null) {
            destinations.ensureOwn(echoes);
        }
    }

    /**
     * Returns the number of messages in the destination that may be requests without a record:
     * those that release 1.0.0 has moved, or that the limit has displaced. Once the destination has
     * been empty, there are none.
     */
    public long possibleRequests() {
        if (!bridge.movesInbound() || allKnown.get() != null) {
            return 0;
        }
        long depth = backlog().depth();
        if (depth == 0) {
            storeAllKnown();
        }
        return depth;
    }

    private void storeAllKnown() {
        StateRecord known = StateRecord.of(ALL_KNOWN, List.of());
        state.store(List.of(known));
        replaceAllKnown(known.id());
    }

    private void replaceAllKnown(@Nullable String id) {
        String former = allKnown.getAndSet(id);
        if (former != null) {
            state.delete(former);
        }
    }

    /**
     * Returns the messages in the bridged destinations, or in an outbound bridge's subscription.
     */
    public Backlog backlog() {
        if (bridge.movesInbound() && !bridge.hasPattern()) {
            return new Backlog(destinations.depth(bridge.localAddress()), 0, 0);
        }
        if (!bridge.hasPattern()) {
            Backlog own = destinations.backlog(bridge.localAddress(), bridge.clientId());
            long more = subscribes() ? destinations.unpublished(bridge.localAddress()) : 0;
            return own.plus(new Backlog(more, more, 0));
        }
        Map<JmsAddress, Backlog> all = destinations.backlogs();
        long more =
                Remains.unpublished(bridge, destinations, all).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
        return all.entrySet().stream()
                .filter(each -> bridge.covers(each.getKey()))
                .map(Map.Entry::getValue)
                .reduce(new Backlog(more, more, 0), Backlog::plus);
    }

    /**
     * Returns false while a topic has acknowledged messages that its outbound bridge has not moved.
     */
    public boolean isSubscriptionDrained() {
        return !subscribes() || destinations.isDrained(bridge.localAddress(), bridge.clientId());
    }

    public long setAside() {
        return destinations.depth(aside);
    }

    /**
     * Returns all that a deletion would discard or leave unfinished in Waystation.
     *
     * @param hasCaughtUp whether the subscription has been empty since the deletion was requested,
     *     so that it holds only messages that were published after that request
     */
    public List<Text> deletionObstacles(boolean hasCaughtUp) {
        List<Text> obstacles = new ArrayList<>();
        if (!hasCaughtUp && !isSubscriptionDrained()) {
            obstacles.add(unmoved(bridge));
        }
        if (destinations.depth(returnAddresses.queue()) > 0
                || !state.inherited(OpenRequests.TYPE).isEmpty()) {
            obstacles.add(unfinished(bridge, Text.of("BRIDGE_AWAITS_REPLIES", "awaits replies")));
        }
        long unanswered = owed.count(System.currentTimeMillis());
        if (unanswered > 0) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_UNANSWERED",
                            "Bridge {0} has moved requests to {1} that are not answered yet ({2})."
                                + " Wait for the replies, or force the deletion to make them fail",
                            bridge.name(),
                            bridge.destination(),
                            unanswered));
        }
        long possible = possibleRequests();
        if (possible > 0) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_POSSIBLE_REQUESTS",
                            "The messages in {1} ({2}) may include requests whose replies need"
                                    + " bridge {0}. Wait until they are consumed, or force the"
                                    + " deletion",
                            bridge.name(),
                            bridge.destination(),
                            possible));
        }
        long setAside = setAside();
        if (setAside > 0) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_HAS_SET_ASIDE",
                            "Bridge {0} has not moved the messages that it has set aside ({1})."
                                + " Retry them, purge the queue {2}, or force the deletion to leave"
                                + " them where they are",
                            bridge.name(),
                            setAside,
                            bridge.asideQueue()));
        }
        return obstacles;
    }

    /** Returns the obstacle of a topic's bridge whose subscription holds messages. */
    public static Text unmoved(Bridge bridge) {
        return unfinished(
                bridge,
                bridge.movesInbound()
                        ? Text.of(
                                "BRIDGE_REMOTE_SUBSCRIPTION",
                                "has messages in its subscription at {0}, from publishers there or"
                                    + " from the opposite bridge, which you should delete first",
                                bridge.broker())
                        : Text.of("BRIDGE_SUBSCRIPTION", "has messages in its subscription"));
    }

    private static Text unfinished(Bridge bridge, Text cause) {
        return Text.of(
                "BRIDGE_UNFINISHED",
                "Bridge {0} {1}. Let it finish, or force the deletion to discard them",
                bridge.name(),
                cause);
    }

    /** Deletes everything but the bridged destination, and an aside queue that holds messages. */
    public void delete(boolean isLastOfBroker) {
        link.closeConsumers();
        if (isLastOfBroker) {
            destinations.delete(new MovedJobs(destinations, bridge).queue());
        }
        if (subscribes()) {
            destinations.unsubscribe(bridge.localAddress(), bridge.clientId());
        }
        if (setAside() == 0) {
            destinations.delete(aside);
        }
        destinations.delete(bridge.echoQueue());
        destinations.delete(returnAddresses.queue());
        destinations.delete(state.address());
    }

    /** Deletes the notices of the inbound messages that are about to be retried. */
    void deleteNotices(String selector) {
        if (setAside() > 0) {
            destinations.purge(aside, selector);
        }
    }

    JmsFields sourceConsumer() {
        JmsFields consumer = new JmsFields().with(JmsField.DESTINATION, bridge.localAddress());
        return subscribes()
                ? consumer.with(JmsField.NAME, bridge.clientId())
                        .with(JmsField.DURABLE, true)
                        .with(JmsField.SHARED, true)
                : consumer;
    }

    private boolean subscribes() {
        return bridge.movesTopic() && !bridge.movesInbound();
    }
}
