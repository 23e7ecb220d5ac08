package io.waystation.openwire.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Carries the destination and the delay of a scheduled message in the reply that lists it. As a
 * property, the delay would hold back the reply. Stateless.
 */
public final class BrowsedJob {
    private static final String PROTOCOL = "openwire-job";

    private BrowsedJob() {}

    /** The delay counts from the timestamp, so that their sum is the due time. */
    public static QueueMessage.Original of(QueueMessage scheduled) {
        QueueAddress address = scheduled.destination();
        byte[] name = (DestinationName.prefixOf(address.kind()) + address.name()).getBytes(UTF_8);
        long delayMs = scheduled.deliveryTimeMs() - scheduled.timestampMs();
        return new QueueMessage.Original(
                PROTOCOL,
                ByteBuffer.allocate(Long.BYTES + name.length).putLong(delayMs).put(name).array());
    }

    /** Adds both to a delivery, if that is such a reply. Any sender can have written the bytes. */
    static void restore(
            QueueMessage stored, Message message, Map<String, @Nullable Object> properties) {
        QueueMessage.Original original = stored.original();
        if (original != null
                && original.protocol().equals(PROTOCOL)
                && original.bytes().length > Long.BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(original.bytes());
            properties.put(ScheduledMessage.AMQ_SCHEDULED_DELAY, bytes.getLong());
            message.setOriginalDestination(
                    ActiveMQDestination.createDestination(
                            UTF_8.decode(bytes).toString(), ActiveMQDestination.QUEUE_TYPE));
        }
    }
}
