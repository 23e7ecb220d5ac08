package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.protocols.AmqpClient;

import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.junit.jupiter.api.Test;

import java.io.IOException;

/** Tests how the node regulates an AMQP client. */
class AmqpFlowTest extends BackPressureFixture {
    private static final int INITIAL_CREDIT = 100;
    private static final int CREDIT_MAX = 1_000;

    @Test
    void creditFollowsTheSizeOfTheMessages() throws IOException {
        long forSmall = creditAfter(100, 100);
        long forLarge = creditAfter(INITIAL_CREDIT, 200 * KB);

        assertTrue(forSmall > 100 && forSmall <= CREDIT_MAX, forSmall + " for small messages");
        assertTrue(forLarge * 200 * KB <= 2 << 20, forLarge + " for large messages");
    }

    private long creditAfter(int messages, int bytes) throws IOException {
        AmqpClient client = amqp();
        int link = client.sender(queue);
        assertEquals(INITIAL_CREDIT, client.awaitCredit(link));
        for (int i = 0; i < messages; i++) {
            client.send(link, new Data(new Binary(new byte[bytes])));
        }
        return client.awaitCredit(link);
    }

    @Test
    void theNodeAsksForHeartbeats() throws IOException {
        UnsignedInteger timeoutMs = amqp().nodeOpen().getIdleTimeOut();
        assertNotNull(timeoutMs);
        assertTrue(timeoutMs.longValue() > 0 && timeoutMs.longValue() < 60_000, timeoutMs + " ms");
    }
}
