package io.waystation.jms.destination;

import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.MessageRoute;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicBoolean;

import javax.jms.Destination;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.Queue;
import javax.jms.Topic;

/**
 * Interprets destination names for the connections of one factory: in the syntax of ActiveMQ,
 * Artemis and IBM MQ if the option {@value #OPTION} is set, and otherwise literally. Thread-safe.
 */
public final class DestinationSyntax {
    /** The name of the URL option, bean property and JNDI setting. */
    public static final String OPTION = "vendorSyntax";

    private static final Logger LOG = LoggerFactory.getLogger(DestinationSyntax.class);

    private final boolean isVendor;
    private final AtomicBoolean hasWarned;

    /**
     * Creates the syntax of a connection.
     *
     * @param hasWarned shared by the connections of a factory, which together log one warning
     */
    public DestinationSyntax(boolean isVendor, AtomicBoolean hasWarned) {
        this.isVendor = isVendor;
        this.hasWarned = hasWarned;
    }

    public boolean isVendor() {
        return isVendor;
    }

    /** Interprets the name of a destination, which may be another provider's. */
    public ParsedDestination parse(@Nullable Destination destination) throws JMSException {
        if (destination instanceof Queue) {
            return parse(((Queue) destination).getQueueName(), true);
        } else if (destination instanceof Topic) {
            return parse(((Topic) destination).getTopicName(), false);
        }
        throw new InvalidDestinationException(
                "The destination must be a queue or a topic: " + destination);
    }

    /** Validates a name and returns its queue or topic, which keeps any options in its name. */
    public Destination create(String name, boolean isQueue, TemporaryDestination.Deleter deleter)
            throws JMSException {
        ParsedDestination parsed = parse(name, isQueue);
        if (parsed.isPlain() && parsed.joined().isQueue() == isQueue) {
            return Destinations.of(parsed.joined(), deleter);
        }
        return isQueue ? new WaystationQueue(name) : new WaystationTopic(name);
    }

    private ParsedDestination parse(@Nullable String name, boolean isQueue) throws JMSException {
        if (isVendor && name != null && hasSpecialCharacter(name)) {
            return ParsedDestination.parse(name, isQueue);
        }
        JmsAddress address = isQueue ? Destinations.queue(name) : Destinations.topic(name);
        if (!isVendor
                && !hasWarned.get()
                && looksLikeVendorSyntax(address)
                && hasWarned.compareAndSet(false, true)) {
            LOG.warn(
                    "The name of the {} is taken literally. To use the destination syntax of"
                            + " ActiveMQ, Artemis and IBM MQ, add {}=true to the connection URL",
                    address,
                    OPTION);
        }
        return ParsedDestination.literal(address);
    }

    private static boolean looksLikeVendorSyntax(JmsAddress address) {
        String name = address.name();
        if (address.isQueue() && MessageRoute.BUILT_IN.topicOf(name) != null) {
            return true;
        }
        return hasSpecialCharacter(name)
                && (name.contains("?")
                        || name.contains(",")
                        || name.contains("://")
                        || name.contains("::")
                        || DestinationPattern.hasWildcard(name.replace('#', '>')));
    }

    /** A quick test that spares ordinary names the parser. */
    private static boolean hasSpecialCharacter(String name) {
        for (int i = 0; i < name.length(); i++) {
            switch (name.charAt(i)) {
                case '?':
                case ',':
                case '*':
                case '>':
                case '#':
                case '/':
                    return true;
                default:
                    break;
            }
        }
        return name.contains("::");
    }
}
