package io.waystation.jms.message;

import static io.waystation.jms.error.JmsExceptions.linked;

import io.waystation.wire.jms.JmsBodyType;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;

import javax.jms.JMSException;
import javax.jms.MessageFormatException;
import javax.jms.ObjectMessage;

/**
 * A message whose body is a serialized object, which is deserialized only when the application
 * reads it. Not thread-safe.
 */
public final class WaystationObjectMessage extends WaystationMessage implements ObjectMessage {

    private byte @Nullable [] serialized;
    private ClassAllowList allowed;

    public WaystationObjectMessage() {
        this(null, ClassAllowList.ALL);
    }

    WaystationObjectMessage(byte @Nullable [] serialized, ClassAllowList allowed) {
        this.serialized = serialized;
        this.allowed = allowed;
    }

    @Override
    public void setObject(@Nullable Serializable object) throws JMSException {
        checkBodyWritable();
        serialized = object == null ? null : serialize(object);
        // The application supplied this object itself, so all classes are trusted.
        allowed = ClassAllowList.ALL;
    }

    private static byte[] serialize(Serializable object) throws MessageFormatException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        } catch (IOException e) {
            throw linked(new MessageFormatException("Cannot serialize the object: " + e), e);
        }
        return bytes.toByteArray();
    }

    @Override
    public @Nullable Serializable getObject() throws JMSException {
        if (serialized == null) {
            return null;
        }
        try (ObjectInputStream in = new RestrictedObjectInput(serialized, allowed)) {
            return (Serializable) in.readObject();
        } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
            throw linked(new MessageFormatException("Cannot deserialize the object: " + e), e);
        }
    }

    @Override
    public void clearBody() {
        super.clearBody();
        serialized = null;
    }

    @Override
    int bodyType() {
        return JmsBodyType.OBJECT;
    }

    @Override
    byte @Nullable [] encodeBody() {
        return serialized;
    }

    @Override
    @Nullable Object bodyValue() throws JMSException {
        return getObject();
    }
}
