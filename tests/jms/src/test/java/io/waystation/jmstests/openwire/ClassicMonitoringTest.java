package io.waystation.jmstests.openwire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.advisory.DestinationSource;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Tests the statistics destinations and {@link DestinationSource} as ActiveMQ Classic has them. */
class ClassicMonitoringTest extends OpenWireFixture {
    private static final String STATISTICS = "ActiveMQ.Statistics.Destination";
    private static final String END_OF_LIST = STATISTICS + ".List.End.With.Null";

    @Test
    void theSizeOfAQueueIncludesHeldMessagesAndOmitsScheduledOnes() throws Exception {
        long startMs = System.currentTimeMillis();
        send(queue, numbers(0, 5));
        Message later = session.createMessage();
        later.setLongProperty("AMQ_SCHEDULED_DELAY", TimeUnit.HOURS.toMillis(1));
        session.createProducer(queue).send(later);
        Session pulling = connect("jms.prefetchPolicy.all=0").createSession(true, 0);
        MessageConsumer consumer = pulling.createConsumer(queue);
        expect(consumer, "0");
        pulling.commit();
        expect(consumer, "1", "2");
        Message request = session.createMessage();
        request.setJMSCorrelationID("question");
        request.setBooleanProperty(STATISTICS + ".Include.First.Message.Timestamp", true);

        MapMessage reply =
                (MapMessage)
                        next(ask(session, new ActiveMQQueue(STATISTICS + "." + name), request));

        assertEquals("question", reply.getJMSCorrelationID());
        assertEquals("Advisory", reply.getJMSType());
        assertEquals(DeliveryMode.NON_PERSISTENT, reply.getJMSDeliveryMode());
        assertEquals("queue://" + name, reply.getString("destinationName"));
        assertEquals(4L, reply.getObject("size"));
        assertEquals(2L, reply.getObject("inflightCount"));
        assertEquals(1L, reply.getObject("consumerCount"));
        assertEquals(1L, reply.getObject("dequeueCount"));
        assertEquals(0L, reply.getObject("expiredCount"));
        assertEquals(IS_CLASSIC ? 5L : 6L, reply.getObject("enqueueCount"));
        assertEquals(IS_CLASSIC ? null : 1L, reply.getObject("scheduledCount"));
        assertEquals(IS_CLASSIC, reply.itemExists("memoryUsage"));
        long firstMs = reply.getLong("firstMessageTimestamp");
        assertTrue(firstMs >= startMs && firstMs <= System.currentTimeMillis());
    }

