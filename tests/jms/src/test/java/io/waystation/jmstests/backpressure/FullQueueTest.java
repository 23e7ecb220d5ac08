package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.protocols.AmqpClient;
import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests that a send to a full queue is refused if its sender would hear that, and otherwise waits.
 */
class FullQueueTest extends BackPressureFixture {
    private static final String STYLES = "io.waystation.jmstests.backpressure.Style#";
    private static final int EXCESS_MESSAGES = 10_000;
    private static final int EXCESS_BYTES = 64 << 20;

    @ParameterizedTest
    @MethodSource(STYLES + "unheard")
    void anUnheardSendWaitsForRoomWhateverThePolicy(Style style) throws Exception {
        nodes.limit(queue, 10, 0);
        Sender sender = sender(style, queue);
        CompletableFuture<Void> sending = Background.start(() -> sender.send(numbers(30), 100));
        assertDepthStays(queue, 10);
        receiver("stomp", queue).expect(numbers(30));
        Background.finish(List.of(sending), WAIT);
    }

    @ParameterizedTest
    @MethodSource(STYLES + "heard")
    void aHeardSendIsRefusedAsThePolicySays(Style style) throws Exception {
        fill(queue, 0);
        promptly(() ->
                assertThrows(Sender.Refused.class, () -> sender(style, queue).sendText("at once")));
        nodes.limit(queue, 1, 500);
        Sender sender = sender(style, queue);
        long startNs = System.nanoTime();
        promptly(() -> assertThrows(Sender.Refused.class, () -> sender.sendText("later")));
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(500));
        nodes.limit(queue, 0, 0);
        store(queue, List.of("end"));
        expectIn(queue, "filler", "end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"openwire", "amqp"})
    void aTransactionIsRefusedAlthoughItsSendsAreUnheard(String protocol) throws Exception {
        fill(queue, 0);
        Session session = connect(protocol).createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(session.createQueue(queue));
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        producer.send(session.createMessage());
        producer.send(session.createMessage());
        promptly(() -> assertThrows(JMSException.class, session::commit));
        awaitDepth(queue, 1);
    }

    static Stream<Arguments> unheardSendsUnderEachPolicy() {
        return Style.unheard().stream()
                .flatMap(style -> Stream.of(Arguments.of(style, 0), Arguments.of(style, FOR_EVER)));
    }

    @ParameterizedTest
    @MethodSource("unheardSendsUnderEachPolicy")
    void aCloseStoresTheWaitingSends(Style style, int blockTimeoutMs) throws Exception {
        nodes.limit(queue, 10, blockTimeoutMs);
        Sender sender = sender(style, queue);
        promptly(() -> {
            sender.send(numbers(100), 100);
            sender.leave();
        });
        awaitDepth(queue, 100);
        receiver("stomp", queue).expect(numbers(100));
    }

    @ParameterizedTest
    @EnumSource(names = {"OPENWIRE_ASYNC", "STOMP_WITHOUT_RECEIPT"})
    void theEndOfASocketStoresTheWaitingSends(Style style) throws Exception {
        nodes.limit(queue, 10, 0);
        Sender sender = sender(style, queue);
        sender.send(numbers(100), 100);
        sender.hangUp();
        awaitDepth(queue, 100);
    }

    @Test
    void theEndOfAnAmqpSocketStoresTheWaitingSends() throws Exception {
        nodes.limit(queue, 10, 0);
        AmqpClient client = amqp();
        int link = client.sender(queue);
        for (String text : numbers(100)) {
            client.transfer(
                    link,
                    client.encode(new AmqpValue(text)),
                    first -> first.setSettled(true),
                    _ -> {});
        }
        client.socket.shutdownOutput();
        awaitDepth(queue, 100);
    }

    @Test
    void beyondTenThousandFurtherMessagesACloseWaits() throws Exception {
        fill(queue, 0);
        int batch = 600;
        int stored = sendAndLeave(EXCESS_MESSAGES / batch, batch, 0);
        assertCloseWaits(batch, 0, 1 + stored, 1 + EXCESS_MESSAGES);
    }

    @Test
    void beyond64FurtherMiBACloseWaits() throws Exception {
        int depth = exhaustExcessBytes();
        assertCloseWaits(1, 3 * MB, depth, depth);
    }

    /** Fills a queue and its excess with messages of 3 MB, and returns its depth. */
    private int exhaustExcessBytes() throws Exception {
        nodes.api.put("/jms/policies/" + queue, Map.of("bytesMax", 3 * MB + 100 * KB));
        return sendAndLeave(1 + EXCESS_BYTES / (3 * MB), 1, 3 * MB);
    }

    private int sendAndLeave(int clients, int messages, int bytes) throws Exception {
        for (int i = 0; i < clients; i++) {
            Sender sender = sender(Style.STOMP_WITHOUT_RECEIPT, queue);
            promptly(() -> {
                sender.send(numbers(messages), bytes);
                sender.leave();
            });
        }
        return clients * messages;
    }

    /** Also asserts that the sends outlast their socket, and are stored when there is room. */
    private void assertCloseWaits(int messages, int bytes, int depth, int depthMax)
            throws Exception {
        awaitDepth(queue, depth);
        Sender sender = sender(Style.STOMP_WITHOUT_RECEIPT, queue);
        promptly(() -> sender.send(numbers(messages), bytes));
        CompletableFuture<Void> leaving = Background.start(sender::leave);
        assertStays(() -> assertFalse(leaving.isDone(), "The close has ended"));
        sender.close();
        assertStays(() -> assertTrue(nodes.depth(queue) <= depthMax, "The excess is unbounded"));
        nodes.api.delete("/jms/policies/" + queue);
        awaitDepth(queue, depth + messages);
    }

    @Test
    void beyondTheExcessAStompSendThatHoldsBackItsOwnConsumerIsRefused() throws Exception {
        exhaustExcessBytes();
        StompClient client = stomp();
        client.write("SEND", "x".repeat(3 * MB), "destination:/queue/" + queue);
        client.write("SUBSCRIBE", "", "id:s", "ack:client", "destination:/queue/" + queue);
        client.expectError("full");
    }

    static Stream<Arguments> moreThanAConnectionMayHold() {
        return Stream.of(Arguments.of(scaled(600, 3_000), 40 * KB), Arguments.of(120, 700 * KB));
    }

    @ParameterizedTest
    @MethodSource("moreThanAConnectionMayHold")
    void oneAmqpConnectionFillsAndEmptiesABlockingQueue(int messages, int bytes) throws Exception {
        List<String> labels = numbers(messages);
        nodes.limit(queue, 10, FOR_EVER);
        Connection connection = connect("amqp", "receiveLocalOnly=true");
        Session session = connection.createSession();
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
        Sender sender = Sender.on(connection, Style.AMQP_NON_PERSISTENT, queue);
        CompletableFuture<Void> sending = Background.start(() -> sender.send(labels, bytes));
        assertDepthStays(queue, 10);
        for (String label : labels) {
            Message message = consumer.receive(WAIT.toMillis());
            assertNotNull(message, "It has stopped at " + label);
            assertEquals(label, message.getBody(String.class).strip());
        }
        Background.finish(List.of(sending), WAIT);
    }

    @Test
    void aProgramWithASessionForEachSendKeepsItsOrder() throws Exception {
        nodes.limit(queue, 10, 0);
        Connection connection = connect("openwire");
        for (String label : numbers(200)) {
            Sender.Jms sender =
                    (Sender.Jms) Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, queue);
            sender.sendText(label);
            sender.session().close();
        }

        receiver("stomp", queue).expect(numbers(200));
    }

    /** Such a body goes to the master on a second connection. */
    @Test
    void aSubscriberWithNoLocalDoesNotGetItsOwnLargeSendsThatHaveWaited() throws Exception {
        nodes.api.put("/jms/policies/" + name, Map.of("messagesMax", 1));
        Session slow = connect("openwire").createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer everything = slow.createConsumer(slow.createTopic(name));
        Connection connection = connect("openwire");
        Session session = connection.createSession();
        MessageConsumer foreign = session.createConsumer(session.createTopic(name), null, true);
        Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, "topic://" + name + "," + other)
                .send(numbers(4), 2 * MB);
        assertDepthStays(other, 1);

        for (int i = 0; i < 4; i++) {
            everything.receive(WAIT.toMillis()).acknowledge();
        }
        slow.createProducer(slow.createTopic(name))
                .send(slow.createTextMessage("foreign"), DeliveryMode.NON_PERSISTENT, 4, 0);

        assertEquals("foreign", foreign.receive(WAIT.toMillis()).getBody(String.class).strip());
    }
}
