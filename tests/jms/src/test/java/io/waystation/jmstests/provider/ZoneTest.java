package io.waystation.jmstests.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.jmstests.JmsFixture;

import org.junit.jupiter.api.Test;

import java.util.concurrent.FutureTask;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.MessageConsumer;

/**
 * Tests that consumers in the master's zone have priority over remote consumers. The master's zone
 * is named "default".
 */
class ZoneTest extends JmsFixture {
    @Test
    void localConsumerTakesPrecedenceOverEarlierRemoteConsumer() throws Exception {
        FutureTask<String> remote = receive("west", null);
        FutureTask<String> local = receive("DEFAULT", null);

        send(queue, "a", "b");

        assertEquals("a", local.get());
        assertEquals("b", remote.get());
    }

    @Test
    void remoteConsumerReceivesMessagesThatLocalSelectorsReject() throws Exception {
        FutureTask<String> remote = receive("west", null);
        FutureTask<String> local = receive("default", "JMSPriority = 9");

        send(queue, "a");

        assertEquals("a", remote.get());
        assertFalse(local.isDone());
    }

    /**
     * Starts a blocking receive, and returns once the broker has processed the consumer's request
     * for one message.
     */
    private FutureTask<String> receive(String zone, String selector) throws JMSException {
        Connection zoned = connect(factoryWith("prefetch=1&zone=" + zone));
        MessageConsumer consumer = zoned.createSession().createConsumer(queue, selector);
        FutureTask<String> result = new FutureTask<>(() -> text(next(consumer)));
        Thread receiver = Thread.ofPlatform().daemon().start(result);
        do {
            assertBlocked(result);
        } while (receiver.getState() != Thread.State.TIMED_WAITING);
        // The broker executes a connection's requests in order, so the response to this request
        // proves that it has processed the receive request.
        zoned.createSession().createTemporaryQueue();
        return result;
    }
}
