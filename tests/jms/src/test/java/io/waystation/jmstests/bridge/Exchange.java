package io.waystation.jmstests.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.Queue;
import javax.jms.TextMessage;

/** A request that has crossed a bridge and awaits its reply. */
record Exchange(
        Message sent,
        Message received,
        MessageConsumer replies,
        Application responder,
        Style style) {

    /** How a requester recognizes its reply. */
    enum Style {
        TEMPORARY_QUEUE_ONLY,
        MESSAGE_ID,
        CORRELATION_ID,
        MESSAGE_ID_IN_SHARED_QUEUE
    }

    /** Sends one request of each style, and two with the same correlation id. */
    static List<Exchange> beginAll(Application requester, String queue, Application responder)
            throws JMSException {
        List<Exchange> exchanges = new ArrayList<>();
        for (Style style :
                Stream.concat(Stream.of(Style.values()), Stream.of(Style.CORRELATION_ID))
                        .toList()) {
            boolean isShared = style == Style.MESSAGE_ID_IN_SHARED_QUEUE;
            Queue replyTo =
                    isShared
                            ? requester.session.createQueue(queue + ".replies")
                            : requester.session.createTemporaryQueue();
            Message request = requester.session.createTextMessage(UUID.randomUUID().toString());
            request.setJMSReplyTo(replyTo);
            request.setJMSCorrelationID(style == Style.CORRELATION_ID ? "1" : null);
            requester.send(queue, request);
            MessageConsumer replies =
                    requester.session.createConsumer(
                            replyTo,
                            isShared
                                    ? "JMSCorrelationID = '" + request.getJMSMessageID() + "'"
                                    : null);
            exchanges.add(
                    new Exchange(request, responder.receive(queue), replies, responder, style));
        }
        return exchanges;
    }

    static void completeAll(List<Exchange> exchanges) throws JMSException {
        for (Exchange each : exchanges.reversed()) {
            each.complete(each.responder);
        }
    }

    void complete(Application from) throws JMSException {
        Message reply = from.session.createTextMessage(((TextMessage) received).getText());
        reply.setJMSCorrelationID(correlationId(received));
        from.producer.send(received.getJMSReplyTo(), reply);
        TextMessage arrived = (TextMessage) Application.receive(replies);
        assertEquals(((TextMessage) sent).getText(), arrived.getText(), style.name());
        assertEquals(correlationId(sent), arrived.getJMSCorrelationID(), style.name());
    }

    private String correlationId(Message request) throws JMSException {
        return switch (style) {
            case TEMPORARY_QUEUE_ONLY -> null;
            case CORRELATION_ID -> request.getJMSCorrelationID();
            case MESSAGE_ID, MESSAGE_ID_IN_SHARED_QUEUE -> request.getJMSMessageID();
        };
    }
}
