package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.load.Workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.Topic;

/** Ten durable subscribers with {@code DUPS_OK} listeners consume the backlog of one topic. */
record JmsSubscribersLoad(ConnectionFactory factory, Bodies bodies) implements Workload {
    private static final String TOPIC = "SUBSCRIBERS";
    private static final int SUBSCRIBERS = 10;
    private static final int BACKLOG_PER_SECOND = 5_000;

    @Override
    public boolean prepare(Duration length) {
        try (JMSContext session = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < SUBSCRIBERS; i++) {
                subscribe(session, i).close();
            }
            Topic topic = session.createTopic(TOPIC);
            JMSProducer producer = session.createProducer();
            JmsQueue.inTransactions(
                    session,
                    backlog(length),
                    bodies.transactionSize(),
                    _ -> producer.send(topic, bodies.next()));
        }
        return true;
    }

    @Override
    public Outcome run(Duration length) throws InterruptedException {
        int count = SUBSCRIBERS * backlog(length);
        CountDownLatch left = new CountDownLatch(count);
        JMSContext connection = factory.createContext();
        long startNs = System.nanoTime();
        List<JMSContext> sessions = new ArrayList<>();
        for (int i = 0; i < SUBSCRIBERS; i++) {
            JMSContext session = connection.createContext(JMSContext.DUPS_OK_ACKNOWLEDGE);
            session.setAutoStart(false);
            subscribe(session, i).setMessageListener(_ -> left.countDown());
            sessions.add(session);
        }
        connection.start();
        Waits.await(left);
        sessions.forEach(JMSContext::close);
        connection.close();
        return Outcome.since(startNs, count);
    }

    private int backlog(Duration length) {
        return Math.min(bodies.backlogMax(), Workload.backlog(BACKLOG_PER_SECOND, length));
    }

    private static JMSConsumer subscribe(JMSContext session, int number) {
        return session.createSharedDurableConsumer(session.createTopic(TOPIC), "s" + number);
    }
}
