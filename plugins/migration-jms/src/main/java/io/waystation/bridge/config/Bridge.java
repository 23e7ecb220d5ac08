package io.waystation.bridge.config;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.wire.jms.JmsAddress;

/**
 * The definition of a bridge, which moves the messages of one destination in one direction.
 *
 * @param broker the name of a {@link RemoteBroker}
 * @param destination the destination's name in Waystation
 * @param remoteDestination its name at the remote broker
 * @param paused whether the bridge forwards only replies
 * @param retries how often an operator has asked to retry the messages that were set aside
 * @param stopped whether a restore or a promotion has stopped it, until an administrator starts it
 */
public record Bridge(
        String name,
        String broker,
        Direction direction,
        DestinationKind kind,
        String destination,
        String remoteDestination,
        boolean paused,
        int retries,
        boolean stopped) {

    /** The direction of a bridge, as seen from Waystation. */
    public enum Direction {
        INBOUND,
        OUTBOUND
    }

    public Bridge withPaused(boolean isPaused) {
        return new Bridge(
                name,
                broker,
                direction,
                kind,
                destination,
                remoteDestination,
                isPaused,
                retries,
                stopped);
    }

    public Bridge withRetry() {
        return new Bridge(
                name,
                broker,
                direction,
                kind,
                destination,
                remoteDestination,
                paused,
                retries + 1,
                stopped);
    }

    public Bridge started() {
        return new Bridge(
                name,
                broker,
                direction,
                kind,
                destination,
                remoteDestination,
                paused,
                retries,
                false);
    }

    /** Returns whether both bridges move the same pair of topics, in different directions. */
    public boolean isOppositeOf(Bridge other) {
        return movesTopic() && source().equals(other.target()) && target().equals(other.source());
    }

    public boolean movesInbound() {
        return direction == Direction.INBOUND;
    }

    public boolean movesTopic() {
        return kind == DestinationKind.TOPIC;
    }

    public JmsAddress localAddress() {
        return movesTopic() ? JmsAddress.topic(destination) : JmsAddress.queue(destination);
    }

    /** Returns the name of the bridge's connections and of its durable subscription. */
    public String clientId() {
        return "waystation-" + name;
    }

    /** Returns the name of the queue, on either side, for messages that cannot be moved. */
    public String asideQueue() {
        return ownQueue("aside");
    }

    /** Returns the queue that lists the messages which an inbound bridge must not return. */
    public JmsAddress echoQueue() {
        return JmsAddress.queue(ownQueue("echoes"));
    }

    /** Returns the name of one of the queues that the bridge needs for itself. */
    public String ownQueue(String purpose) {
        return "waystation." + name + "." + purpose;
    }

    void validate() {
        Definitions.requireName(name);
        requireDestination(destination, "destination");
        requireDestination(remoteDestination, "remoteDestination");
    }

    private static void requireDestination(String value, String field) {
        if (!JmsAddress.isValidName(value)) {
            throw Rejection.DESTINATION_NAME.exception().at(field);
        }
        if (value.matches("waystation[.-].*|.*[*>#,].*|\\s.*|.*\\s")) {
            throw Reason.INVALID
                    .because(
                            "BRIDGE_DESTINATION",
                            "A bridge needs one destination of an application: no wildcard, list or"
                                + " surrounding space, and no name that begins with 'waystation.'"
                                + " or 'waystation-'")
                    .at(field);
        }
    }

    /** Identifies the destination from which the bridge takes messages, among all brokers. */
    String source() {
        return end(movesInbound());
    }

    String target() {
        return end(!movesInbound());
    }

    private String end(boolean isRemote) {
        return kind + (isRemote ? "/" + broker + "/" + remoteDestination : "//" + destination);
    }
}
