package io.waystation.jmstests.bridge;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.FreePorts;

import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

import javax.jms.JMSException;

/** One node, and for each test a new {@link ClassicBroker} as the remote broker {@code old}. */
abstract class ClassicFixture extends BridgeFixture {
    private static final String END = "end";

    private final String url = "tcp://127.0.0.1:" + FreePorts.allocate(1);
    private Path directory;

    ClassicBroker classic;
    Application theirs;
    Application ours;

    @BeforeAll
    final void startOneNode(@TempDir Path temporary) throws Exception {
        directory = temporary;
        startCluster(WARM, 1, ClusterPlan.SINGLE, directory, Map.of("*", "PUB|SUB"));
        addClassicTo(admin);
    }

    final void addClassicTo(BridgeAdmin waystation) throws Exception {
        waystation.api().put("/bridge-brokers/old", Map.of("url", url));
        for (Path jar : Vendor.ACTIVEMQ.clientJars()) {
            waystation.api().upload("/bridge-brokers/old/files/" + jar.getFileName(), jar);
        }
    }

    final void restartClassic(Consumer<BrokerService> setUp) throws Exception {
        theirs.close();
        classic.close();
        classic = new ClassicBroker(url, classic.service.getDataDirectoryFile().toPath(), setUp);
        theirs = new Application(classic.factory().createConnection());
    }

    final void startClassic(Consumer<BrokerService> setUp) throws Exception {
        classic = new ClassicBroker(url, Files.createTempDirectory(directory, "classic"), setUp);
        theirs = new Application(classic.factory().createConnection());
        ours = connect();
    }

    @AfterEach
    final void stopClassic() throws Exception {
        deleteAllBridges();
        for (JsonNode route : admin.api().get("/jms/routes")) {
            if (!route.path("name").asText().equals("VirtualTopics")) {
                admin.api().delete("/jms/routes/" + route.path("name").asText());
            }
        }
        ours.close();
        theirs.close();
        classic.close();
    }

    final JsonNode bridge(String name, String direction, String destination) {
        return admin.create(name, "old", direction, Map.of("destination", destination));
    }

    final void topicBridge(String name, String direction, String topic) {
        admin.create(name, "old", direction, Map.of("destination", topic, "kind", "TOPIC"));
    }

    final void allowClasses(String classes) {
        admin.api().put("/bridge-brokers/old", Map.of("url", url, "allowedClasses", classes));
    }

    final void delete(String bridge) {
        admin.api().delete("/bridges/" + bridge);
    }

    /** Waits until a field of one of a bridge's queues matches a regular expression. */
    final void awaitQueue(String bridge, String queue, String field, Object pattern) {
        BridgeAdmin.await(
                () -> admin.api().get("/bridges/" + bridge + "/queues"),
                all ->
                        all.valueStream()
                                .anyMatch(each ->
                                        each.path("queue").asText().equals(queue)
                                                && each.path(field)
                                                        .asText()
                                                        .matches(pattern.toString())));
    }

    static void publish(Application publisher, String topic, int from, int to) throws JMSException {
        for (int i = from; i < to; i++) {
            publisher.producer.send(
                    publisher.session.createTopic(topic),
                    publisher.session.createTextMessage(Integer.toString(i)));
        }
    }

    /** Checks that a queue has delivered everything, with a message that follows all others. */
    static void expectNoMore(Application sender, String queue, Application receiver)
            throws JMSException {
        sender.send(queue, END);
        assertEquals(END, receiver.text(queue), queue);
    }
}
