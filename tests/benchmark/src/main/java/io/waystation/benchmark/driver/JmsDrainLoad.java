package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Backlog;
import io.waystation.benchmark.load.Backlog.Drain;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.load.Workload;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.JMSProducer;
import javax.jms.Message;
import javax.jms.MessageListener;
import javax.jms.Topic;

/**
 * Fills a queue before each turn, which then consumes all of it.
 *
 * @param verify checks and removes what a turn with that many messages has left elsewhere
 */
record JmsDrainLoad(
        JmsQueue queue, Backlog backlog, IntConsumer fill, Drain drain, IntConsumer verify)
        implements Workload {
    private static final int SESSIONS = 8;
    private static final int SENDERS = 16;
    private static final int SUBSCRIBERS = 20;
    private static final int PER_LISTENER = 5;
    private static final Handler IGNORE = (_, _) -> {};

    /** What a listener does with a message. */
    private interface Handler {
        void handle(JMSContext session, Message message) throws JMSException;
    }

    private JmsDrainLoad(JmsQueue queue, IntConsumer fill, Drain drain) {
        this(queue, new Backlog(queue.bodies()), fill, drain, _ -> {});
    }

    /** Gives the backlog at least the size of that many of the transactions that fill it. */
    private Workload atLeast(int transactions) {
        Backlog larger =
                new Backlog(queue.bodies(), transactions * queue.bodies().transactionSize());
        return new JmsDrainLoad(queue, larger, fill, drain, verify);
    }

    static Workload transacted(JmsQueue queue, int transactionSize) {
        return new JmsDrainLoad(queue, queue::fill, count -> queue.receive(count, transactionSize));
    }

    static Workload dupsOk(JmsQueue queue, int connections) {
        Drain drain = listen(queue, JMSContext.DUPS_OK_ACKNOWLEDGE, SESSIONS, connections, IGNORE);
        return new JmsDrainLoad(queue, queue::fill, drain);
    }

    /** Like {@link #dupsOk}, for a backlog from senders that wait for each send. */
    static Workload sentSingly(JmsQueue queue) {
        Drain drain = listen(queue, JMSContext.DUPS_OK_ACKNOWLEDGE, SESSIONS, 1, IGNORE);
        return new JmsDrainLoad(queue, count -> queue.fillSingly(count, SENDERS), drain);
    }

    static Workload automatic(JmsQueue queue, int listeners, int connections) {
        Drain drain = listen(queue, JMSContext.AUTO_ACKNOWLEDGE, listeners, connections, IGNORE);
        return new JmsDrainLoad(queue, queue::fill, drain).atLeast(listeners * PER_LISTENER);
    }

    static Workload acknowledgingEach(JmsQueue queue) {
        Handler acknowledge = (_, message) -> message.acknowledge();
        Drain drain = listen(queue, JMSContext.CLIENT_ACKNOWLEDGE, 1, 1, acknowledge);
        return new JmsDrainLoad(queue, queue::fill, drain).atLeast(PER_LISTENER);
    }

    /** Each listener selects every eighth message. */
    static Workload selecting(JmsQueue queue) {
        IntConsumer fill =
                count ->
                        queue.fill(
                                count, (producer, i) -> producer.setProperty("part", i % SESSIONS));
        Drain drain =
                listen(
                        queue,
                        JMSContext.AUTO_ACKNOWLEDGE,
                        SESSIONS,
                        SESSIONS,
                        i -> "part = " + i,
                        IGNORE);
        return new JmsDrainLoad(queue, fill, drain).atLeast(SESSIONS * PER_LISTENER);
    }

    /** Listeners move each message to another queue, in a transaction of its own. */
    static Workload forwarding(JmsQueue queue, JmsQueue next) {
        Handler forward =
                (session, message) -> {
                    session.createProducer().send(next.in(session), message.getBody(byte[].class));
                    session.commit();
                };
        Drain drain = listen(queue, JMSContext.SESSION_TRANSACTED, SESSIONS, SESSIONS, forward);
        // A smaller backlog would fit into the prefetch of the first listeners.
        return new JmsDrainLoad(queue, new Backlog(queue.bodies()), queue::fill, drain, next::empty)
                .atLeast(SESSIONS);
    }

    /** Calls {@code receive} in a loop, as Spring's listener container does. */
    static Workload receiving(JmsQueue queue) {
        return new JmsDrainLoad(queue, queue::fill, queue::receiveAutomatically)
                .atLeast(PER_LISTENER);
    }

    /** Has no backlog: a sender publishes during the turn. The rate counts deliveries. */
    static Workload publishing(JmsQueue queue, String topicName) {
        return new JmsDrainLoad(queue, _ -> {}, count -> publish(queue, topicName, count))
                .atLeast(1);
    }

    private static Outcome publish(JmsQueue queue, String topicName, int count) {
        JMSContext publisher = queue.connect(JMSContext.AUTO_ACKNOWLEDGE);
        Topic topic = publisher.createTopic(topicName);
        Deliveries deliveries = new Deliveries(count * SUBSCRIBERS, IGNORE);
        for (JMSContext session :
                queue.connect(JMSContext.AUTO_ACKNOWLEDGE, SUBSCRIBERS, SUBSCRIBERS)) {
            session.createConsumer(topic).setMessageListener(deliveries.listener(session));
        }
        JMSProducer producer = publisher.createProducer();
        long startNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            producer.send(topic, queue.bodies().next());
        }
        return deliveries.finish(queue, startNs);
    }

    private static Drain listen(
            JmsQueue queue, int sessionMode, int listeners, int connections, Handler handler) {
        return listen(queue, sessionMode, listeners, connections, _ -> "", handler);
    }

    private static Drain listen(
            JmsQueue queue,
            int sessionMode,
            int listeners,
            int connections,
            IntFunction<String> selectors,
            Handler handler) {
        return count -> {
            List<JMSContext> sessions = queue.connect(sessionMode, listeners, connections);
            Deliveries deliveries = new Deliveries(count, handler);
            long startNs = System.nanoTime();
            queue.listen(sessions, listeners, selectors, deliveries::listener);
            return deliveries.finish(queue, startNs);
        };
    }

    /** Counts the deliveries of all listeners, and notes the times of the first and the last. */
    private static final class Deliveries {
        private final int expected;
        private final Handler handler;
        private final AtomicInteger count = new AtomicInteger();
        private final CompletableFuture<Long> lastNs = new CompletableFuture<>();
        private volatile long firstNs;

        Deliveries(int expected, Handler handler) {
            this.expected = expected;
            this.handler = handler;
        }

        MessageListener listener(JMSContext session) {
            return message -> {
                try {
                    handler.handle(session, message);
                    add();
                } catch (JMSException | RuntimeException e) {
                    lastNs.completeExceptionally(e);
                }
            };
        }

        private void add() {
            int number = count.incrementAndGet();
            if (number == 1) {
                firstNs = System.nanoTime();
            }
            if (number == expected) {
                lastNs.complete(System.nanoTime());
            }
        }

        /**
         * Times the drain in two ways: until the connections have closed, which includes the last
         * acknowledgements, and from the first delivery to the last.
         */
        Outcome finish(JmsQueue queue, long startNs) {
            long endNs = lastNs.orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            queue.disconnect();
            if (count.get() != expected) {
                throw new IllegalStateException(count + " deliveries instead of " + expected);
            }
            return Outcome.since(startNs, expected).deliveredIn(endNs - firstNs);
        }
    }

    @Override
    public boolean prepare(Duration length) {
        fill.accept(backlog.resize(length));
        return true;
    }

    @Override
    public Outcome run(Duration length) throws Exception {
        return backlog.drain(drain);
    }

    @Override
    public void cleanUp() {
        queue.empty(0);
        verify.accept(backlog.size());
    }

    @Override
    public void close() {
        queue.disconnect();
    }
}