    @Test
    void aPatternListsTheDestinationsOfItsKindAndMarksTheEnd() throws Exception {
        send(session.createQueue(name + ".A"), "1");
        send(session.createQueue(name + ".B.C"), "1", "2");
        session.createConsumer(session.createTopic(name + ".A"));
        String queues = "queue://" + name;

        assertEquals(
                Map.of(queues + ".A", 1L, queues + ".B.C", 2L),
                sizes(session, new ActiveMQQueue(STATISTICS + "." + name + ".>")));
        assertEquals(
                Map.of(queues + ".A", 1L),
                sizes(session, new ActiveMQQueue(STATISTICS + name + ".*")));
        assertEquals(
                Map.of("topic://" + name + ".A", 0L),
                sizes(session, new ActiveMQTopic(STATISTICS + "." + name + ".>")));
        Destination missing = new ActiveMQQueue(STATISTICS + "." + name + ".NONE" + END_OF_LIST);
        MapMessage end = (MapMessage) next(ask(session, missing, session.createMessage()));
        assertFalse(end.getMapNames().hasMoreElements());
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void moreDestinationsThanFitIntoAPageAreAllListed() throws Exception {
        Session sender = connection.createSession(true, 0);
        MessageProducer producer = sender.createProducer(null);
        for (String number : numbers(0, 1_100)) {
            producer.send(new ActiveMQQueue(name + "." + number), sender.createMessage());
        }
        sender.commit();

        assertEquals(
                1_100, sizes(session, new ActiveMQQueue(STATISTICS + "." + name + ".*")).size());
        DestinationSource source = ((ActiveMQConnection) connection).getDestinationSource();
        Awaitility.await()
                .atMost(Duration.ofMillis(WAIT_MS))
                .untilAsserted(() ->
                        assertEquals(
                                1_100,
                                source.getQueues().stream()
                                        .filter(each -> each.getPhysicalName().startsWith(name))
                                        .count(),
                                problems::toString));
    }

    @Test
    void aRequestFollowsAsynchronousSendsAndNeedsNoCommit() throws Exception {
        MessageProducer producer = session.createProducer(queue);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        for (String text : numbers(0, 200)) {
            producer.send(session.createTextMessage(text));
        }
        Destination statistics = new ActiveMQQueue(STATISTICS + "." + name);

        assertEquals(Map.of("queue://" + name, 200L), sizes(session, statistics));
        assertEquals(
                Map.of("queue://" + name, 200L),
                sizes(connection.createSession(true, 0), statistics));
    }

    @Test
    void theBrokerAddsUpItsDestinations() throws Exception {
        send(queue, "1", "2");
        Destination broker = new ActiveMQQueue("ActiveMQ.Statistics.Broker");

        MapMessage reply = (MapMessage) next(ask(session, broker, session.createMessage()));

        assertEquals(
                ((ActiveMQConnection) connection).getBrokerName(), reply.getString("brokerName"));
        assertTrue(reply.getLong("size") >= 2);
    }

    @Test
    void whatCannotBeAnsweredIsRefused() throws Exception {
        classicDiffers("has these features, or stores the request");
        Destination broker = new ActiveMQQueue("ActiveMQ.Statistics.Broker");
        Message reset = session.createMessage();
        reset.setBooleanProperty("ActiveMQ.Statistics.Broker.Reset", true);
        Map<String, Executable> refused =
                Map.of(
                        "needs a JMSReplyTo",
                        () -> session.createProducer(broker).send(session.createMessage()),
                        "cannot be reset",
                        () -> ask(session, broker, reset),
                        "Subscription is not supported",
                        () -> sizes(session, new ActiveMQQueue("ActiveMQ.Statistics.Subscription")),
                        "must be its last segment",
                        () -> sizes(session, new ActiveMQQueue(STATISTICS + ".>.A")),
                        "have a selector",
                        () ->
                                session.createConsumer(
                                        new ActiveMQTopic("ActiveMQ.Advisory.Queue"), "a = 1"));

        refused.forEach((expected, call) -> {
            String text = assertThrows(JMSException.class, call).getMessage();
            assertTrue(text.contains(expected), text);
        });
        assertEquals(Map.of(), sizes(session, new ActiveMQQueue(STATISTICS + "." + name)));
        assertNull(problems.poll());
    }

    @Test
    void aDestinationSourceKnowsTheDestinationsAndHearsOfChanges() throws Exception {
        send(queue, "1");
        ActiveMQTopic topic = new ActiveMQTopic(name + ".TOPIC");
        session.createConsumer(topic);
        ActiveMQDestination temporary = (ActiveMQDestination) session.createTemporaryQueue();
        ActiveMQConnection watcher = (ActiveMQConnection) connect("");
        DestinationSource source = new DestinationSource(watcher);
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        source.setDestinationListener(event -> {
            ActiveMQDestination changed = event.getDestination();
            if (changed.getPhysicalName().startsWith(name) || changed.equals(temporary)) {
                events.add((event.isAddOperation() ? "+" : "-") + changed);
            }
        });

        source.start();

        Set<String> missing = new HashSet<>(Set.of("+" + queue, "+" + topic, "+" + temporary));
        while (!missing.isEmpty()) {
            String event = next(events);
            // Classic replays all destinations to the consumers of both queues and topics.
            assertTrue(missing.remove(event) || IS_CLASSIC, event);
        }
        assertTrue(source.getQueues().contains((ActiveMQQueue) queue));
        assertTrue(source.getTopics().contains(topic));

        ActiveMQQueue added = new ActiveMQQueue(name + ".NEW");
        send(added, "1");
        watcher.destroyDestination((ActiveMQQueue) queue);

        String first = next(events);
        assertEquals(Set.of("+" + added, "-" + queue), Set.of(first, next(events)));
        assertFalse(source.getQueues().contains((ActiveMQQueue) queue));
        source.stop();
    }

    /** Without it, a client that is still setting its listeners may keep a part of the list. */
    @Test
    void anExpiredMessageFollowsTheListAndWakesTheSession() throws Exception {
        classicDiffers("sends no such message");
        MessageConsumer consumer =
                connect("jms.consumerExpiryCheckEnabled=false")
                        .createSession()
                        .createConsumer(new ActiveMQTopic("ActiveMQ.Advisory.TempTopic"));

        ActiveMQMessage message = (ActiveMQMessage) next(consumer);
        while (message.getDataStructure() != null) {
            message = (ActiveMQMessage) next(consumer);
        }

        assertTrue(message.isExpired());
    }

    /** Returns the sizes in the replies that precede the end marker, by destination. */
    static Map<String, Long> sizes(Session asking, Destination statistics) throws JMSException {
        Message request = asking.createMessage();
        request.setBooleanProperty(END_OF_LIST, true);
        Map<String, Long> sizes = new TreeMap<>();
        try (MessageConsumer replies = ask(asking, statistics, request)) {
            for (MapMessage reply = (MapMessage) next(replies);
                    reply.getMapNames().hasMoreElements();
                    reply = (MapMessage) next(replies)) {
                assertNull(sizes.put(reply.getString("destinationName"), reply.getLong("size")));
            }
        }
        return sizes;
    }

    static MessageConsumer ask(Session asking, Destination statistics, Message request)
            throws JMSException {
        TemporaryQueue replies = asking.createTemporaryQueue();
        request.setJMSReplyTo(replies);
        asking.createProducer(statistics).send(request);
        return asking.createConsumer(replies);
    }
}
