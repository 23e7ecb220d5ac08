package io.waystation.openwire.message;

import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.apache.activemq.command.ActiveMQTempTopic;
import org.apache.activemq.command.ActiveMQTopic;
import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Converts destinations. Stateless. */
public final class Addresses {
    private Addresses() {}

    /**
     * Returns the one address of a consumer or a reply, whose name may list several of one kind.
     */
    public static QueueAddress of(@Nullable ActiveMQDestination destination) {
        List<QueueAddress> parts = targetsOf(destination);
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        // The client may list the parts in any order, but a durable subscription needs one name.
        List<QueueAddress> sorted =
                parts.stream().sorted(Comparator.comparing(QueueAddress::name)).toList();
        return new DestinationName(sorted, Map.of()).address();
    }

    /** Returns the destinations that each get a copy of a sent message. */
    public static List<QueueAddress> targetsOf(@Nullable ActiveMQDestination destination) {
        if (destination == null || destination.getPhysicalName() == null) {
            throw new ProtocolException(Reason.DESTINATION_INVALID, "The destination is missing");
        }
        return DestinationName.parse(asWritten(destination)).parts();
    }

    /** Returns the kind and the name of a destination that has one, without interpreting it. */
    public static QueueAddress asWritten(ActiveMQDestination destination) {
        Kind kind =
                destination.isTemporary()
                        ? (destination.isQueue() ? Kind.TEMPORARY_QUEUE : Kind.TEMPORARY_TOPIC)
                        : (destination.isQueue() ? Kind.QUEUE : Kind.TOPIC);
        return new QueueAddress(kind, destination.getPhysicalName());
    }

    public static ActiveMQDestination toOpenWire(QueueAddress address) {
        try {
            return switch (address.kind()) {
                case QUEUE -> new ActiveMQQueue(address.name());
                case TOPIC -> new ActiveMQTopic(address.name());
                case TEMPORARY_QUEUE -> new ActiveMQTempQueue(address.name());
                case TEMPORARY_TOPIC -> new ActiveMQTempTopic(address.name());
            };
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(
                    Reason.DESTINATION_INVALID,
                    "OpenWire cannot name the destination " + address.name());
        }
    }
}
