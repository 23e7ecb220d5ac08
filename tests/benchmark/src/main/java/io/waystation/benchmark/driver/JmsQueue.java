package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;

import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.MessageListener;
import javax.jms.Queue;

/** A queue of persistent messages, and the sessions that a workload has open on it. */
final class JmsQueue {

    private final ConnectionFactory factory;
    private final String name;
    private final Bodies bodies;
    private final boolean hasTransactions;
    private final List<JMSContext> open = new ArrayList<>();

    JmsQueue(ConnectionFactory factory, String name, Bodies bodies, boolean hasTransactions) {
        this.factory = factory;
        this.name = name;
        this.bodies = bodies;
        this.hasTransactions = hasTransactions;
    }

    JmsQueue withBodies(Bodies others) {
        return new JmsQueue(factory, name, others, hasTransactions);
    }

    Bodies bodies() {
        return bodies;
    }

    Queue in(JMSContext session) {
        return session.createQueue(name);
    }

    /** Opens a session on a new connection. */
    JMSContext connect(int sessionMode) {
        return connect(sessionMode, 1, 1).getFirst();
    }

    /** Opens sessions that are spread evenly over new connections. */
    List<JMSContext> connect(int sessionMode, int sessions, int connections) {
        List<JMSContext> opened = new ArrayList<>();
        for (int i = 0; i < sessions; i++) {
            opened.add(
                    i < connections
                            ? factory.createContext(sessionMode)
                            : opened.get(i % connections).createContext(sessionMode));
        }
        open.addAll(opened);
        return opened;
    }

    /**
     * Spreads listeners evenly over sessions, and then starts their connections.
     *
     * @param selectors that of each listener, by its number; may be empty
     */
    void listen(
            List<JMSContext> sessions,
            int listeners,
            IntFunction<String> selectors,
            Function<JMSContext, MessageListener> newListener) {
        for (int i = 0; i < listeners; i++) {
            JMSContext session = sessions.get(i % sessions.size());
            session.setAutoStart(false);
            session.createConsumer(in(session), selectors.apply(i))
                    .setMessageListener(newListener.apply(session));
        }
        sessions.forEach(JMSContext::start);
    }

    void disconnect() {
        open.reversed().forEach(JMSContext::close);
        open.clear();
    }

    void connectAndSend(byte[] body) {
        try (JMSContext session = factory.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            session.createProducer().send(in(session), body);
        }
    }

    void fill(int count) {
        fill(count, (_, _) -> {});
    }

    /** Adds messages, and lets the caller set the headers of each, by its number. */
    void fill(int count, ObjIntConsumer<JMSProducer> headers) {
        try (JMSContext session = bulkSession()) {
            Queue queue = in(session);
            JMSProducer producer = session.createProducer();
            Semaphore completed = new Semaphore(0);
            if (!hasTransactions) {
                producer.setAsync(new JmsSendLoad.Completion(_ -> completed.release()));
            }
            inTransactions(
                    session,
                    count,
                    bodies.transactionSize(),
                    i -> {
                        headers.accept(producer, i);
                        producer.send(queue, bodies.next());
                    });
            Waits.acquire(completed, hasTransactions ? 0 : count);
        }
    }

    private JMSContext bulkSession() {
        return factory.createContext(
                hasTransactions ? JMSContext.SESSION_TRANSACTED : JMSContext.AUTO_ACKNOWLEDGE);
    }

    /** Adds messages from several connections, each of which waits for every send. */
    void fillSingly(int count, int senders) {
        AtomicInteger left = new AtomicInteger(count);
        Executor threads = task -> Thread.ofPlatform().start(task);
        CompletableFuture.allOf(
                        connect(JMSContext.AUTO_ACKNOWLEDGE, senders, senders).stream()
                                .map(session ->
                                        CompletableFuture.runAsync(
                                                () -> sendWhile(left, session), threads))
                                .toArray(CompletableFuture[]::new))
                .join();
        disconnect();
    }

    private void sendWhile(AtomicInteger left, JMSContext session) {
        Queue queue = in(session);
        JMSProducer producer = session.createProducer();
        while (left.getAndDecrement() > 0) {
            producer.send(queue, bodies.next());
        }
    }

    /** Removes all messages, and fails unless there are as many as expected. */
    void empty(long expected) {
        empty(expected, 0);
    }

    /** Like {@link #empty(long)}, after some sends whose outcome is unknown. */
    void empty(long expected, long unknown) {
        receive(expected, bodies.transactionSize(), unknown);
    }

    /** Empties the queue in transactions, whose acknowledgements are equally durable everywhere. */
    Outcome receive(long expected, int transactionSize) {
        return receive(expected, transactionSize, 0);
    }

    private Outcome receive(long expected, int transactionSize, long unknown) {
        try (JMSContext session = bulkSession()) {
            long startNs = System.nanoTime();
            JMSConsumer consumer = session.createConsumer(in(session));
            inTransactions(session, expected, transactionSize, _ -> receiveOne(consumer));
            Outcome outcome = Outcome.since(startNs, expected);
            for (long surplus = 1; consumer.receiveNoWait() != null; surplus++) {
                if (surplus > unknown) {
                    throw new IllegalStateException(
                            name + " has more than " + expected + " messages");
                }
                commit(session);
            }
            return outcome;
        }
    }

    /** The time includes closing the connection, and so the last acknowledgements. */
    Outcome receiveAutomatically(int count) {
        JMSContext session = connect(JMSContext.AUTO_ACKNOWLEDGE);
        long startNs = System.nanoTime();
        JMSConsumer consumer = session.createConsumer(in(session));
        for (int i = 0; i < count; i++) {
            receiveOne(consumer);
        }
        // RabbitMQ can drop the last acknowledgements of a link that ends with its connection.
        consumer.close();
        disconnect();
        return Outcome.since(startNs, count);
    }

    static void receiveOne(JMSConsumer consumer) {
        Objects.requireNonNull(consumer.receive(Waits.LIMIT.toMillis()), "A message is missing");
    }

    static void inTransactions(JMSContext session, long count, int size, IntConsumer step) {
        for (int i = 1; i <= count; i++) {
            step.accept(i);
            if (i % size == 0 || i == count) {
                commit(session);
            }
        }
    }

    private static void commit(JMSContext session) {
        if (session.getTransacted()) {
            session.commit();
        }
    }
}
