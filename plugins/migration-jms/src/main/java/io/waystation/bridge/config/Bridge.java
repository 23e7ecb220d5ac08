package io.waystation.bridge.config;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsProtocol;

/**
 * The definition of a bridge, which moves the messages of one destination, or of all queues that
 * match a pattern, in one direction.
 *
 * @param broker the name of a {@link RemoteBroker}
 * @param destination the destination's name in Waystation, or a pattern of queues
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

    public boolean hasPattern() {
        return DestinationPattern.hasWildcard(destination);
    }

    /** Returns whether this is the bridge of a whole installation. */
    public boolean takesAllQueues() {
        return destination.equals(DestinationPattern.ANY_SUFFIX);
    }

    /** Returns whether it is neither paused nor stopped. */
    public boolean moves() {
        return !paused && !stopped;
    }

    /** Returns whether it moves a destination, given by its address in Waystation. */
    public boolean covers(JmsAddress local) {
        return covers(localAddress(), local);
    }

    /** Like {@link #covers(JmsAddress)}, for the {@link #localAddress} of any bridge. */
    public static boolean covers(JmsAddress bridged, JmsAddress local) {
        return bridged.kind() == local.kind()
                && !isReserved(local.name())
                && DestinationPattern.parse(bridged.name()).matches(local.name());
    }

    /** Returns whether a name is one of those that the bridges keep for themselves. */
    public static boolean isReserved(String name) {
        return name.startsWith("waystation.") || name.startsWith("waystation-");
    }

    /** Returns the remote name of a destination that it covers. */
    public String remoteNameOf(JmsAddress local) {
        return hasPattern() ? local.name() : remoteDestination;
    }

    /** Returns whether another bridge moves all of its queues the other way. */
    public boolean isReversedBy(Bridge other) {
        return !movesTopic()
                && source().overlaps(other.target())
                && target().overlaps(other.source())
                && (!hasPattern()
                        || other.takesAllQueues()
                        || destination.equals(other.destination));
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
        return JmsProtocol.BRIDGE_PREFIX + name;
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
        boolean isPattern = !movesTopic() && destination.equals(remoteDestination);
        requireDestination(destination, isPattern, "destination");
        requireDestination(remoteDestination, isPattern, "remoteDestination");
    }

    private static void requireDestination(String value, boolean mayBePattern, String field) {
        if (!JmsAddress.isValidName(value)) {
            throw Rejection.DESTINATION_NAME.exception().at(field);
        }
        String literal = mayBePattern ? value.replaceAll("(?<![^.])(\\*(?![^.])|>$)", "x") : value;
        if (isReserved(value) || literal.matches(".*[*>#,].*|\\s.*|.*\\s")) {
            throw Reason.INVALID
                    .because(
                            "BRIDGE_DESTINATION",
                            "A bridge needs one destination of an application, or a pattern of"
                                + " queues such as ORDERS.> with no other remote name. It takes no"
                                + " list, no surrounding space, and no name that begins with"
                                + " 'waystation.' or 'waystation-'")
                    .at(field);
        }
    }

    /**
     * Identifies destinations among all brokers.
     *
     * @param broker empty for Waystation
     */
    record End(DestinationKind kind, String broker, String names) {
        boolean overlaps(End other) {
            return kind == other.kind
                    && broker.equals(other.broker)
                    && pattern().overlaps(other.pattern());
        }

        private AddressPattern pattern() {
            return AddressPattern.parse(AddressPattern.QUEUES + names);
        }
    }

    /** Returns the destinations from which the bridge takes messages. */
    End source() {
        return end(movesInbound());
    }

    End target() {
        return end(!movesInbound());
    }

    private End end(boolean isRemote) {
        return isRemote ? new End(kind, broker, remoteDestination) : new End(kind, "", destination);
    }
}
