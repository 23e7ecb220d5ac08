package io.waystation.openwire;

import io.waystation.openwire.message.Addresses;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.UUID;

/**
 * Tells the client which temporary destinations exist, because it refuses to send to others. Those
 * are its user's, and the reply addresses of the latest messages that it has received. Only the
 * latter are remembered: all connections of a user would otherwise each remember the same.
 */
final class Announcements {
    private static final int REPLY_ADDRESSES_MAX = 10_000;

    private final Outgoing outgoing;
    private final LinkedHashSet<QueueAddress> ofReplies = new LinkedHashSet<>();
    private final ProducerId producer = new ProducerId("ID:" + UUID.randomUUID() + ":0:0");
    private @Nullable ConsumerInfo consumer;
    private long sequence;

    Announcements(Outgoing outgoing) {
        this.outgoing = outgoing;
    }

    /** Returns whether a consumer is the one that every client opens by default. */
    static boolean isFor(ConsumerInfo info) {
        return info.getDestination() != null
                && AdvisorySupport.isTempDestinationAdvisoryTopic(info.getDestination())
                && info.getConsumerId() != null
                && info.getConsumerId().getSessionId() == -1;
    }

    void start(ConsumerInfo info) {
        consumer = info;
    }

    void onTemporary(QueueAddress address, boolean exists) {
        ofReplies.remove(address);
        announce(address, exists);
    }

    /** Call it before the message is dispatched. */
    void noteReplyTo(QueueMessage message) {
        QueueAddress address = message.replyTo();
        if (consumer == null || address == null || !address.isTemporary()) {
            return;
        }
        if (!ofReplies.remove(address)) {
            announce(address, true);
        }
        ofReplies.add(address);
        if (ofReplies.size() > REPLY_ADDRESSES_MAX) {
            announce(ofReplies.removeFirst(), false);
        }
    }

    private void announce(QueueAddress address, boolean exists) {
        if (consumer != null) {
            announce(consumer, address, exists);
        }
    }

    /** Sends the advisory of a new or deleted destination, if the client could name that. */
    void announce(ConsumerInfo receiver, QueueAddress address, boolean exists) {
        DestinationInfo change = new DestinationInfo();
        try {
            change.setDestination(Addresses.toOpenWire(address));
        } catch (ProtocolException unnameable) {
            // The client could not send to it either.
            return;
        }
        if (!change.getDestination().getPhysicalName().equals(address.name())) {
            return;
        }
        change.setOperationType(
                exists
                        ? DestinationInfo.ADD_OPERATION_TYPE
                        : DestinationInfo.REMOVE_OPERATION_TYPE);
        ActiveMQMessage message =
                newAdvisory(AdvisorySupport.getDestinationAdvisoryTopic(change.getDestination()));
        message.setDataStructure(change);
        outgoing.dispatch(receiver, message);
    }

    /** Sends an expired message, which makes a session deliver and which its client discards. */
    void wake(ConsumerInfo receiver) {
        ActiveMQMessage message = newAdvisory(receiver.getDestination());
        message.setExpiration(1);
        outgoing.dispatch(receiver, message);
    }

    private ActiveMQMessage newAdvisory(ActiveMQDestination topic) {
        ActiveMQMessage message = new ActiveMQMessage();
        message.setMessageId(new MessageId(producer, ++sequence));
        message.setDestination(topic);
        message.setType(AdvisorySupport.ADIVSORY_MESSAGE_TYPE);
        return message;
    }
}
