package io.waystation.jms.context;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;
import static io.waystation.jms.error.JmsExceptions.unchecked;
import static io.waystation.jms.error.JmsExceptions.uncheckedNullable;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.message.WaystationBytesMessage;
import io.waystation.jms.message.WaystationMapMessage;
import io.waystation.jms.message.WaystationMessage;
import io.waystation.jms.message.WaystationObjectMessage;
import io.waystation.jms.message.WaystationTextMessage;
import io.waystation.jms.session.SendOptions;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.util.Map;
import java.util.Set;

import javax.jms.BytesMessage;
import javax.jms.CompletionListener;
import javax.jms.Destination;
import javax.jms.JMSException;
import javax.jms.JMSProducer;
import javax.jms.MapMessage;
import javax.jms.Message;
import javax.jms.MessageFormatRuntimeException;
import javax.jms.MessageProducer;
import javax.jms.ObjectMessage;

/**
 * A producer of the JMS 2.0 simplified API. It holds the send options, headers and properties to
 * apply to each message. All producers of a context send through one shared {@code
 * MessageProducer}.
 */
final class ContextProducer implements JMSProducer {

    private final MessageProducer producer;
    private final SendOptions options = new SendOptions();

    /** Holds the headers and properties that are set on each message. */
    private final WaystationMessage template = new WaystationMessage();

    private @Nullable CompletionListener completionListener;

    ContextProducer(MessageProducer producer) {
        this.producer = producer;
    }

    @Override
    public JMSProducer send(Destination destination, @Nullable Message message) {
        if (message == null) {
            throw new MessageFormatRuntimeException("The message must not be null");
        }
        return chain(() -> {
            applyTemplate(message);
            transmit(destination, message);
        });
    }

    @Override
    public JMSProducer send(Destination destination, @Nullable String body) {
        return send(destination, new WaystationTextMessage(body));
    }

    @Override
    public JMSProducer send(Destination destination, @Nullable Map<String, Object> body) {
        MapMessage message = new WaystationMapMessage();
        if (body != null) {
            body.forEach((name, value) -> runUnchecked(() -> message.setObject(name, value)));
        }
        return send(destination, message);
    }

    @Override
    public JMSProducer send(Destination destination, byte @Nullable [] body) {
        BytesMessage message = new WaystationBytesMessage();
        if (body != null) {
            runUnchecked(() -> message.writeBytes(body));
        }
        return send(destination, message);
    }

    @Override
    public JMSProducer send(Destination destination, @Nullable Serializable body) {
        ObjectMessage message = new WaystationObjectMessage();
        runUnchecked(() -> message.setObject(body));
        return send(destination, message);
    }

    private void applyTemplate(Message message) throws JMSException {
        for (String name : template.propertyNames()) {
            message.setObjectProperty(name, template.getObjectProperty(name));
        }
        if (getJMSCorrelationID() != null) {
            message.setJMSCorrelationID(getJMSCorrelationID());
        }
        if (getJMSType() != null) {
            message.setJMSType(getJMSType());
        }
        if (getJMSReplyTo() != null) {
            message.setJMSReplyTo(getJMSReplyTo());
        }
    }

    private void transmit(Destination destination, Message message) throws JMSException {
        producer.setDeliveryDelay(getDeliveryDelay());
        producer.setDisableMessageTimestamp(getDisableMessageTimestamp());
        if (completionListener == null) {
            producer.send(destination, message, getDeliveryMode(), getPriority(), getTimeToLive());
        } else {
            producer.send(
                    destination,
                    message,
                    getDeliveryMode(),
                    getPriority(),
                    getTimeToLive(),
                    completionListener);
        }
    }

    private JMSProducer chain(JmsExceptions.Action action) {
        runUnchecked(action);
        return this;
    }

    @Override
    public JMSProducer setDisableMessageID(boolean value) {
        return chain(() -> options.setDisableMessageID(value));
    }

    @Override
    public boolean getDisableMessageID() {
        return unchecked(options::getDisableMessageID);
    }

    @Override
    public JMSProducer setDisableMessageTimestamp(boolean value) {
        return chain(() -> options.setDisableMessageTimestamp(value));
    }

    @Override
    public boolean getDisableMessageTimestamp() {
        return unchecked(options::getDisableMessageTimestamp);
    }

