package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import javax.jms.Connection;
import javax.jms.IllegalStateException;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.MessageConsumer;
import javax.jms.Session;

/** Tests topics and the four kinds of subscription (JMS 2.0, chapters 4 and 8). */
class SubscriptionTest extends SpecFixture {
    @Test
    void subscribersReceiveMessagesPublishedAfterSubscribing() throws Exception {
        send(topic, "early");
        MessageConsumer first = session.createConsumer(topic);
        MessageConsumer second = session.createConsumer(topic);
        send(topic, "a", "b");
        expect(first, "a", "b");
        expect(second, "a", "b");
    }

    @Test
    void noLocalSkipsMessagesFromSameConnection() throws Exception {
        MessageConsumer consumer = session.createConsumer(topic, null, true);
        send(topic, "own");
        sendIn(connect(factory).createSession(), topic, "other");
        expect(consumer, "other");
    }

    @Test
    void aDurableSubscriptionOutlivesItsConnection() throws Exception {
        try (Connection first = connectAs(name)) {
            first.createSession().createDurableSubscriber(topic, "s");
        }
        send(topic, "a");
        Session second = connectAs(name).createSession();
        try (MessageConsumer consumer = second.createDurableConsumer(topic, "s")) {
            expect(consumer, "a");
            assertEachThrows(
                    JMSException.class,
                    () -> second.createDurableConsumer(topic, "s"),
                    () -> second.unsubscribe("s"));
        }
        send(topic, "b");
        second.unsubscribe("s");
        assertThrows(InvalidDestinationException.class, () -> second.unsubscribe("s"));
        expect(second.createDurableConsumer(topic, "s"));
    }

    @Test
    void changingTheSelectorRecreatesAnIdleSubscription() throws Exception {
        Session owner = connectAs(name).createSession();
        owner.createDurableConsumer(topic, "s").close();
        send(topic, "old");
        MessageConsumer consumer = owner.createDurableConsumer(topic, "s", "x IS NULL", false);
        send(topic, "new");
        expect(consumer, "new");
    }

    @Test
    void anUnsharedDurableSubscriptionNeedsAClientId() {
        assertThrows(IllegalStateException.class, () -> session.createDurableConsumer(topic, "s"));
    }

    @Test
    void consumersShareASubscription() throws Exception {
        MessageConsumer first = session.createSharedConsumer(topic, name);
        MessageConsumer second = connect(factory).createSession().createSharedConsumer(topic, name);
        send(topic, "a", "b");
        assertEquals("a", text(next(first)));
        expect(second, "b");
        assertThrows(JMSException.class, () -> session.createSharedConsumer(topic, name, "x = 1"));
    }

    @Test
    void aSharedDurableSubscriptionNeedsNoClientId() throws Exception {
        session.createSharedDurableConsumer(topic, name).close();
        send(topic, "a");
        expect(connect(factory).createSession().createSharedDurableConsumer(topic, name), "a");
    }

    @Test
    void aTransactionCommitsAfterItsSubscriberHasClosed() throws Exception {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        try (MessageConsumer consumer = transacted.createConsumer(topic)) {
            send(topic, "a");
            sendIn(transacted, queue, text(next(consumer)));
        }
        transacted.commit();
        expectInQueue("a");
    }
}
