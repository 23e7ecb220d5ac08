package io.waystation.bridge.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.vendor.MessageConversion;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.Session;

/**
 * One lane's use of the aside queue at the remote broker, and the notices that Waystation stores in
 * place of the messages. Not thread-safe.
 */
final class RemoteAside {
    private static final String PROBE = "WaystationProbe";
    private static final long PROBE_TIMEOUT_MS = 2_000;

    private final Lane lane;
    private final Bridge bridge;
    private boolean isUsable;

    RemoteAside(Lane lane) {
        this.lane = lane;
        bridge = lane.bridge;
    }

    /**
     * Returns why the remote broker refuses the queue; empty if it does not. An empty message tests
     * it in a separate session, because a refusal would roll the lane's transaction back.
     */
    String refusal() throws JMSException {
        if (isUsable) {
            return "";
        }
        try (Session session = lane.transfer.session()) {
            Queue queue = session.createQueue(bridge.asideQueue());
            MessageConsumer consumer = session.createConsumer(queue, PROBE + " = TRUE");
            Message probe = session.createMessage();
            probe.setBooleanProperty(PROBE, true);
            session.createProducer(queue).send(probe);
            session.commit();
            consumer.receive(PROBE_TIMEOUT_MS);
            session.commit();
            isUsable = true;
            return "";
        } catch (JMSException e) {
            lane.transfer.checkConnection();
            return VendorErrors.summary(e);
        }
    }

    /** Sends a message to the queue in the lane's transaction, and returns its notice. */
    JmsFields move(Message message, String reason) throws JMSException {
        String id = message.getJMSMessageID();
        Map<String, @Nullable Object> properties = MessageConversion.properties(message);
        JmsFields original =
                new JmsFields()
                        .with(JmsField.PROPERTIES, properties)
                        .with(JmsField.EXPIRATION, message.getJMSExpiration());
        if (lane.source == Lane.Source.ASIDE) {
            Marks.restoreExpiration(original);
        } else {
            Marks.keepQueue(original, bridge, lane.local);
            properties.put(Marks.MESSAGE_ID, id);
            properties.put(Marks.TIMESTAMP, message.getJMSTimestamp());
        }
        Marks.setAside(original, bridge, reason, !lane.movesReplies());
        Marks.hideDuplicateId(properties);
        List<String> refused = MessageConversion.replaceProperties(message, properties);
        try (MessageProducer producer =
                lane.session.createProducer(lane.session.createQueue(bridge.asideQueue()))) {
            producer.send(message, DeliveryMode.PERSISTENT, message.getJMSPriority(), 0);
        }
        String text =
                "%s. Message %s is in the queue %s at %s%s."
                        .formatted(
                                reason,
                                properties.get(Marks.MESSAGE_ID),
                                bridge.asideQueue(),
                                bridge.broker(),
                                refused.isEmpty()
                                        ? ""
                                        : ", whose client refused to copy the properties "
                                                + refused);
        return Marks.setAside(notice(id, text), bridge, reason, !lane.movesReplies());
    }

    /** Returns the notice for one of the {@link LeftMessages}. */
    JmsFields noticeOfLeft(String id, String reason, String refusal) {
        JmsFields notice =
                notice(
                        id,
                        "%s. Message %s stays in its queue at %s, which refuses the queue %s (%s)."
                                .formatted(
                                        reason, id, bridge.broker(), bridge.asideQueue(), refusal));
        Marks.properties(notice).put(Marks.LEFT, true);
        return Marks.setAside(notice, bridge, reason, true);
    }

    private JmsFields notice(@Nullable String id, String text) {
        JmsFields notice =
                new JmsFields()
                        .with(JmsField.MESSAGE_ID, id)
                        .with(JmsField.TIMESTAMP, System.currentTimeMillis())
                        .with(JmsField.BODY_TYPE, JmsBodyType.TEXT)
                        .with(JmsField.BODY, text.getBytes(UTF_8));
        if (lane.source == Lane.Source.DESTINATION) {
            Marks.keepQueue(notice, bridge, lane.local);
        }
        return notice;
    }
}
