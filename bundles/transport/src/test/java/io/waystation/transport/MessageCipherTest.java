package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.handler.codec.CorruptedFrameException;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

final class MessageCipherTest {
    private final MessageCipher sender = new MessageCipher(key(1), key(2));
    private final MessageCipher receiver = new MessageCipher(key(2), key(1));

    private static byte[] key(int number) {
        return ByteBuffer.allocate(32).putInt(number).array();
    }

    private static ByteBuffer message(int number) {
        return ByteBuffer.allocate(Integer.BYTES + number % 100).putInt(0, number);
    }

    @Test
    void concurrentMessagesDoNotShareACipher() {
        IntStream.range(0, 5_000)
                .parallel()
                .forEach(i ->
                        assertEquals(message(i), receiver.decrypt(sender.encrypt(message(i)))));
    }

    @Test
    void modifiedMessageIsRejectedAndDoesNotAffectTheNext() {
        assertEquals(message(1), receiver.decrypt(sender.encrypt(message(1))));
        ByteBuffer modified = sender.encrypt(message(2));
        int last = modified.limit() - 1;
        modified.put(last, (byte) ~modified.get(last));
        assertThrows(CorruptedFrameException.class, () -> receiver.decrypt(modified));
        assertEquals(message(3), receiver.decrypt(sender.encrypt(message(3))));
    }
}
