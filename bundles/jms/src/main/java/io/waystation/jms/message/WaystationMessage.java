package io.waystation.jms.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import javax.jms.Destination;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageFormatException;
import javax.jms.MessageNotReadableException;
import javax.jms.MessageNotWriteableException;

/**
 * A message without a body. It is also the base class that holds the headers and properties of all
 * message types. Not thread-safe.
 */
public class WaystationMessage implements Message {

    private final Map<String, @Nullable Object> properties = new LinkedHashMap<>();
    private @Nullable String messageID;
    private @Nullable String correlationID;
    private @Nullable String type;
    private @Nullable Destination destination;
    private @Nullable Destination replyTo;
    private long timestamp;
    private long expiration;
    private long deliveryTime;
    private int deliveryMode = DEFAULT_DELIVERY_MODE;
    private int priority = DEFAULT_PRIORITY;
    private boolean redelivered;
    private boolean propertiesReadOnly;
    private boolean bodyReadOnly;
    private JmsExceptions.Action acknowledgement = () -> {};
    private @Nullable JmsAddress origin;
    private @Nullable JmsAddress source;

    /**
     * Marks the message as received: makes it read-only, and registers the action that {@link
     * #acknowledge} runs.
     *
     * @param sentTo the destination to which the message was originally sent
     * @param readFrom the destination of its consumer or browser; null for a connection consumer
     */
    final void markReceived(
            JmsAddress sentTo, @Nullable JmsAddress readFrom, JmsExceptions.Action onAcknowledge) {
        origin = sentTo;
        source = readFrom;
        propertiesReadOnly = true;
        bodyReadOnly = true;
        acknowledgement = onAcknowledge;
    }

    /** Returns whether sending this message would return it to where it came from. */
    final boolean cameFrom(JmsAddress address) {
        return address.equals(origin) || address.equals(source);
    }

    final Map<String, @Nullable Object> properties() {
        return properties;
    }

    int bodyType() {
        return JmsBodyType.NONE;
    }

    /** Returns a snapshot of the body as it is sent, or null if there is none. */
    byte @Nullable [] encodeBody() throws JMSException {
        return null;
    }

    /**
     * Returns the body as the Java object that {@link #getBody} returns, or null if there is no
     * body.
     */
    @Nullable Object bodyValue() throws JMSException {
        return null;
    }

    final void makeBodyReadOnly() {
        bodyReadOnly = true;
    }

    final void checkBodyWritable() throws MessageNotWriteableException {
        if (bodyReadOnly) {
            throw new MessageNotWriteableException(
                    "The message body is read-only; call clearBody() first");
        }
    }

    final void checkBodyReadable() throws MessageNotReadableException {
        if (!bodyReadOnly) {
            throw new MessageNotReadableException(
                    "The message body is write-only; call reset() first");
        }
    }

    @Override
    public void acknowledge() throws JMSException {
        acknowledgement.run();
    }

    @Override
    public void clearBody() {
        bodyReadOnly = false;
    }

    @Override
    public <T> @Nullable T getBody(Class<T> target) throws JMSException {
        Object body = bodyValue();
        if (body != null && !isAssignable(body, target)) {
            throw new MessageFormatException(
                    "Cannot assign a body of type "
                            + body.getClass().getTypeName()
                            + " to "
                            + target.getTypeName());
        }
        return target.cast(body);
    }

    @Override
    @SuppressWarnings("rawtypes") // The JMS Message interface declares this parameter as a raw
    // Class.
    public boolean isBodyAssignableTo(Class target) throws JMSException {
        try {
            Object body = bodyValue();
            return body == null || isAssignable(body, target);
        } catch (MessageFormatException e) {
            return false;
        }
    }

    boolean isAssignable(Object body, Class<?> target) {
        return target.isInstance(body);
    }

    @Override
    public @Nullable String getJMSMessageID() {
        return messageID;
    }

    @Override
    public void setJMSMessageID(@Nullable String value) {
        messageID = value;
    }

    @Override
    public @Nullable String getJMSCorrelationID() {
        return correlationID;
    }

    @Override
    public void setJMSCorrelationID(@Nullable String value) {
        correlationID = value;
    }

    @Override
    public @Nullable String getJMSType() {
        return type;
    }

    @Override
    public void setJMSType(@Nullable String value) {
        type = value;
    }

    @Override
    public @Nullable Destination getJMSDestination() {
        return destination;
    }

    @Override
    public void setJMSDestination(@Nullable Destination value) {
        destination = value;
    }

