package io.waystation.jms.message;

import java.util.Enumeration;

import javax.jms.BytesMessage;
import javax.jms.JMSException;
import javax.jms.MapMessage;
import javax.jms.Message;
import javax.jms.MessageEOFException;
import javax.jms.ObjectMessage;
import javax.jms.StreamMessage;
import javax.jms.TextMessage;

/** Copies messages of other providers so that they can be sent (JMS 2.0, section 3.12). */
final class ForeignMessages {

    private static final int BUFFER_BYTES = 8192;

    private ForeignMessages() {}

    /** Copies the body, the properties and the headers that an application sets. */
    static WaystationMessage copy(Message foreign) throws JMSException {
        WaystationMessage copy = copyBody(foreign);
        copy.setJMSCorrelationID(foreign.getJMSCorrelationID());
        if (copy.getJMSCorrelationID() == null) {
            copyBinaryCorrelationId(foreign, copy);
        }
        copy.setJMSReplyTo(foreign.getJMSReplyTo());
        copy.setJMSType(foreign.getJMSType());
        Enumeration<?> names = foreign.getPropertyNames();
        while (names != null && names.hasMoreElements()) {
            String name = (String) names.nextElement();
            copy.setObjectProperty(name, foreign.getObjectProperty(name));
        }
        return copy;
    }

    private static void copyBinaryCorrelationId(Message foreign, WaystationMessage copy) {
        try {
            copy.setJMSCorrelationIDAsBytes(foreign.getJMSCorrelationIDAsBytes());
        } catch (JMSException | UnsupportedOperationException ignored) {
            // Skip the correlation ID. Its binary form is optional, and some providers throw if it
            // is not set.
        }
    }

    private static WaystationMessage copyBody(Message foreign) throws JMSException {
        if (foreign instanceof TextMessage) {
            return new WaystationTextMessage(((TextMessage) foreign).getText());
        } else if (foreign instanceof BytesMessage) {
            return copyBytes((BytesMessage) foreign);
        } else if (foreign instanceof MapMessage) {
            return copyMap((MapMessage) foreign);
        } else if (foreign instanceof StreamMessage) {
            return copyStream((StreamMessage) foreign);
        } else if (foreign instanceof ObjectMessage) {
            WaystationObjectMessage copy = new WaystationObjectMessage();
            copy.setObject(((ObjectMessage) foreign).getObject());
            return copy;
        }
        return new WaystationMessage();
    }

    private static WaystationMessage copyBytes(BytesMessage foreign) throws JMSException {
        WaystationBytesMessage copy = new WaystationBytesMessage();
        byte[] buffer = new byte[BUFFER_BYTES];
        foreign.reset();
        for (int count = foreign.readBytes(buffer); count > 0; count = foreign.readBytes(buffer)) {
            copy.writeBytes(buffer, 0, count);
        }
        foreign.reset();
        return copy;
    }

    private static WaystationMessage copyMap(MapMessage foreign) throws JMSException {
        WaystationMapMessage copy = new WaystationMapMessage();
        Enumeration<?> names = foreign.getMapNames();
        while (names.hasMoreElements()) {
            String name = (String) names.nextElement();
            copy.setObject(name, foreign.getObject(name));
        }
        return copy;
    }

    private static WaystationMessage copyStream(StreamMessage foreign) throws JMSException {
        WaystationStreamMessage copy = new WaystationStreamMessage();
        foreign.reset();
        try {
            while (true) {
                copy.writeObject(foreign.readObject());
            }
        } catch (MessageEOFException end) {
            // This exception is the only way in which JMS signals the end of a stream message.
            foreign.reset();
            return copy;
        }
    }
}
