package io.waystation.jms.session;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.message.MessageCodec;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

import javax.jms.JMSException;
import javax.jms.Message;

/**
 * Converts the entries of the broker's deliveries and browse responses to JMS messages, and
 * downloads large message bodies. Thread-safe.
 */
final class MessageReader {

    private final BrokerLink link;
    private final MessageCodec codec;

    MessageReader(BrokerLink link, MessageCodec codec) {
        this.link = link;
        this.codec = codec;
    }

    /** Returns a delivered message, or null if it has expired or the broker has requeued it. */
    @Nullable Message readDelivered(
            JmsFields delivery, @Nullable JmsAddress source, JmsExceptions.Action onAcknowledge)
            throws JMSException {
        long id = delivery.get(JmsField.DELIVERY_ID);
        long expiration = delivery.get(JmsField.EXPIRATION, 0L);
        boolean hasExpired = expiration != 0 && expiration <= System.currentTimeMillis();
        Message message = null;
        try {
            if (!hasExpired) {
                message =
                        read(
                                delivery,
                                source,
                                new JmsFields().with(JmsField.DELIVERY_ID, id),
                                onAcknowledge);
            }
            return message;
        } finally {
            if (message == null) {
                link.submit(
                        hasExpired ? JmsOperation.ACKNOWLEDGE : JmsOperation.ROLLBACK,
                        new JmsFields()
                                .with(JmsField.DELIVERY_IDS, new long[] {id})
                                .with(JmsField.EXPIRED, hasExpired ? true : null));
            }
        }
    }

    /** Returns a browsed message, or null if it has left the queue. */
    @Nullable Message readBrowsed(JmsFields item, JmsAddress queue) throws JMSException {
        return read(
                item,
                queue,
                new JmsFields()
                        .with(JmsField.DESTINATION, queue)
                        .with(JmsField.CURSOR, item.get(JmsField.CURSOR)),
                () -> {});
    }

    private @Nullable Message read(
            JmsFields item,
            @Nullable JmsAddress source,
            JmsFields chunkRequest,
            JmsExceptions.Action onAcknowledge)
            throws JMSException {
        JmsFields envelope = JmsFields.decode(item.get(JmsField.MESSAGE));
        if (envelope.has(JmsField.UPLOAD)) {
            try {
                envelope.with(
                        JmsField.BODY, download(chunkRequest, envelope.get(JmsField.BODY_LENGTH)));
            } catch (JMSException e) {
                if (BrokerErrors.errorOf(e) == JmsError.MESSAGE_GONE) {
                    return null;
                }
                throw e;
            }
        }
        return codec.decode(envelope, source, item.get(JmsField.DELIVERY_COUNT), onAcknowledge);
    }

    private byte[] download(JmsFields chunkRequest, int length) throws JMSException {
        byte[] body = new byte[length];
        ByteBuffer rest = ByteBuffer.wrap(body);
        for (int index = 0; rest.hasRemaining(); index++) {
            rest.put(
                    link.call(JmsOperation.READ_CHUNK, chunkRequest.with(JmsField.INDEX, index))
                            .get(JmsField.BODY));
        }
        return body;
    }
}