    @Override
    public JMSProducer setDeliveryMode(int value) {
        return chain(() -> options.setDeliveryMode(value));
    }

    @Override
    public int getDeliveryMode() {
        return unchecked(options::getDeliveryMode);
    }

    @Override
    public JMSProducer setPriority(int value) {
        return chain(() -> options.setPriority(value));
    }

    @Override
    public int getPriority() {
        return unchecked(options::getPriority);
    }

    @Override
    public JMSProducer setTimeToLive(long value) {
        return chain(() -> options.setTimeToLive(value));
    }

    @Override
    public long getTimeToLive() {
        return unchecked(options::getTimeToLive);
    }

    @Override
    public JMSProducer setDeliveryDelay(long value) {
        return chain(() -> options.setDeliveryDelay(value));
    }

    @Override
    public long getDeliveryDelay() {
        return unchecked(options::getDeliveryDelay);
    }

    @Override
    public JMSProducer setAsync(@Nullable CompletionListener listener) {
        completionListener = listener;
        return this;
    }

    @Override
    public @Nullable CompletionListener getAsync() {
        return completionListener;
    }

    @Override
    public JMSProducer setProperty(String name, boolean value) {
        return chain(() -> template.setBooleanProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, byte value) {
        return chain(() -> template.setByteProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, short value) {
        return chain(() -> template.setShortProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, int value) {
        return chain(() -> template.setIntProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, long value) {
        return chain(() -> template.setLongProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, float value) {
        return chain(() -> template.setFloatProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, double value) {
        return chain(() -> template.setDoubleProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, @Nullable String value) {
        return chain(() -> template.setStringProperty(name, value));
    }

    @Override
    public JMSProducer setProperty(String name, @Nullable Object value) {
        return chain(() -> template.setObjectProperty(name, value));
    }

    @Override
    public boolean getBooleanProperty(String name) {
        return unchecked(() -> template.getBooleanProperty(name));
    }

    @Override
    public byte getByteProperty(String name) {
        return unchecked(() -> template.getByteProperty(name));
    }

    @Override
    public short getShortProperty(String name) {
        return unchecked(() -> template.getShortProperty(name));
    }

    @Override
    public int getIntProperty(String name) {
        return unchecked(() -> template.getIntProperty(name));
    }

    @Override
    public long getLongProperty(String name) {
        return unchecked(() -> template.getLongProperty(name));
    }

    @Override
    public float getFloatProperty(String name) {
        return unchecked(() -> template.getFloatProperty(name));
    }

    @Override
    public double getDoubleProperty(String name) {
        return unchecked(() -> template.getDoubleProperty(name));
    }

    @Override
    public @Nullable String getStringProperty(String name) {
        return uncheckedNullable(() -> template.getStringProperty(name));
    }

    @Override
    public @Nullable Object getObjectProperty(String name) {
        return uncheckedNullable(() -> template.getObjectProperty(name));
    }

    @Override
    public JMSProducer clearProperties() {
        return chain(template::clearProperties);
    }

    @Override
    public boolean propertyExists(String name) {
        return template.propertyExists(name);
    }

    @Override
    public Set<String> getPropertyNames() {
        return template.propertyNames();
    }

    @Override
    public JMSProducer setJMSCorrelationIDAsBytes(byte @Nullable [] value) {
        return chain(() -> template.setJMSCorrelationIDAsBytes(value));
    }

    @Override
    public byte @Nullable [] getJMSCorrelationIDAsBytes() {
        return template.getJMSCorrelationIDAsBytes();
    }

    @Override
    public JMSProducer setJMSCorrelationID(@Nullable String value) {
        return chain(() -> template.setJMSCorrelationID(value));
    }

    @Override
    public @Nullable String getJMSCorrelationID() {
        return template.getJMSCorrelationID();
    }

    @Override
    public JMSProducer setJMSType(@Nullable String value) {
        return chain(() -> template.setJMSType(value));
    }

    @Override
    public @Nullable String getJMSType() {
        return template.getJMSType();
    }

    @Override
    public JMSProducer setJMSReplyTo(@Nullable Destination value) {
        return chain(() -> template.setJMSReplyTo(value));
    }

    @Override
    public @Nullable Destination getJMSReplyTo() {
        return template.getJMSReplyTo();
    }
}
