package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.home.StateQueue;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

/** What a bridge keeps in Waystation: its state, its queues and its subscription. Thread-safe. */
public final class HomeSide {
    final Bridge bridge;
    final HomeLink link;
    final StateQueue state;
    final ReturnAddresses returnAddresses;
    final JmsAddress aside;

    private final HomeDestinations destinations;

    /** Loads the state. */
    public HomeSide(Bridge bridge, HomeLink link) throws InterruptedException {
        this.bridge = bridge;
        this.link = link;
        destinations = new HomeDestinations(link);
        state = new StateQueue(link, bridge.ownQueue("state"));
        returnAddresses = ReturnAddresses.load(state);
        aside = JmsAddress.queue(bridge.asideQueue());
    }

    /** Creates what is missing, so that messages collect even while the remote broker is down. */
    public void prepare() {
        destinations.ensure(bridge.localAddress());
        destinations.ensureOwn(aside);
        destinations.ensureOwn(returnAddresses.queue());
        if (subscribes()) {
            link.consume(sourceConsumer(), _ -> {});
        }
    }

    /** Returns the number of messages that wait for an outbound bridge. */
    public long backlog() {
        return subscribes()
                ? destinations.depth(bridge.localAddress(), bridge.clientId())
                : destinations.depth(bridge.localAddress());
    }

    public long setAside() {
        return destinations.depth(aside);
    }

    /**
     * Returns the number of messages that {@link #delete} would discard, and of the replies that
     * are due.
     */
    public long unfinished() {
        return destinations.depth(returnAddresses.queue())
                + (subscribes() ? backlog() : 0)
                + state.inherited(OpenRequests.TYPE).size();
    }

    /** Deletes everything but the bridged destination, and an aside queue that holds messages. */
    public void delete() {
        link.closeConsumers();
        if (subscribes()) {
            destinations.unsubscribe(bridge.localAddress(), bridge.clientId());
        }
        if (setAside() == 0) {
            destinations.delete(aside);
        }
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
