package io.waystation.jmstests.openwire;

import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_DELAY;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_ID;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_END_TIME;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_START_TIME;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_MANAGEMENT_DESTINATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

import org.apache.activemq.command.ActiveMQMessage;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the management destination of the scheduler as ActiveMQ Classic has it. */
class ClassicSchedulerTest extends OpenWireFixture {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final AtomicInteger TESTS = new AtomicInteger();

    /** The tests share a broker, so each schedules its messages in hours of its own. */
    private final long baseMs = 100 * HOUR_MS * TESTS.incrementAndGet();

    @Test
    void browsingCopiesTheJobsInTheOrderOfTheirDueTimes() throws Exception {
        Destination topic = session.createTopic(name);
        String large = "x".repeat(3 << 20);
        schedule(session, queue, "third", baseMs + 3 * HOUR_MS);
        schedule(session, topic, large, baseMs + 2 * HOUR_MS);
        Message sent = schedule(session, queue, "first", baseMs + HOUR_MS);

        List<ActiveMQMessage> jobs = browse(session, hours(0, 4));

        assertEquals(List.of("first", large, "third"), texts(jobs));
        assertEquals(
                List.of(queue, topic, queue),
                jobs.stream().map(ActiveMQMessage::getOriginalDestination).toList());
        ActiveMQMessage job = jobs.getFirst();
        assertEquals("Advisory", job.getJMSType());
        assertEquals(DeliveryMode.NON_PERSISTENT, job.getJMSDeliveryMode());
        assertEquals("order-17", job.getJMSCorrelationID());
        assertEquals(17, job.getObjectProperty("customer"));
        assertEquals(sent.getJMSTimestamp(), job.getJMSTimestamp());
        assertNotEquals(sent.getJMSMessageID(), job.getJMSMessageID());
        // The delay also covers the time that the send took to reach the broker.
        long extraMs = job.getLongProperty(AMQ_SCHEDULED_DELAY) - baseMs - HOUR_MS;
        assertTrue(extraMs >= 0 && extraMs < HOUR_MS, () -> extraMs + " ms");
        assertEquals(List.of("third"), texts(browse(session, hours(2.5, 4))));
    }

    @Test
    void removeCancelsOneJobAndIgnoresAnUnknownOne() throws Exception {
        schedule(session, queue, "cancelled", baseMs + HOUR_MS);
        schedule(session, queue, "kept", baseMs + 2 * HOUR_MS);
        Map<String, Object> job =
                Map.of(
                        AMQ_SCHEDULED_ID,
                        browse(session, hours(0, 4))
                                .getFirst()
                                .getStringProperty(AMQ_SCHEDULED_ID));

        request(session, "REMOVE", job);
        request(session, "REMOVE", job);
        request(session, "REMOVE", Map.of());
        request(session, "UNKNOWN", Map.of());

        assertEquals(List.of("kept"), texts(browse(session, hours(0, 4))));
    }

    @Test
    void removeAllCancelsARangeAtOnceEvenInATransaction() throws Exception {
        for (int hour = 1; hour <= 3; hour++) {
            schedule(session, queue, "hour " + hour, baseMs + hour * HOUR_MS);
        }
        send(queue, "waiting");

        Session transacted = connection.createSession(true, 0);
        request(transacted, "REMOVEALL", hours(0, 2.5));
        transacted.rollback();

        assertEquals(List.of("hour 3"), texts(browse(session, hours(0, 4))));
        expectInQueue("waiting");
    }

    @Test
    void aRequestThatWouldCancelTooMuchOrNothingCanBeRefused() throws Exception {
        classicDiffers("removes all jobs, and reports no outcome");
        schedule(session, queue, "kept", baseMs + HOUR_MS);
        String id = browse(session, hours(0, 4)).getFirst().getStringProperty(AMQ_SCHEDULED_ID);
        Map<String, Object> strict = Map.of(AMQ_SCHEDULED_ID, id, "JMS_WaystationMustCancel", true);

        assertRefused("needs both", "REMOVEALL", Map.of(AMQ_SCHEDULER_ACTION_END_TIME, 1L));
        assertRefused(
                "must be a time",
                "REMOVEALL",
                Map.of(AMQ_SCHEDULER_ACTION_START_TIME, "now", AMQ_SCHEDULER_ACTION_END_TIME, 1L));
        request(session, "REMOVE", strict);
        assertRefused("was not cancelled", "REMOVE", strict);
    }

    private void assertRefused(String cause, String action, Map<String, Object> properties) {
        String message =
                assertThrows(JMSException.class, () -> request(session, action, properties))
                        .getMessage();
        assertTrue(message.contains(cause), message);
    }

    /** ActiveMQ's manual gives the start as a string. */
    private Map<String, Object> hours(double from, double to) {
        long originMs = System.currentTimeMillis() + baseMs;
        return Map.of(
                AMQ_SCHEDULER_ACTION_START_TIME,
                Long.toString(originMs + (long) (from * HOUR_MS)),
                AMQ_SCHEDULER_ACTION_END_TIME,
                originMs + (long) (to * HOUR_MS));
    }

    static Message schedule(Session session, Destination destination, String text, long delayMs)
            throws JMSException {
        Message message = session.createTextMessage(text);
        message.setJMSCorrelationID("order-17");
        message.setIntProperty("customer", 17);
        message.setLongProperty(AMQ_SCHEDULED_DELAY, delayMs);
        session.createProducer(destination).send(message);
        return message;
    }

    /** The scheduler marks no end, but its replies are stored when the request returns. */
    static List<ActiveMQMessage> browse(Session session, Map<String, Object> range)
            throws JMSException {
        Destination replies = request(session, "BROWSE", range);
        session.createProducer(replies).send(session.createMessage());
        MessageConsumer consumer = session.createConsumer(replies);
        List<ActiveMQMessage> jobs = new ArrayList<>();
        for (Message each = next(consumer);
                each.propertyExists(AMQ_SCHEDULED_ID);
                each = next(consumer)) {
            jobs.add((ActiveMQMessage) each);
        }
        return jobs;
    }

    static Destination request(Session session, String action, Map<String, Object> properties)
            throws JMSException {
        Message request = session.createMessage();
        request.setStringProperty(AMQ_SCHEDULER_ACTION, action);
        request.setJMSReplyTo(session.createTemporaryQueue());
        for (var property : properties.entrySet()) {
            request.setObjectProperty(property.getKey(), property.getValue());
        }
        session.createProducer(session.createTopic(AMQ_SCHEDULER_MANAGEMENT_DESTINATION))
                .send(request);
        return request.getJMSReplyTo();
    }

    static List<String> texts(List<ActiveMQMessage> jobs) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Message job : jobs) {
            texts.add(((TextMessage) job).getText());
        }
        return texts;
    }
}
