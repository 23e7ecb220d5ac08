package io.waystation.jmstests.failover;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.jmstests.JmsFixture;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.jms.Connection;
import javax.jms.ConnectionFactory;
import javax.jms.DeliveryMode;
import javax.jms.Destination;
import javax.jms.JMSException;
import javax.jms.JMSSecurityException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.ResourceAllocationException;
import javax.jms.Session;

/** Tests when acknowledgements and non-persistent sends wait, if the URL has no option for that. */
class DefaultWaitingTest extends JmsFixture {
    /** More calls in a row than the client needs to stop waiting. */
    private static final int BURST = 50;

    private static final String SECRET = "secret-of-the-user";

    private final ExecutorService application = closeLater(Executors.newSingleThreadExecutor());
    private final Deque<Message> unacknowledged = new ArrayDeque<>();
    private RelayedBroker broker;
    private Connection relayed;
    private Session sender;
    private MessageProducer producer;
    private int sent;

    @BeforeEach
    void connectThroughRelay() throws Exception {
        broker = closeLater(new RelayedBroker());
        connectWith("");
    }

    /** A session that another test has left open in this JVM would make all sends wait. */
    @BeforeEach
    void forgetOtherTestsSessions() throws ReflectiveOperationException {
        Field sessions =
                Class.forName("io.waystation.jms.session.ReceivingThreads")
                        .getDeclaredField("WITH_PERSISTENT");
        sessions.setAccessible(true);
        ((Set<?>) sessions.get(null)).clear();
    }

    private void connectWith(String options) throws JMSException {
        relayed = connect(broker.factory(options));
        sender = relayed.createSession();
        producer = sender.createProducer(queue);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
    }

    @Test
    void aRareCallWaits() throws Exception {
        sendNext();
        sendNext();
        assertTrue(waits(this::sendNext));

        receiveAll(3);
        repeat(this::acknowledgeNext, 2);
        assertTrue(waits(this::acknowledgeNext));
    }

