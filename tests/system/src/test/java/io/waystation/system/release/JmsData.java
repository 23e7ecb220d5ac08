package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.system.server.Locations;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * JMS test data that is written under one release and verified under another. It consists of
 * queues, a durable subscription, two prepared XA branches, and a queue that is linked to a
 * RocketMQ topic. Verification consumes the data.
 *
 * @param provider the release whose JMS jar the application uses
 * @param name the prefix of all destinations
 */
record JmsData(Deployment nodes, Release provider, String name) {
    private static final Path PROGRAM =
            Locations.root().resolve("tests/system/src/test/resources/release/JmsSample.java");
    private static final int MESSAGES_MAX = 77;

    void write(ConsoleApi api) throws Exception {
        nodes.awaitWritable();
        // Only an installation that was upgraded to this level lets operators link by default.
        api.post("/settings", Map.of("JMS_LINK_ROLE", "operator"));
        nodes.run(
                "jms",
                "put",
                name + "LINKED",
                "messagesMax=" + MESSAGES_MAX,
                "rocketmqTopic=" + name + "Bridged");
        sendThroughTopic(api, "stored-text");
        run("write");
    }

    void verify(ConsoleApi api) throws Exception {
        run("verify");
        // Check that the linked queue has kept its message, its size limit, and its read position
        // in the RocketMQ topic.
        sendThroughTopic(api, "appended-text");
        JsonNode messages = api.get(linkedQueue() + "/messages").path("messages");
        assertEquals(2, messages.size(), messages::toString);
        assertTrue(messages.get(0).toString().contains("stored-text"), messages::toString);
        assertEquals(MESSAGES_MAX, api.get(linkedQueue()).findPath("messagesMax").asInt());
    }

    private String linkedQueue() {
        return "/jms/queues/" + name + "LINKED";
    }

    private void sendThroughTopic(ConsoleApi api, String text) {
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(ProducerOptions.group("Writer").timeoutMs(60_000))) {
            producer.send(Message.of(name + "Bridged", text).withProperty("JMSBodyType", "text"));
        }
        Deployment.eventually()
                .until(() -> api.get(linkedQueue() + "/messages").toString().contains(text));
    }

    private void run(String step) throws IOException, InterruptedException {
        Release.execute(
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        provider.jar("jms-javax") + File.pathSeparator + Release.jmsApi("javax"),
                        PROGRAM.toString(),
                        step,
                        nodes.jmsUrl(),
                        name));
    }
}