    @Override
    public @Nullable Destination getJMSReplyTo() {
        return replyTo;
    }

    @Override
    public void setJMSReplyTo(@Nullable Destination value) {
        replyTo = value;
    }

    @Override
    public long getJMSTimestamp() {
        return timestamp;
    }

    @Override
    public void setJMSTimestamp(long value) {
        timestamp = value;
    }

    @Override
    public long getJMSExpiration() {
        return expiration;
    }

    @Override
    public void setJMSExpiration(long value) {
        expiration = value;
    }

    @Override
    public long getJMSDeliveryTime() {
        return deliveryTime;
    }

    @Override
    public void setJMSDeliveryTime(long value) {
        deliveryTime = value;
    }

    @Override
    public int getJMSDeliveryMode() {
        return deliveryMode;
    }

    @Override
    public void setJMSDeliveryMode(int value) {
        deliveryMode = value;
    }

    @Override
    public int getJMSPriority() {
        return priority;
    }

    @Override
    public void setJMSPriority(int value) {
        priority = value;
    }

    @Override
    public boolean getJMSRedelivered() {
        return redelivered;
    }

    @Override
    public void setJMSRedelivered(boolean value) {
        redelivered = value;
    }

    /**
     * Stores each byte as one character of the correlation ID, so that arbitrary bytes are
     * preserved.
     */
    @Override
    public void setJMSCorrelationIDAsBytes(byte @Nullable [] value) {
        correlationID = value == null ? null : new String(value, ISO_8859_1);
    }

    @Override
    public byte @Nullable [] getJMSCorrelationIDAsBytes() {
        String id = correlationID;
        return id == null
                ? null
                : id.getBytes(ISO_8859_1.newEncoder().canEncode(id) ? ISO_8859_1 : UTF_8);
    }

    /**
     * Clears all properties except {@code JMSXDeliveryCount}, which describes the delivery and is
     * never sent.
     */
    @Override
    public void clearProperties() {
        properties.keySet().retainAll(Collections.singleton(MessageCodec.DELIVERY_COUNT));
        propertiesReadOnly = false;
    }

    @Override
    public boolean propertyExists(String name) {
        return properties.containsKey(name);
    }

    @Override
    public Enumeration<String> getPropertyNames() {
        return Collections.enumeration(new ArrayList<>(properties.keySet()));
    }

    /** Returns an unmodifiable view of the property names. */
    public final Set<String> propertyNames() {
        return Collections.unmodifiableSet(properties.keySet());
    }

    @Override
    public boolean getBooleanProperty(String name) throws JMSException {
        return Conversions.toBoolean(properties.get(name));
    }

    @Override
    public byte getByteProperty(String name) throws JMSException {
        return Conversions.toByte(properties.get(name));
    }

    @Override
    public short getShortProperty(String name) throws JMSException {
        return Conversions.toShort(properties.get(name));
    }

    @Override
    public int getIntProperty(String name) throws JMSException {
        return Conversions.toInt(properties.get(name));
    }

    @Override
    public long getLongProperty(String name) throws JMSException {
        return Conversions.toLong(properties.get(name));
    }

    @Override
    public float getFloatProperty(String name) throws JMSException {
        return Conversions.toFloat(properties.get(name));
    }

    @Override
    public double getDoubleProperty(String name) throws JMSException {
        return Conversions.toDouble(properties.get(name));
    }

    @Override
    public @Nullable String getStringProperty(String name) throws JMSException {
        return Conversions.toString(properties.get(name));
    }

    @Override
    public @Nullable Object getObjectProperty(String name) {
        return properties.get(name);
    }

    @Override
    public void setBooleanProperty(String name, boolean value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setByteProperty(String name, byte value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setShortProperty(String name, short value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setIntProperty(String name, int value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setLongProperty(String name, long value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setFloatProperty(String name, float value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setDoubleProperty(String name, double value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setStringProperty(String name, @Nullable String value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public void setObjectProperty(String name, @Nullable Object value) throws JMSException {
        Conversions.checkName(name);
        if (propertiesReadOnly) {
            throw new MessageNotWriteableException(
                    "The message properties are read-only; call clearProperties() first");
        }
        Conversions.checkPropertyValue(value);
        properties.put(name, value);
    }

    /** Omits the body and the properties, which may be large or confidential. */
    @Override
    public String toString() {
        return getClass().getSimpleName()
                + "[id="
                + messageID
                + ", destination="
                + destination
                + "]";
    }
}
