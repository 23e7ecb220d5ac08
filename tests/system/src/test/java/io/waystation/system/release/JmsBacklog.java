package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.wire.message.Deduplication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.JMSProducer;
import javax.jms.Message;
import javax.jms.QueueBrowser;
import javax.jms.XAJMSContext;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A JMS queue with messages in every state. Each message has its name as its correlation id.
 * Verification consumes the backlog.
 *
 * <ul>
 *   <li>{@code urgent}, {@code large} and the numbered ones are waiting.
 *   <li>{@code held} was delivered to a consumer that was still connected when the nodes were
 *       killed.
 *   <li>{@code failed} was rolled back twice, and {@code dead} until it became a dead letter.
 *   <li>{@code due} and {@code distant} are scheduled, the latter for decades from now.
 *   <li>One prepared XA branch has received {@code taken}, and sent {@code prepared} with a
 *       deduplication key. Another has received {@code returned}.
 * </ul>
 */
final class JmsBacklog implements AutoCloseable {
    private static final String QUEUE = "BACKLOG";
    private static final String DEAD_LETTERS = "DEAD.BACKLOG";
    private static final String KEY = "prepared-4711";
    private static final int DELIVERIES_MAX = 3;
    private static final int URGENT = 9;
    private static final Duration DISTANT = Duration.ofDays(20_000);
    private static final List<String> WAITING =
            IntStream.range(0, 100).mapToObj(i -> "waiting-" + i).toList();

    /** The client sends a body of this length in several chunks. */
    private static final String LARGE = "0123456789".repeat(110_000);

    private static final Xid COMMITTED = new Branch("backlog-committed");
    private static final Xid ROLLED_BACK = new Branch("backlog-rolled-back");

    private final JmsClient client;
    private final List<JMSContext> holders = new ArrayList<>();

    JmsBacklog(Deployment nodes) throws IOException {
        client = new JmsClient(nodes);
    }

    /** Writes all but the message {@code due}. The message {@code held} is held until the close. */
    void write(ConsoleApi api) throws Exception {
        api.put(
                "/jms/policies/" + QUEUE,
                Map.of(
                        "deliveriesMax",
                        DELIVERIES_MAX,
                        "backoffInitialMs",
                        0,
                        "deadLetterQueue",
                        DEAD_LETTERS,
                        "duplicateWindowMs",
                        DuplicateData.WINDOW.toMillis()));
        try (JMSContext jms = client.factory().createContext(JMSContext.SESSION_TRANSACTED)) {
            for (String name : List.of("held", "failed", "dead", "taken", "returned", "large")) {
                send(jms, jms.createProducer(), name);
            }
            WAITING.forEach(name -> send(jms, jms.createProducer(), name));
            send(jms, jms.createProducer().setPriority(URGENT), "urgent");
            send(jms, jms.createProducer().setDeliveryDelay(DISTANT.toMillis()), "distant");
            jms.commit();
            fail(jms, "failed", DELIVERIES_MAX - 1);
            fail(jms, "dead", DELIVERIES_MAX);
        }
        prepareBranches();
        JMSContext holder = client.factory().createContext(JMSContext.CLIENT_ACKNOWLEDGE);
        holders.add(holder);
        receive(select(holder, "held"));
    }

    /** Schedules the message {@code due}, and waits until the queue shows the whole backlog. */
    void schedule(ConsoleApi api, long dueMs) throws Exception {
        try (JMSContext jms = client.factory().createContext()) {
            long delayMs = dueMs - System.currentTimeMillis();
            send(jms, jms.createProducer().setDeliveryDelay(delayMs), "due");
        }
        awaitFigures(api, WAITING.size() + 8, 3, 2);
    }

    private static void fail(JMSContext jms, String name, int times) {
        try (JMSConsumer consumer = select(jms, name)) {
            for (int i = 0; i < times; i++) {
                receive(consumer);
                jms.rollback();
            }
        }
    }

    private void prepareBranches() throws Exception {
        try (XAJMSContext jms = client.xaFactory().createXAContext()) {
            XAResource xa = jms.getXAResource();
            xa.start(COMMITTED, XAResource.TMNOFLAGS);
            receive(select(jms, "taken"));
            send(jms, jms.createProducer().setProperty(Deduplication.KEY, KEY), "prepared");
            xa.end(COMMITTED, XAResource.TMSUCCESS);
            xa.prepare(COMMITTED);

            xa.start(ROLLED_BACK, XAResource.TMNOFLAGS);
            receive(select(jms, "returned"));
            xa.end(ROLLED_BACK, XAResource.TMSUCCESS);
            xa.prepare(ROLLED_BACK);
        }
    }

