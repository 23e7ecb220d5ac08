package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.jmstests.JakartaBridge;
import io.waystation.system.drill.QueuePlugins;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Enumeration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import javax.jms.Connection;
import javax.jms.ConnectionFactory;
import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.Session;

/**
 * Runs random programs that receive, recover and acknowledge with ActiveMQ's client and {@code
 * nonBlockingRedelivery}. Every message that a program has not acknowledged must stay in its queue.
 */
@Tag("jms")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RecoveringClientsTest {
    private static final int SEEDS =
            Integer.getInteger("jms.seeds", Boolean.getBoolean("waystation.full") ? 1_500 : 100);
    private static final int CONCURRENCY = 16;

    @Test
    void theCurrentClientLosesNothing() {
        assertNoLoss(ActiveMQConnectionFactory.class);
    }

    /**
     * This client does not report a recovery whose last message was delivered for the first time.
     */
    @Test
    void client515LosesNothing() throws Exception {
        try (URLClassLoader loader =
                OlderClientsTest.loaderOf("activemq-5.15", "org.apache.activemq")) {
            assertNoLoss(loader.loadClass(ActiveMQConnectionFactory.class.getName()));
        }
    }

    private static void assertNoLoss(Class<?> factory) {
        String address = "tcp://127.0.0.1:" + QueuePlugins.shared().port("openwire");
        assertEquals(
                List.of(),
                IntStream.range(0, SEEDS)
                        .mapToObj(Program::new)
                        .gather(
                                Gatherers.mapConcurrent(
                                        CONCURRENCY, each -> each.run(factory, address)))
                        .flatMap(List::stream)
                        .toList());
    }

    /** Holds a client's delayed redeliveries, so that the seed decides when they happen. */
    private static final class ManualTimer extends Timer {
        final Deque<TimerTask> waiting = new ArrayDeque<>();

        ManualTimer(Object connection) throws ReflectiveOperationException {
            super(true);
            Method getter = connection.getClass().getDeclaredMethod("getScheduler");
            getter.setAccessible(true);
            Object scheduler = getter.invoke(connection);
            Field timer = scheduler.getClass().getDeclaredField("timer");
            timer.setAccessible(true);
            ((Timer) timer.get(scheduler)).cancel();
            timer.set(scheduler, this);
        }

        @Override
        public void schedule(TimerTask task, long delayMs) {
            waiting.add(task);
        }
    }

    private static final class Program {
        private final int seed;
        private final Random random;
        private final StringBuilder trace = new StringBuilder();
        private final List<Message> received = new ArrayList<>();

        /** The numbers of the messages that are neither acknowledged nor allowed to expire. */
        private final Set<Integer> owed = new TreeSet<>();

        private int sent;

        Program(int seed) {
            this.seed = seed;
            random = new Random(seed * 7_919L);
        }

        /** Returns a description of the loss, if there is one. */
        List<String> run(Class<?> factoryType, String address) {
            Thread.currentThread().setContextClassLoader(factoryType.getClassLoader());
            String options =
                    "?jms.nonBlockingRedelivery=true&jms.alwaysSessionAsync=false"
                            + "&jms.redeliveryPolicy.maximumRedeliveries=-1"
                            + ("&jms.messagePrioritySupported=" + (seed % 2 == 0))
                            + ("&jms.prefetchPolicy.queuePrefetch=" + oneOf(3, 10, 30, 1_000));
            try {
                Object factory =
                        factoryType.getConstructor(String.class).newInstance(address + options);
                Connection connection =
                        (factory instanceof ConnectionFactory own
                                        ? own
                                        : (ConnectionFactory) JakartaBridge.convert(factory))
                                .createConnection();
                try {
                    runOn(
                            connection,
                            new ManualTimer(
                                    factory instanceof ConnectionFactory
                                            ? connection
                                            : JakartaBridge.convert(connection)));
                } finally {
                    connection.close();
                }
            } catch (JMSException | ReflectiveOperationException e) {
                throw new AssertionError("seed " + seed + ":" + trace, e);
            }
            return owed.isEmpty()
                    ? List.of()
                    : List.of("\nseed " + seed + " lost " + owed + ":" + trace);
        }

        private void runOn(Connection connection, ManualTimer timer) throws JMSException {
            connection.start();
            Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
            Queue queue = sender.createQueue("RECOVERING." + UUID.randomUUID());
            MessageProducer producer = sender.createProducer(queue);
            Session session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
            MessageConsumer consumer = session.createConsumer(queue);
            for (int steps = 30 + random.nextInt(70); steps > 0; steps--) {
                switch (random.nextInt(20)) {
                    case 0, 1, 2 -> send(sender, producer);
                    case 3, 4 -> recover(session);
                    case 5, 6 -> redeliver(timer);
                    case 7, 8 -> acknowledge();
                    default -> receive(consumer);
                }
            }
            session.close();
            // The node has closed the session when it confirms the next request.
            send(sender, producer);
            for (Object left :
                    Collections.list(
                            (Enumeration<?>) sender.createBrowser(queue).getEnumeration())) {
                // The client returns null for a message that expires while it is enumerated.
                if (left instanceof Message message) {
                    owed.remove(numberOf(message));
                }
            }
        }

        private void send(Session sender, MessageProducer producer) throws JMSException {
            for (int count = random.nextInt(4); count >= 0; count--) {
                Message message = sender.createMessage();
                message.setIntProperty("n", sent);
                int priority = seed % 3 == 0 ? 4 : oneOf(1, 4, 4, 7, 9);
                boolean expires = seed % 5 == 0 && random.nextInt(4) == 0;
                producer.send(message, DeliveryMode.PERSISTENT, priority, expires ? 100 : 0);
                if (!expires) {
                    owed.add(sent);
                }
                trace.append(" s" + sent++ + "p" + priority + (expires ? "e" : ""));
            }
            sender.commit();
        }

        private void receive(MessageConsumer consumer) throws JMSException {
            Message message = consumer.receiveNoWait();
            if (message != null) {
                received.add(message);
                trace.append(" r").append(numberOf(message));
            }
        }

        private void recover(Session session) throws JMSException {
            session.recover();
            received.clear();
            trace.append(" RECOVER");
        }

        private void redeliver(ManualTimer timer) {
            if (!timer.waiting.isEmpty()) {
                timer.waiting.remove().run();
                trace.append(" DUE");
            }
        }

        private void acknowledge() throws JMSException {
            if (!received.isEmpty()) {
                received.getLast().acknowledge();
                for (Message message : received) {
                    owed.remove(numberOf(message));
                }
                received.clear();
                trace.append(" ACK");
            }
        }

        private int oneOf(int... values) {
            return values[random.nextInt(values.length)];
        }

        private static int numberOf(Message message) throws JMSException {
            return message.getIntProperty("n");
        }
    }
}
