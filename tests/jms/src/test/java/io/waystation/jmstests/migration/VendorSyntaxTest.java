package io.waystation.jmstests.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.Peer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import javax.jms.BytesMessage;
import javax.jms.Connection;
import javax.jms.DeliveryMode;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.Session;
import javax.jms.Topic;

/** The destination syntax of ActiveMQ, Artemis and IBM MQ, with {@code vendorSyntax=true}. */
@Tag("full")
@Tag("jms")
class VendorSyntaxTest extends MigrationFixture {
    @Override
    protected String options() {
        return "vendorSyntax=true";
    }

    private Queue queue(String suffix) throws JMSException {
        return session.createQueue(name + suffix);
    }

    private Topic topic(String suffix) throws JMSException {
        return session.createTopic(name + suffix);
    }

    private static void activeMqSyntax() {
        peerDiffers(Peer.ARTEMIS, "does not have this syntax of ActiveMQ Classic");
    }

    @Test
    void prefetchSizeLimitsWhatAConsumerWithholds() throws JMSException {
        activeMqSyntax();
        send(queue, numbers(0, 100));
        MessageConsumer limited = session.createConsumer(queue(".QUEUE?consumer.prefetchSize=1"));
        for (String expected : numbers(0, 50)) {
            assertEquals(expected, text(next(limited)));
        }
        MessageConsumer other = connect(factory).createSession().createConsumer(queue);
        assertTrue(Integer.parseInt(text(next(other))) <= 51);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer.exclusive", "exclusive"})
    void anExclusiveConsumerGetsEverythingUntilItCloses(String option) throws JMSException {
        peerDiffers(option.equals("exclusive") ? Peer.ACTIVEMQ : Peer.ARTEMIS, "lacks " + option);
        Queue exclusive = queue(".QUEUE?" + option + "=true");
        // Artemis 2.57 applies the option only to a queue that a producer creates.
        send(exclusive, "0");
        Connection owner = connect(factory);
        MessageConsumer first =
                owner.createSession(false, Session.CLIENT_ACKNOWLEDGE).createConsumer(exclusive);
        next(first).acknowledge();
        MessageConsumer second = session.createConsumer(exclusive);
        send(queue, numbers(1, 6));
        assertNull(second.receive(QUIET_MS));
        assertEquals("1", text(next(first)));
        owner.close();
        List<String> rest = List.of(numbers(1, 6));
        List<String> received = new ArrayList<>();
        while (received.size() < rest.size()) {
            received.add(text(next(second)));
        }
        assertNull(second.receiveNoWait());
        assertEquals(Set.copyOf(rest), Set.copyOf(received));
        peerDiffers(Peer.ARTEMIS, "hands prefetched messages over before unacknowledged ones");
        assertEquals(rest, received);
    }

    @Test
    void selectorAndNoLocalAreOptionsToo() throws JMSException {
        activeMqSyntax();
        MessageConsumer selective =
                session.createConsumer(queue(".QUEUE?consumer.selector=JMSPriority%3E5"));
        MessageConsumer remote = session.createConsumer(topic(".TOPIC?consumer.noLocal=true"));
        MessageProducer producer = session.createProducer(queue);
        producer.send(session.createTextMessage("low"));
        producer.send(session.createTextMessage("high"), DeliveryMode.PERSISTENT, 9, 0);
        expect(selective, "high");
        send(topic, "local");
        sendIn(connect(factory).createSession(), topic, "remote");
        expect(remote, "remote");
    }

    @Test
    void ibmUrisNameTheQueueAndOverrideTheProducer() throws JMSException {
        waystationOnly("The syntax is IBM MQ's");
        sendIn(session, session.createQueue("queue:///" + name + ".QUEUE?targetClient=1"), "plain");
        sendIn(
                session,
                session.createQueue(
                        "queue://QM1/" + name + ".QUEUE?priority=7&persistence=1&expiry=600000"),
                "urgent");
        MessageConsumer consumer =
                session.createConsumer(session.createQueue("queue://" + name + ".QUEUE"));
        Message urgent = next(consumer);
        assertEquals(
                List.of("urgent", 7, DeliveryMode.NON_PERSISTENT, 600_000L, queue),
                List.of(
                        text(urgent),
                        urgent.getJMSPriority(),
                        urgent.getJMSDeliveryMode(),
                        urgent.getJMSExpiration() - urgent.getJMSTimestamp(),
                        urgent.getJMSDestination()));
        expect(consumer, "plain");

        Message request = session.createMessage();
        request.setJMSReplyTo(session.createQueue("queue:///REPLIES?targetClient=1"));
        session.createProducer(queue).send(request);
        assertEquals("REPLIES", ((Queue) next(consumer).getJMSReplyTo()).getQueueName());
    }

    @Test
    void aCompositeDestinationSendsToAndConsumesFromEachPart() throws JMSException {
        activeMqSyntax();
        MessageConsumer subscriber = session.createConsumer(topic);
        send(queue(".A," + name + ".B,topic://" + name + ".TOPIC"), "all");
        expect(subscriber, "all");
        MessageConsumer both = session.createConsumer(queue(".A," + name + ".B"));
        assertEquals(
                Set.of(queue(".A"), queue(".B")),
                Set.copyOf(
                        List.of(next(both).getJMSDestination(), next(both).getJMSDestination())));
        assertNull(both.receiveNoWait());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 900_000, 2_500_000})
    void aCompositeSendIsAtomic(int bytes) throws JMSException {
        waystationOnly("The peers do not promise this");
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[bytes]);
        Connection gone = connect(factory);
        String deleted = gone.createSession().createTemporaryQueue().getQueueName();
        gone.close();
        MessageProducer producer = session.createProducer(null);
        assertThrows(
                InvalidDestinationException.class,
                () -> producer.send(queue(".A," + deleted), message));
        producer.send(queue(".A," + name + ".B"), message);
        for (String part : List.of(".A", ".B")) {
            MessageConsumer consumer = session.createConsumer(queue(part));
            assertEquals(bytes, ((BytesMessage) next(consumer)).getBodyLength());
            assertNull(consumer.receiveNoWait());
        }
    }

    @Test
    void wildcardsMatchTopicsThatAreCreatedLater() throws JMSException {
        Session durable = connectAs(name).createSession();
        Topic descendants = topic(Peer.ARTEMIS.isSelected() ? ".#" : ".>");
        durable.createDurableSubscriber(descendants, "all").close();
        MessageConsumer children = session.createConsumer(topic(".*"));
        for (String suffix : List.of("", ".A", ".A.B")) {
            send(topic(suffix), "to" + suffix);
        }
        Message child = next(children);
        assertEquals(List.of("to.A", topic(".A")), List.of(text(child), child.getJMSDestination()));
        assertNull(children.receive(QUIET_MS));
        try (MessageConsumer all = durable.createDurableSubscriber(descendants, "all")) {
            assertEquals(
                    Set.of("to", "to.A", "to.A.B"),
                    Set.copyOf(List.of(text(next(all)), text(next(all)), text(next(all)))));
        }
        durable.unsubscribe("all");
    }

    @Test
    void aWildcardConsumesOldAndNewQueues() throws Exception {
        activeMqSyntax();
        send(queue(".OLD"), "old");
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        connection
                .createSession()
                .createConsumer(queue(".>"))
                .setMessageListener(message -> received.add(text(message)));
        assertEquals("old", next(received));
        send(queue(".NEW.Q"), "new");
        assertEquals("new", next(received));
    }

    @Test
    void eachQueueOfAVirtualTopicGetsACopy() throws JMSException {
        activeMqSyntax();
        Queue offline = session.createQueue("Consumer.A.VirtualTopic." + name);
        session.createConsumer(offline).close();
        MessageConsumer online =
                session.createConsumer(session.createQueue("Consumer.B.VirtualTopic." + name));
        send(session.createTopic("VirtualTopic." + name), "1", "2");
        expect(online, "1", "2");
        expect(session.createConsumer(offline), "1", "2");
    }

    @Test
    void whatCannotBeHonouredThrowsWithItsName() throws JMSException {
        waystationOnly("The peers support these");
        assertEachThrows(
                InvalidDestinationException.class,
                () -> topic("?consumer.retroactive=true"),
                () -> session.createProducer(topic(".*")),
                () -> session.createBrowser(queue(".*")),
                () -> session.createConsumer(queue(",topic://T")),
                () -> session.createConsumer(queue("?consumer.noLocal=true")),
                () -> session.createConsumer(queue("?consumer.selector=a%3D1"), "b=1"),
                () -> session.createSharedConsumer(session.createTopic("queue://Q"), "s"));
        expectInQueue();
    }

    @Test
    void withoutTheOptionNamesAreLiteralAndPublishersStillReachPatterns() throws JMSException {
        waystationOnly("The peers have no such option");
        Session literal = connect(factoryWith("")).createSession();
        MessageConsumer pattern = session.createConsumer(topic(".*"));
        MessageConsumer named = literal.createConsumer(literal.createTopic(name + ".*"));
        sendIn(literal, topic, "published");
        expect(pattern, "published");
        expect(named);
        Queue odd = literal.createQueue(name + ".QUEUE?consumer.retroactive=true");
        sendIn(literal, odd, "odd");
        expectInQueue();
        expect(literal.createConsumer(odd), "odd");
    }

    @Test
    void individualAcknowledgementCoversOneMessage() throws JMSException {
        for (int mode :
                Peer.selected().isEmpty()
                        ? List.of(4, 101)
                        : List.of(Peer.ARTEMIS.isSelected() ? 101 : 4)) {
            send(queue, "a", "b", "c");
            Connection own = connect(factory);
            MessageConsumer consumer = own.createSession(false, mode).createConsumer(queue);
            List.of(next(consumer), next(consumer), next(consumer)).get(1).acknowledge();
            own.close();
            expectInQueue("a", "c");
        }
    }
}
