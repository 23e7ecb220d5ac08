package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.wire.message.Deduplication;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.jms.JMSContext;

/**
 * A topic and a JMS queue with a duplicate window, each with a message that has a deduplication
 * key.
 *
 * @param name the prefix of the topic's and the queue's names
 */
record DuplicateData(Deployment nodes, String name) {

    /** The longest window that the product allows. */
    static final Duration WINDOW = Duration.ofHours(8);

    private static final String STORED_KEY = "payment-4711";
    private static final String NEW_KEY = "payment-4712";

    void write(ConsoleApi api) throws Exception {
        try (Waystation client = nodes.connect()) {
            SampleTopic.create(client, topic());
            api.post("/topics/" + topic(), Map.of("duplicateWindowSeconds", WINDOW.toSeconds()));
            sendToTopic(client, STORED_KEY, "first");
        }
        api.put("/jms/policies/" + queue(), Map.of("duplicateWindowMs", WINDOW.toMillis()));
        sendToQueue(STORED_KEY, "first");
    }

    /** Checks that both windows are in force for a new key, which holds at any date. */
    void verify(ConsoleApi api) throws Exception {
        assertEquals(
                WINDOW.toSeconds(),
                api.get("/topics/" + topic()).required("duplicateWindowSeconds").asLong());
        try (Waystation client = nodes.connect()) {
            for (String body : List.of("second", "second")) {
                sendToTopic(client, NEW_KEY, body);
                sendToQueue(NEW_KEY, body);
            }
            assertNoRepeatIsStored(client, api);
        }
    }

    /**
     * Does the same, and checks that the stored keys are recognized. The nodes' clocks must be
     * within the {@link #WINDOW} of the first send.
     */
    void verifyStoredKeys(ConsoleApi api) throws Exception {
        verify(api);
        try (Waystation client = nodes.connect()) {
            ReceivedMessage first = new SampleTopic(client, topic()).messages().getFirst();
            SendReceipt repeat = sendToTopic(client, STORED_KEY, "first");
            assertEquals(first.queue(), repeat.queue());
            assertEquals(first.offset(), repeat.offset());
            sendToQueue(STORED_KEY, "first");
            assertNoRepeatIsStored(client, api);
        }
    }

    private void assertNoRepeatIsStored(Waystation client, ConsoleApi api) {
        List<String> originals = List.of("first", "second");
        assertEquals(originals, new SampleTopic(client, topic()).bodies());
        assertEquals(
                originals,
                api.get("/jms/queues/" + queue() + "/messages").findValuesAsText("preview"));
    }

    /** The key also selects the queue, because each broker group has its own window. */
    private SendReceipt sendToTopic(Waystation client, String key, String body) {
        try (Producer producer = SampleTopic.producer(client)) {
            return producer.send(
                    Message.of(topic(), body).withDeduplicationKey(key).withOrderingKey(key));
        }
    }

    private void sendToQueue(String key, String body) throws Exception {
        try (JmsClient client = new JmsClient(nodes);
                JMSContext jms = client.factory().createContext()) {
            jms.createProducer()
                    .setProperty(Deduplication.KEY, key)
                    .send(jms.createQueue(queue()), body);
        }
    }

    private String topic() {
        return name + "Unique";
    }

    private String queue() {
        return name + "UNIQUE";
    }
}
