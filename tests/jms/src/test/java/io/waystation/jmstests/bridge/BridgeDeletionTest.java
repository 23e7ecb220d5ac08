package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.ClusterPlan;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import javax.jms.MessageConsumer;
import javax.jms.TextMessage;

/** Tests the deletion of a topic's bridges while they run. */
@Tag("full")
@Tag("migration")
final class BridgeDeletionTest extends BridgeFixture {
    @BeforeAll
    void startOneNode(@TempDir Path directory) throws Exception {
        start(WARM, 1, ClusterPlan.SINGLE, directory);
    }

    @AfterEach
    void deleteBridges() {
        deleteAllBridges();
    }

    @Test
    void theBridgesOfATopicCanBeDeletedWhileItsPublishersRunInWaystation() throws Exception {
        Vendor vendor = Vendor.ACTIVEMQ;
        String topic = vendor.id() + "-live";
        for (String direction : List.of("INBOUND", "OUTBOUND")) {
            admin.create(
                    direction,
                    vendor.id(),
                    direction,
                    Map.of("kind", "TOPIC", "destination", topic));
        }
        AtomicInteger sent = new AtomicInteger();
        AtomicBoolean isDone = new AtomicBoolean();
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect();
                ExecutorService threads = Executors.newSingleThreadExecutor()) {
            MessageConsumer subscriber =
                    theirs.session.createConsumer(theirs.session.createTopic(topic));
            Future<?> publisher =
                    threads.submit(() -> {
                        while (!isDone.get()) {
                            ours.producer.send(
                                    ours.session.createTopic(topic),
                                    ours.session.createTextMessage("m" + sent.get()));
                            sent.incrementAndGet();
                            Thread.sleep(50);
                        }
                        return null;
                    });
            try {
                assertEquals("m0", ((TextMessage) Application.receive(subscriber)).getText());
                admin.await("OUTBOUND", "depth", 0);
                int earlier = sent.get();
                admin.api().delete("/bridges/OUTBOUND");
                for (int i = 1; i < earlier; i++) {
                    assertEquals(
                            "m" + i, ((TextMessage) Application.receive(subscriber)).getText());
                }
                admin.await("INBOUND", "depth", 0);
                admin.api().delete("/bridges/INBOUND");
            } finally {
                isDone.set(true);
            }
            publisher.get();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunningBridgeIsNotDeletedWhileAMessageIsOnItsWay(boolean isLinked) throws Exception {
        Vendor vendor = Vendor.ACTIVEMQ;
        String topic = vendor.id() + "-waits-" + isLinked;
        admin.create("OUT", vendor.id(), "OUTBOUND", Map.of("kind", "TOPIC", "destination", topic));
        admin.await("OUT", "state", "RUNNING");
        try (Application ours = connect()) {
            if (isLinked) {
                admin.api()
                        .put(
                                "/jms/topics/" + topic,
                                Map.of("messagesMax", 1, "rocketmqTopic", topic));
                // Its backlog keeps the second message in the RocketMQ topic.
                ours.session
                        .createSharedDurableConsumer(ours.session.createTopic(topic), topic)
                        .close();
                for (String body : List.of("crosses", "waits")) {
                    admin.api().post("/messages/" + topic, Map.of("body", body));
                }
                admin.await("OUT", "moved", 1);
            } else {
                ours.producer.setDeliveryDelay(3_600_000);
                ours.producer.send(ours.session.createTopic(topic), ours.session.createMessage());
            }
        }
        assertRefused("messages in its subscription", () -> admin.api().delete("/bridges/OUT"));
    }
}
