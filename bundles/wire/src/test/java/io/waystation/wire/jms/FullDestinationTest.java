package io.waystation.wire.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;

import org.junit.jupiter.api.Test;

final class FullDestinationTest {
    @Test
    void onlyARefusalForADestinationNamesItInItsResponse() {
        JmsAddress address = JmsAddress.topic("A B.*");
        for (JmsError error : new JmsError[] {JmsError.FULL, JmsError.BLOCKED}) {
            WireException received = transmit(new FullDestination(error, address, "No room"));
            assertEquals(address, assertInstanceOf(FullDestination.class, received).address());
            assertEquals(error.code(), received.responseCode());
            assertEquals("No room", received.getMessage());
        }
        assertEquals(
                WireException.class,
                transmit(JmsError.FULL.exception("The disk is full")).getClass());
    }

    private static WireException transmit(WireException refusal) {
        RemotingCommand response =
                JmsError.response(JmsOperation.SEND.request(new JmsFields()), refusal);
        return assertThrows(WireException.class, () -> JmsError.takeBodyOf(response));
    }
}