    @Test
    void frequentAcknowledgementsDoNotWaitAndSurviveAReconnect() throws Exception {
        send(queue, numbers(0, 5_000));
        receiveAll(5_000);
        repeatUntilItDoesNotWait(this::acknowledgeNext);

        broker.relay.hold(TcpRelay.Direction.FORWARD);
        Future<?> last = start(this::acknowledgeNext);
        broker.dropSockets();
        last.get();
        int acknowledged = 5_000 - unacknowledged.size();
        relayed.close();

        expectInQueue(numbers(acknowledged, 5_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSendFindsTheRoomThatAnAcknowledgementHasMade(boolean isTransacted) throws Exception {
        limit(1, 0);
        MessageConsumer consumer = relayed.createSession().createConsumer(queue);
        Session refilling = relayed.createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
        MessageProducer refill = refilling.createProducer(queue);

        for (String number : numbers(0, 6 * BURST)) {
            refill.send(refilling.createTextMessage(number));
            if (isTransacted) {
                refilling.commit();
            }
            assertEquals(number, text(next(consumer)));
        }
    }

    @Test
    void theAcknowledgementsOfAnIdleConnectionMakeRoomForOthers() throws Exception {
        send(queue, numbers(0, 5_000));
        receiveAll(5_000);
        repeatUntilItDoesNotWait(this::acknowledgeNext);
        limit(unacknowledged.size(), WAIT_MS);

        acknowledgeNext();

        assertDoesNotThrow(() -> send(queue, "next"));
    }

    @Test
    void anAcknowledgementWaitsBehindAnAsynchronousSend() throws Exception {
        send(queue, numbers(0, 5_000));
        receiveAll(5_000);
        repeatUntilItDoesNotWait(this::acknowledgeNext);

        assertTrue(
                waits(() -> {
                    producer.send(sender.createTextMessage("forwarded"), onOutcome(_ -> {}));
                    acknowledgeNext();
                }));
    }

    @Test
    void frequentSendsDoNotWaitAndArriveOnceInOrder() throws Exception {
        repeatUntilItDoesNotWait(this::sendNext);

        broker.relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> closing =
                inBackground(() -> {
                    sendNext();
                    relayed.close();
                });
        assertBlocked(closing);
        broker.dropSockets();
        closing.get();

        expectInQueue(numbers(0, sent));
    }

    @Test
    void aThreadThatReceivesOnAnyConnectionWaitsForItsSends() throws Exception {
        repeatUntilItDoesNotWait(this::sendNext);
        MessageConsumer consumer = session.createConsumer(queue);
        start(() -> next(consumer)).get();

        repeat(this::sendNext, BURST);
        assertTrue(waits(this::sendNext));

        session.close();
        repeatUntilItDoesNotWait(this::sendNext);
    }

    /** The thread that receives may hand the message to another, and wait for that one's send. */
    @Test
    void everyThreadWaitsForItsSendsWhileASessionReceivesPersistentMessages() throws Exception {
        repeatUntilItDoesNotWait(this::sendNext);
        Queue input = session.createTemporaryQueue();
        MessageConsumer consumer = session.createConsumer(input);
        MessageProducer source = session.createProducer(input);

        source.send(session.createMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
        next(consumer);
        repeatUntilItDoesNotWait(this::sendNext);

        source.send(session.createMessage());
        next(consumer);
        repeat(this::sendNext, BURST);
        assertTrue(waits(this::sendNext));

        session.close();
        repeatUntilItDoesNotWait(this::sendNext);
    }

    @Test
    void theOptionsMakeEveryCallWait() throws Exception {
        connectWith("blockOnAcknowledge=true&blockOnNonPersistentSend=true");
        repeat(this::sendNext, 4 * BURST);
        assertTrue(waits(this::sendNext));

        receiveAll(4 * BURST + 1);
        repeat(this::acknowledgeNext, 4 * BURST);
        assertTrue(waits(this::acknowledgeNext));
    }

    @Test
    void aFullQueueFailsTheSendThatMeetsIt() throws Exception {
        limit(100, 0);

        assertThrows(
                ResourceAllocationException.class,
                () -> {
                    while (sent <= 100) {
                        sendNext();
                    }
                });

        assertEquals(100, sent);
        relayed.close();
        expectInQueue(numbers(0, 100));
    }

    @Test
    void theFailureOfASendOnCreditIsThrownByTheClose() throws Exception {
        connectWith("callTimeoutMs=200");
        loseASendOnCredit();

        JMSException failure = assertThrows(JMSException.class, relayed::close);
        assertTrue(failure.getMessage().startsWith("The earlier non-persistent send"));
    }

    /** A pool lends a session to unrelated code, which may have acknowledged what it sends. */
    @Test
    void theFailureOfASendOnCreditFailsNoPersistentSend() throws Exception {
        connectWith("callTimeoutMs=200");
        MessageConsumer reconnected =
                relayed.createSession().createConsumer(queue, "JMSPriority = 9");
        loseASendOnCredit();
        assertThrows(JMSException.class, () -> sender.createConsumer(queue));
        broker.resume();
        session.createProducer(queue).send(session.createMessage(), DeliveryMode.PERSISTENT, 9, 0);
        next(reconnected);

        producer.send(sender.createTextMessage("persistent"), DeliveryMode.PERSISTENT, 4, 0);

        JMSException failure = assertThrows(JMSException.class, this::sendNext);
        assertTrue(failure.getMessage().startsWith("The earlier non-persistent send"));
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void creditHidesNeitherAMissingPermissionNorARevokedOne() throws Exception {
        TestCluster cluster = closeLater(TestCluster.standalone(WARM, Map.of()).start());
        cluster.setUpAdministrator();
        ApiClient api = closeLater(cluster.administrator());
        Map<String, String> rights = Map.of(queue.getQueueName(), "PUB");
        api.post(
                "/client-users",
                Map.of("accessKey", "shop", "secretKey", SECRET, "topics", rights));
        api.post("/access-control", Map.of("on", true));
        ConnectionFactory direct = new WaystationConnectionFactory(cluster.url(), "shop", SECRET);
        Session probe = connect(direct).createSession();
        cluster.await("access control", () -> isDenied(probe, topic));
        broker = closeLater(new RelayedBroker(cluster.writableMaster().broker()));
        connectWith("user=shop&password=" + SECRET);

        // A producer with a destination would be refused when it is created.
        MessageProducer anywhere = sender.createProducer(null);
        anywhere.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        Queue denied = sender.createQueue("DENIED");
        Message message = sender.createMessage();
        assertThrows(JMSSecurityException.class, () -> anywhere.send(denied, message));
        repeatUntilItDoesNotWait(this::sendNext);
        repeat(this::sendNext, BURST);
        assertThrows(JMSSecurityException.class, () -> anywhere.send(denied, message));

        holdASendOnCredit();
        api.post("/client-users/shop", Map.of("topics", Map.of(queue.getQueueName(), "SUB")));
        cluster.await("the revocation", () -> isDenied(probe, queue));
        broker.relay.release();

        JMSException failure = assertThrows(JMSSecurityException.class, sender::close);
        assertTrue(failure.getMessage().startsWith("The earlier non-persistent send"));
    }

    private static boolean isDenied(Session sender, Destination destination) throws JMSException {
        try {
            sendIn(sender, destination, "probe");
            return false;
        } catch (JMSSecurityException e) {
            return true;
        }
    }

    private void loseASendOnCredit() throws Exception {
        holdASendOnCredit();
        broker.interrupt();
    }

    private void holdASendOnCredit() throws Exception {
        Future<?> last;
        do {
            broker.relay.release();
            repeat(this::sendNext, BURST);
            broker.relay.hold(TcpRelay.Direction.FORWARD);
            last = start(this::sendNext);
        } while (!returnsSoon(last));
    }

    private void limit(long messagesMax, long blockTimeoutMs) throws JMSException {
        Map<String, Object> policy =
                Map.of(
                        "pattern",
                        queue.getQueueName(),
                        "messagesMax",
                        messagesMax,
                        "blockTimeoutMs",
                        blockTimeoutMs);
        try (Waystation client = TestCluster.shared().connect()) {
            client.admin()
                    .jms(JmsCommand.PUT_POLICY, new JmsFields().with(JmsField.PROPERTIES, policy));
        }
    }

    private void sendNext() throws JMSException {
        producer.send(sender.createTextMessage(Integer.toString(sent)));
        sent++;
    }

    private void receiveAll(int count) throws JMSException {
        MessageConsumer consumer =
                relayed.createSession(WaystationConnectionFactory.INDIVIDUAL_ACKNOWLEDGE)
                        .createConsumer(queue);
        for (int i = 0; i < count; i++) {
            unacknowledged.add(next(consumer));
        }
    }

    private void acknowledgeNext() throws JMSException {
        unacknowledged.remove().acknowledge();
    }

    private void repeatUntilItDoesNotWait(JmsExceptions.Action call) throws Exception {
        do {
            repeat(call, BURST);
        } while (waits(call));
    }

    private void repeat(JmsExceptions.Action call, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            start(call).get();
        }
    }

    /** Makes a call while no response can arrive, and returns whether it needed one. */
    private boolean waits(JmsExceptions.Action call) throws Exception {
        broker.relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> result = start(call);
        boolean hasReturned = returnsSoon(result);
        broker.relay.release();
        result.get();
        return !hasReturned;
    }

    private static boolean returnsSoon(Future<?> call) throws Exception {
        try {
            call.get(QUIET_MS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private Future<?> start(JmsExceptions.Action call) {
        return application.submit(() -> {
            call.run();
            return null;
        });
    }
}
