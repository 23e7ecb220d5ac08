package io.waystation.simulation.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.client.Consumer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.StartFrom;
import io.waystation.client.TransactionListener;
import io.waystation.client.TransactionOutcome;
import io.waystation.client.TransactionalProducer;
import io.waystation.client.Waystation;
import io.waystation.jms.WaystationConnectionFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Queue;
import javax.jms.Topic;

/**
 * Numbered messages of every kind that retention must keep: unread, dead, scheduled and half
 * messages, and those of a JMS queue and an offline durable subscriber. Not thread-safe.
 */
final class ScatteredMessages implements AutoCloseable {
    /** How long scheduled and half messages stay pending. */
    static final Duration DELAY = Duration.ofMinutes(30);

    static final int WAIT_MS = 1_000 * Integer.getInteger("waystation.waitS", 90);

    private final Waystation client;
    private final Producer producer;
    private final TransactionalProducer transactions;
    private final Consumer failing;
    private final WaystationConnectionFactory factory;
    private final JMSContext jms;
    private final Queue queue;
    private final Topic topic;
    private final List<SendReceipt> unread = new ArrayList<>();

    ScatteredMessages(Waystation client, String jmsUrl) {
        this.client = client;
        producer = client.producer(producerOptions("scattered"));
        transactions =
                client.transactionalProducer(producerOptions("undecided"), new CommitOnCheck());
        failing =
                client.consumer(
                        consumerOptions("failing", "poison").maxAttempts(1),
                        message -> {
                            throw new IllegalArgumentException("poison");
                        });
        factory = new WaystationConnectionFactory(jmsUrl);
        jms = factory.createContext();
        queue = jms.createQueue("WAITING");
        topic = jms.createTopic("EVENTS");
        subscriber(jms).close();
    }

    /** Returns the options of a producer whose sends outlast a failover. */
    static ProducerOptions producerOptions(String group) {
        return ProducerOptions.group(group).timeoutMs(WAIT_MS);
    }

    void sendOneOfEachKind() {
        String number = Integer.toString(unread.size());
        unread.add(producer.send(Message.of("unread", number).withKey(number)));
        producer.send(Message.of("poison", number));
        producer.send(
                Message.of("scheduled", number)
                        .withDeliveryTime(System.currentTimeMillis() + DELAY.toMillis()));
        transactions.send(Message.of("half", number).withFirstCheckAfter((int) DELAY.toSeconds()));
        jms.createProducer().send(queue, number).send(topic, number);
    }

    /** Consumes all messages. The nodes' clocks must have advanced by {@link #DELAY}. */
    void assertAllArrive() throws InterruptedException {
        List<String> numbers =
                IntStream.range(0, unread.size()).mapToObj(Integer::toString).toList();
        for (String name : List.of("unread", "%DLQ%failing", "scheduled", "half")) {
            assertArrive(numbers, name);
        }
        try (JMSContext late = factory.createContext()) {
            for (JMSConsumer consumer : List.of(late.createConsumer(queue), subscriber(late))) {
                numbers.forEach(number ->
                        assertEquals(number, consumer.receiveBody(String.class, WAIT_MS)));
                assertNull(consumer.receiveNoWait());
            }
        }
    }

    private void assertArrive(List<String> numbers, String name) throws InterruptedException {
        Set<String> missing = new HashSet<>(numbers);
        BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
        try (Consumer consumer =
                client.consumer(
                        consumerOptions("late-" + name, name),
                        message -> arrived.add(message.text()))) {
            while (!missing.isEmpty()) {
                String number = arrived.poll(WAIT_MS, TimeUnit.MILLISECONDS);
                assertNotNull(number, () -> name + " lacks " + missing);
                missing.remove(number);
            }
        }
    }

    /** Asserts that each unread message is found by its key, with its original offset and id. */
    void assertUnreadHaveNotMoved() {
        for (int number = 0; number < unread.size(); number++) {
            ReceivedMessage found =
                    client.admin().messagesByKey("unread", Integer.toString(number), 1).getFirst();
            assertEquals(unread.get(number).offset(), found.offset());
            assertEquals(unread.get(number).brokerMessageId(), found.brokerMessageId());
        }
    }

    private JMSConsumer subscriber(JMSContext context) {
        return context.createSharedDurableConsumer(topic, "offline");
    }

    private static ConsumerOptions consumerOptions(String group, String name) {
        return ConsumerOptions.group(group).subscribe(name).startFrom(StartFrom.earliest());
    }

    @Override
    public void close() {
        jms.close();
        failing.close();
        transactions.close();
        producer.close();
    }

    private static final class CommitOnCheck implements TransactionListener {
        @Override
        public TransactionOutcome execute(Message message, String id) {
            return TransactionOutcome.UNKNOWN;
        }

        @Override
        public TransactionOutcome check(ReceivedMessage message) {
            return TransactionOutcome.COMMIT;
        }
    }
}
