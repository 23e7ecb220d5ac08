package io.waystation.jms.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.wire.jms.JmsBodyType;

import org.jspecify.annotations.Nullable;

import javax.jms.JMSException;
import javax.jms.TextMessage;

/** A message whose body is a string, sent as UTF-8. Not thread-safe. */
public final class WaystationTextMessage extends WaystationMessage implements TextMessage {

    private @Nullable String text;

    public WaystationTextMessage(@Nullable String text) {
        this.text = text;
    }

    @Override
    public void setText(@Nullable String value) throws JMSException {
        checkBodyWritable();
        text = value;
    }

    @Override
    public @Nullable String getText() {
        return text;
    }

    @Override
    public void clearBody() {
        super.clearBody();
        text = null;
    }

    @Override
    int bodyType() {
        return JmsBodyType.TEXT;
    }

    @Override
    byte @Nullable [] encodeBody() {
        return text == null ? null : text.getBytes(UTF_8);
    }

    @Override
    @Nullable Object bodyValue() {
        return text;
    }
}
