package io.waystation.management.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.client.ReceivedMessage;
import io.waystation.wire.message.DeadLetterCause;
import io.waystation.wire.message.MessageWriter;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

final class FoundMessageTest {

    @Test
    void aDeadLetterHasItsCauseAlthoughItNamesItsOriginalTopic() {
        assertEquals(
                new FoundMessage.DeadLetter(DeadLetterCause.REJECTED, 3),
                storedIn("%DLQ%billing").deadLetter());
        assertNull(storedIn("%RETRY%billing").deadLetter());
    }

    private static FoundMessage storedIn(String topic) {
        MessageWriter writer =
                new MessageWriter()
                        .topic(topic)
                        .reconsumeTimes(3)
                        .properties(
                                new PropertiesWriter()
                                        .put(PropertyName.RETRY_TOPIC, "orders")
                                        .put(PropertyName.DLQ_CAUSE, "REJECTED")
                                        .toBuffer());
        byte[] bytes = new byte[writer.size()];
        writer.write(ByteBuffer.wrap(bytes));
        return FoundMessage.of(
                ReceivedMessage.of(new StoredMessage().wrap(ByteBuffer.wrap(bytes), 0)));
    }
}
