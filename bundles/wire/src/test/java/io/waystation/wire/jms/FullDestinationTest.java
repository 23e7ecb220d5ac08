package io.waystation.wire.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletionException;

final class FullDestinationTest {
    @Test
    void bothRefusalsNameTheirDestination() {
        JmsAddress address = JmsAddress.topic("A B.*");
        for (String text :
                new String[] {
                    FullDestination.describe(address, 1, 2),
                    FullDestination.describe(address, "The queue C is full (1")
                }) {
            Throwable refusal = new CompletionException(JmsError.FULL.exception(text));
            assertEquals("A B.*", FullDestination.nameIn(refusal));
        }
        assertNull(FullDestination.nameIn(JmsError.FULL.exception("The disk is full")));
    }
}