    /**
     * Checks the order and the delivery count of every message.
     *
     * @param isDue false if this machine's clock is too far behind for {@code due} to arrive
     */
    void verify(ConsoleApi api, boolean isDue) throws Exception {
        List<String> expected =
                new ArrayList<>(List.of("urgent 1", "held 2", "failed 3", "large 1"));
        WAITING.forEach(name -> expected.add(name + " 1"));
        try (JMSContext jms = client.factory().createContext()) {
            // The held message returns once the master has given up its consumer's connection.
            awaitAvailable(jms, "held");
            if (isDue) {
                awaitAvailable(jms, "due");
                expected.add("due 1");
            }
            assertEquals(expected, drain(jms));
            verifyDeadLetter(jms);
            verifyBranches(jms);
        }
        int scheduled = isDue ? 1 : 2;
        awaitFigures(api, scheduled, 0, scheduled);
    }

    private static void verifyDeadLetter(JMSContext jms) throws JMSException {
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(DEAD_LETTERS))) {
            Message dead = receive(consumer);
            assertEquals("dead", dead.getBody(String.class));
            assertEquals(QUEUE, dead.getStringProperty("JMS_WaystationOrigin"));
            assertEquals("DELIVERY_LIMIT", dead.getStringProperty("JMS_WaystationReason"));
            assertEquals(DELIVERIES_MAX, dead.getIntProperty("JMS_WaystationDeliveries"));
            assertNull(consumer.receiveNoWait());
        }
    }

    /** A key counts from the commit of its send, so this one is within its window at any date. */
    private void verifyBranches(JMSContext jms) throws Exception {
        try (XAJMSContext recovery = client.xaFactory().createXAContext()) {
            XAResource xa = recovery.getXAResource();
            xa.commit(recover(xa, COMMITTED), false);
            send(jms, jms.createProducer().setProperty(Deduplication.KEY, KEY), "repeated");
            assertEquals(List.of("prepared 1"), drain(jms));

            xa.rollback(recover(xa, ROLLED_BACK));
            assertEquals(List.of("returned 2"), drain(jms));
        }
    }

    private static Xid recover(XAResource xa, Xid branch) throws XAException {
        byte[] id = branch.getGlobalTransactionId();
        return Stream.of(xa.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .filter(xid -> Arrays.equals(id, xid.getGlobalTransactionId()))
                .findFirst()
                .orElseThrow(() -> new AssertionError(branch + " is not prepared"));
    }

    /** Consumes the available messages, and returns the name and the delivery count of each. */
    private static List<String> drain(JMSContext jms) throws JMSException {
        List<String> received = new ArrayList<>();
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(QUEUE))) {
            for (Message next = receive(consumer); next != null; next = consumer.receiveNoWait()) {
                String name = next.getJMSCorrelationID();
                assertEquals(body(name), next.getBody(String.class));
                received.add(name + " " + next.getIntProperty("JMSXDeliveryCount"));
            }
        }
        return received;
    }

    private static void awaitAvailable(JMSContext jms, String name) {
        Deployment.eventually().alias("the message " + name).until(() -> isAvailable(jms, name));
    }

    private static boolean isAvailable(JMSContext jms, String name) throws JMSException {
        try (QueueBrowser browser = jms.createBrowser(jms.createQueue(QUEUE), selector(name))) {
            return browser.getEnumeration().hasMoreElements();
        }
    }

    private static void awaitFigures(ConsoleApi api, int depth, int delivering, int scheduled) {
        Deployment.eventually()
                .until(
                        () -> figures(api.get("/jms/queues/" + QUEUE)),
                        List.of(depth, delivering, scheduled)::equals);
    }

    private static List<Integer> figures(JsonNode queue) {
        return Stream.of("depth", "delivering", "scheduled")
                .map(name -> queue.required(name).asInt())
                .toList();
    }

    private static void send(JMSContext jms, JMSProducer producer, String name) {
        producer.setJMSCorrelationID(name).send(jms.createQueue(QUEUE), body(name));
    }

    private static String body(String name) {
        return name.equals("large") ? LARGE : name;
    }

    private static JMSConsumer select(JMSContext jms, String name) {
        return jms.createConsumer(jms.createQueue(QUEUE), selector(name));
    }

    private static String selector(String name) {
        return "JMSCorrelationID = '" + name + "'";
    }

    private static Message receive(JMSConsumer consumer) {
        Message message = consumer.receive(Deployment.TIMEOUT.toMillis());
        assertNotNull(message);
        return message;
    }

    @Override
    public void close() throws IOException {
        holders.forEach(JMSContext::close);
        client.close();
    }

    private record Branch(String id) implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return id.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }
}
