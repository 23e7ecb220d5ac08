package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.PROPERTIES;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.simulation.limits.OneBroker;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import javax.jms.CompletionListener;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.ResourceAllocationException;
import javax.jms.Session;
import javax.jms.TransactionRolledBackException;
import javax.jms.XAConnection;
import javax.jms.XASession;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests how the JMS client waits for room in a full destination. */
@Tag("jms")
@Tag("full")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BlockingProducerTest {
    private static final long WAIT_MS = 30_000;

    private final BlockingQueue<Object> outcomes = new LinkedBlockingQueue<>();
    private final CompletionListener listener =
            new CompletionListener() {
                @Override
                public void onCompletion(Message message) {
                    outcomes.add(message);
                }

                @Override
                public void onException(Message message, Exception exception) {
                    outcomes.add(exception);
                }
            };

    private OneBroker broker;
    private Waystation admin;
    private XAConnection connection;
    private Queue queue;
    private MessageConsumer consumer;

    private record Branch(int getFormatId) implements Xid {
        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {2};
        }
    }

    private interface Step {
        void run() throws Exception;
    }

    /** Starts with a full queue, and a consumer on the producers' connection. */
    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker = new OneBroker(directory);
        admin = Waystation.connect(ClientOptions.of(broker.nameServer()));
        connection =
                new WaystationConnectionFactory("waystation://" + broker.nameServer())
                        .createXAConnection();
        connection.start();
        putPolicy(1, 600_000);
        Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
        queue = session.createQueue("Q");
        consumer = session.createConsumer(queue);
        send(session, "first");
    }

    @AfterEach
    void stop() throws Exception {
        // After a failure, closing would otherwise wait for the blocked asynchronous sends.
        putPolicy(1, 0);
        connection.close();
        admin.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2 << 20})
    void aSendWaitsWhileOtherSessionsContinue(int size) throws Exception {
        String text = "x".repeat(size);
        Future<?> blocked = blocked(() -> send(session(), text));
        Session other = session();
        MessageProducer producer = other.createProducer(other.createQueue("OTHER"));
        int count = JmsProtocol.SEQUENCE_WINDOW + 1;
        for (int i = 0; i < count; i++) {
            producer.send(other.createMessage(), listener);
        }
        for (int i = 0; i < count; i++) {
            assertInstanceOf(Message.class, outcomes.take());
        }
        assertFalse(blocked.isDone());
        expect("first", text);
        blocked.get();
    }

    /** A small message travels with the commit, and a large one is staged by its send. */
    @ParameterizedTest
    @ValueSource(ints = {1, 600 << 10})
    void aTransactionWaitsAndKeepsItsOtherWork(int size) throws Exception {
        String text = "x".repeat(size);
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        Queue input = transacted.createQueue("INPUT");
        transacted.createProducer(input).send(transacted.createMessage());
        transacted.commit();
        MessageConsumer reader = transacted.createConsumer(input);
        assertNotNull(reader.receive(WAIT_MS));
        Future<?> blocked =
                blocked(() -> {
                    send(transacted, text);
                    transacted.commit();
                });
        expect("first", text);
        blocked.get();
        assertNull(reader.receiveNoWait());
    }

    @Test
    void anXaBranchWaitsWhenItEnds() throws Exception {
        XASession xa = connection.createXASession();
        Xid branch = new Branch(1);
        xa.getXAResource().start(branch, XAResource.TMNOFLAGS);
        send(xa, "second");
        Future<?> blocked =
                blocked(() -> {
                    xa.getXAResource().end(branch, XAResource.TMSUCCESS);
                    xa.getXAResource().commit(branch, true);
                });
        expect("first", "second");
        blocked.get();
    }

    @Test
    void asynchronousSendsKeepTheirOrderThroughARestart() throws Exception {
        putPolicy(7, 600_000);
        String[] texts = IntStream.range(0, 400).mapToObj(Integer::toString).toArray(String[]::new);
        Session session = session();
        MessageProducer producer = session.createProducer(queue);
        Future<?> sender =
                blocked(() -> {
                    for (String text : texts) {
                        producer.send(session.createTextMessage(text), listener);
                        if (text.endsWith("9")) {
                            producer.send(session.createTextMessage(text + " synchronous"));
                        }
                    }
                });
        assertEquals("first", receive());
        for (String text : texts) {
            assertEquals(text, receive());
            if (text.endsWith("9")) {
                assertEquals(text + " synchronous", receive());
            }
            if (text.equals("200")) {
                broker.reopen();
                broker.attach();
            }
        }
        sender.get();
        assertNull(consumer.receiveNoWait());
        for (String text : texts) {
            assertEquals(
                    text, assertInstanceOf(Message.class, outcomes.take()).getBody(String.class));
        }
    }

    @Test
    void aSmallMessageThatFitsDoesNotOvertakeABlockedOne() throws Exception {
        putPolicy(0, 600_000);
        admin.admin()
                .jms(
                        JmsCommand.PUT_DESTINATION,
                        fields(DESTINATION, JmsAddress.queue("Q"))
                                .with(PROPERTIES, Map.of("bytesMax", 10_000L)));
        String large = "x".repeat(6_000);
        Session session = session();
        send(session, large);
        MessageProducer producer = session.createProducer(queue);
        Future<?> sender =
                blocked(() -> {
                    producer.send(session.createTextMessage(large), listener);
                    producer.send(session.createTextMessage("small"), listener);
                    producer.send(session.createTextMessage("synchronous"));
                });
        expect("first", large, large, "small", "synchronous");
        sender.get();
    }

    @Test
    void theTimeoutEndsEachKindOfSend() throws Exception {
        putPolicy(1, 300);
        long startNs = System.nanoTime();
        assertEquals(
                "FULL",
                assertThrows(ResourceAllocationException.class, () -> send(session(), "late"))
                        .getErrorCode());
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(300));
        Session session = session();
        for (int i = 0; i < 3; i++) {
            session.createProducer(queue).send(session.createMessage(), listener);
        }
        for (int i = 0; i < 3; i++) {
            assertInstanceOf(ResourceAllocationException.class, outcomes.take());
        }
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        send(transacted, "late");
        assertThrows(TransactionRolledBackException.class, transacted::commit);
        expect("first");
    }

    @Test
    void closingTheSessionOrAnInterruptEndsTheWait() throws Exception {
        Session session = session();
        Future<?> blocked = blocked(() -> send(session, "never"));
        session.close();
        assertInstanceOf(
                ResourceAllocationException.class,
                assertThrows(ExecutionException.class, blocked::get).getCause());
        Session interrupted = session();
        Thread.currentThread().interrupt();
        assertThrows(ResourceAllocationException.class, () -> send(interrupted, "never"));
        assertTrue(Thread.interrupted());
        expect("first");
    }

    private void putPolicy(long messagesMax, long timeoutMs) {
        admin.admin()
                .jms(
                        JmsCommand.PUT_POLICY,
                        fields(
                                PROPERTIES,
                                Map.of(
                                        "pattern",
                                        "Q",
                                        "messagesMax",
                                        messagesMax,
                                        "blockTimeoutMs",
                                        timeoutMs)));
    }

    private Session session() throws JMSException {
        return connection.createSession(Session.AUTO_ACKNOWLEDGE);
    }

    private void send(Session session, String text) throws JMSException {
        session.createProducer(queue).send(session.createTextMessage(text));
    }

    private String receive() throws JMSException {
        return consumer.receive(WAIT_MS).getBody(String.class);
    }

    private void expect(String... texts) throws JMSException {
        for (String text : texts) {
            assertTrue(text.equals(receive()), "the next message");
        }
        assertNull(consumer.receiveNoWait());
    }

    /** Starts a step on another thread, and asserts that it does not finish. */
    private static Future<?> blocked(Step step) {
        FutureTask<Boolean> task =
                new FutureTask<>(() -> {
                    step.run();
                    return true;
                });
        Thread.ofPlatform().daemon().start(task);
        assertThrows(TimeoutException.class, () -> task.get(300, TimeUnit.MILLISECONDS));
        return task;
    }
}
