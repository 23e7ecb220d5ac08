package io.waystation.jmstests.migration;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.Peer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageFormatException;
import javax.jms.MessageProducer;

/** The scheduling properties of ActiveMQ and Artemis, which need no option. */
class SchedulingTest extends MigrationFixture {
    private static final long DELAY_MS = 500;

    @ParameterizedTest
    @ValueSource(strings = {"AMQ_SCHEDULED_DELAY", "_AMQ_SCHED_DELAY", "_AMQ_SCHED_DELIVERY"})
    void aSchedulingPropertyDelaysTheMessage(String property) throws JMSException {
        boolean isRelative = property.endsWith("DELAY");
        if (property.equals("_AMQ_SCHED_DELAY")) {
            waystationOnly("Only tutorials name " + property);
        }
        peerDiffers(isRelative ? Peer.ARTEMIS : Peer.ACTIVEMQ, "ignores " + property);
        long dueMs = System.currentTimeMillis() + DELAY_MS;
        Message message = session.createMessage();
        message.setLongProperty(property, isRelative ? DELAY_MS : dueMs);
        Message received = roundTrip(message);
        assertTrue(System.currentTimeMillis() >= dueMs);
        assertFalse(isRelative && received.propertyExists(property));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CRON", "PERIOD", "REPEAT", "DELAY"})
    void whatCannotBeHonouredThrowsWithItsName(String suffix) throws JMSException {
        waystationOnly("The peers support or ignore these");
        String property = "AMQ_SCHEDULED_" + suffix;
        Message message = session.createMessage();
        message.setStringProperty(property, "* * * * *");
        MessageProducer producer = session.createProducer(queue);
        assertTrue(
                assertThrows(MessageFormatException.class, () -> producer.send(message))
                        .getMessage()
                        .contains(property));
        expectInQueue();
    }
}
