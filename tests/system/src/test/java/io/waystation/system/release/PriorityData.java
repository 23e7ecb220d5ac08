package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Message;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.PoppedMessage;
import io.waystation.client.Producer;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;

import java.util.List;

/**
 * A priority topic with a message of each priority, and a retry in its consumer group's retry
 * topic. Verification consumes the messages.
 */
record PriorityData(Deployment nodes) {
    static final String TOPIC = "Prioritized";

    private static final String GROUP = "Dispatchers";
    private static final String RETRY_TOPIC = "%RETRY%" + GROUP + "+" + TOPIC;
    private static final int PRIORITIES = 3;
    private static final int BATCH = 32;

    void write() throws Exception {
        nodes.run("topic", "create", TOPIC, "--queues=" + PRIORITIES, "--priority");
        try (Waystation client = nodes.connect();
                Producer producer = SampleTopic.producer(client);
                PopConsumer consumer = consumer(client)) {
            Deployment.eventually()
                    .until(() -> new SampleTopic(client, TOPIC).queues().size() == PRIORITIES);
            send(producer, "retried", 1);
            consumer.retry(pop(consumer).getFirst(), 0);
            awaitMessages(client, RETRY_TOPIC, 1);
            send(producer, "low", 0);
            send(producer, "middle", 1);
            send(producer, "high", 2);
        }
    }

    /** Checks the order of the stored messages, and that a new one is placed by its priority. */
    void verify(ConsoleApi api) {
        assertTrue(api.get("/topics/" + TOPIC).required("priority").asBoolean());
        try (Waystation client = nodes.connect();
                Producer producer = SampleTopic.producer(client);
                PopConsumer consumer = consumer(client)) {
            send(producer, "appended", 2);
            awaitMessages(client, TOPIC, 5);
            List<PoppedMessage> received = pop(consumer);
            assertEquals(
                    List.of("high 2", "appended 2", "retried 1", "middle 1", "low 0"),
                    received.stream()
                            .map(PoppedMessage::message)
                            .map(message -> message.text() + " " + message.priority())
                            .toList());
            consumer.acknowledge(received);
        }
    }

    private static void send(Producer producer, String body, int priority) {
        producer.send(Message.of(TOPIC, body).withPriority(priority));
    }

    private static void awaitMessages(Waystation client, String topic, int count) {
        Deployment.eventually().until(() -> SampleData.read(client, topic).size() == count);
    }

    private static List<PoppedMessage> pop(PopConsumer consumer) {
        return Deployment.eventually()
                .until(() -> consumer.pop(BATCH, 0), popped -> !popped.isEmpty());
    }

    private static PopConsumer consumer(Waystation client) {
        return client.popConsumer(
                PopOptions.group(GROUP)
                        .subscribe(TOPIC)
                        .startFrom(StartFrom.earliest())
                        .invisibleMs((int) Deployment.TIMEOUT.toMillis()));
    }
}
