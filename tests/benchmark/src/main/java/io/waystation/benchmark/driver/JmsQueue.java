package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.Queue;

/** A queue of persistent messages, and the sessions that a workload has open on it. */
final class JmsQueue {
    static final int TRANSACTION_SIZE = 1_000;

    private final ConnectionFactory factory;
    private final String name;
    private final List<JMSContext> open = new ArrayList<>();

    JmsQueue(ConnectionFactory factory, String name) {
        this.factory = factory;
        this.name = name;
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

    /** Spreads listeners evenly over sessions, and then starts their connections. */
    void listen(List<JMSContext> sessions, int listeners, Runnable onMessage) {
        for (int i = 0; i < listeners; i++) {
            JMSContext session = sessions.get(i % sessions.size());
            session.setAutoStart(false);
            session.createConsumer(in(session)).setMessageListener(_ -> onMessage.run());
        }
        sessions.forEach(JMSContext::start);
    }

    void disconnect() {
        open.reversed().forEach(JMSContext::close);
        open.clear();
    }

    /** Adds messages. The function may set headers, and returns the body. */
    void fill(int count, Function<JMSProducer, byte[]> message) {
        try (JMSContext session = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = in(session);
            JMSProducer producer = session.createProducer();
            inTransactions(
                    session,
                    count,
                    TRANSACTION_SIZE,
                    () -> producer.send(queue, message.apply(producer)));
        }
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
            producer.send(queue, Bodies.ONE_KIB.next());
        }
    }

    /** Removes all messages, and fails if there are fewer than expected. */
    void empty(long expected) {
        receive(expected, TRANSACTION_SIZE);
    }

    /** Empties the queue in transactions, whose acknowledgements are equally durable everywhere. */
    Outcome receive(long expected, int transactionSize) {
        try (JMSContext session = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            long startNs = System.nanoTime();
            JMSConsumer consumer = session.createConsumer(in(session));
            inTransactions(session, expected, transactionSize, () -> receiveOne(consumer));
            Outcome outcome = Outcome.since(startNs, expected);
            while (consumer.receiveNoWait() != null) {
                session.commit();
            }
            return outcome;
        }
    }

    static void receiveOne(JMSConsumer consumer) {
        Objects.requireNonNull(consumer.receive(Waits.LIMIT.toMillis()), "A message is missing");
    }

    static void inTransactions(JMSContext session, long count, int size, Runnable step) {
        for (long i = 1; i <= count; i++) {
            step.run();
            if (i % size == 0 || i == count) {
                session.commit();
            }
        }
    }
}
