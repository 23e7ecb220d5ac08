package io.waystation.simulation.trace;

import static io.waystation.simulation.trace.TracedCluster.events;
import static io.waystation.simulation.trace.TracedCluster.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Traces messages in several broker groups, while nodes are lost, and when clients fail or close.
 */
@Tag("full")
@Tag("cluster")
final class ClusterTraceTest {
    private static final String SENT = "SEND shop 0 SUCCEEDED";
    private static final String STORED = "STORE 0 SUCCEEDED";

    @TempDir private Path directory;

    @Test
    void aTraceSurvivesAFailoverAndNamesAGroupWithoutAMaster() throws Exception {
        try (TracedCluster site = new TracedCluster(directory, EmbeddedCluster.Shape.LISTED, 3)) {
            List<EmbeddedNode> nodes = new ArrayList<>(site.cluster.nodes);
            NodeApi api = nodes.getFirst().api();
            site.cluster.await(
                    "all replicas in sync",
                    () ->
                            api.get("/broker-groups/g1")
                                    .path("replicas")
                                    .findValuesAsText("inSync")
                                    .equals(List.of("true", "true", "true")));
            String topic = site.topic("orders");
            String id =
                    site.traced
                            .producer(ProducerOptions.group("shop").timeoutMs(60_000))
                            .send(Message.of(topic, "x"))
                            .id();
            site.awaitEvents(topic, id, SENT, STORED);

            killMaster(site, nodes);
            Map<String, String> query = Map.of("id", id);
            site.await(
                    () ->
                            events(
                                    nodes.getFirst()
                                            .api()
                                            .get("/traces/orders", query)
                                            .at("/messages/0")),
                    SENT,
                    STORED);

            killMaster(site, nodes);
            NodeApi survivor = nodes.getFirst().api();
            site.await(
                    () ->
                            rows(
                                    survivor.get("/traces/orders", query).path("gaps"),
                                    "kind",
                                    "subject"),
                    "UNREACHABLE g1");
            assertThrows(
                    NodeApi.Refused.class,
                    () -> survivor.get("/messages/orders/" + id + "/deliveries"));
        }
    }

    /** Waits until one of the running nodes is the master, then kills and removes it. */
    private static void killMaster(TracedCluster site, List<EmbeddedNode> running)
            throws Exception {
        site.cluster.await(
                "a master",
                () -> {
                    String master =
                            running.getFirst()
                                    .api()
                                    .get("/broker-groups/g1")
                                    .path("master")
                                    .asText();
                    for (EmbeddedNode node : running) {
                        if (node.id().value().equals(master)) {
                            node.kill();
                            return running.remove(node);
                        }
                    }
                    return false;
                });
    }

    @Test
    void collectsRecordsFromEveryBrokerGroup() throws Exception {
        try (TracedCluster site =
                new TracedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1)) {
            String topic = site.topic("only-in-g1");
            site.cluster.addStandalone(Map.of("broker.group", "g2"));
            site.cluster.await(
                    "both masters", () -> site.plain.admin().cluster().masters().size() == 2);
            Producer producer = site.traced.producer(ProducerOptions.group("shop"));
            site.cluster.await(
                    "records in both groups",
                    () -> {
                        site.awaitEvents(
                                topic, producer.send(Message.of(topic, "x")).id(), SENT, STORED);
                        return site.plain.admin().topicsOf("g1").messages(Names.TRACE_TOPIC) > 0
                                && site.plain.admin().topicsOf("g2").messages(Names.TRACE_TOPIC)
                                        > 0;
                    });
        }
    }

    @Test
    void closingTheClientSendsItsLastRecords() throws Exception {
        try (TracedCluster site =
                new TracedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1)) {
            String topic = site.topic("orders");
            List<CompletableFuture<SendReceipt>> sends;
            try (Waystation client =
                    Waystation.connect(ClientOptions.of(site.cluster.nameServer()).trace(true))) {
                Producer producer = client.producer(ProducerOptions.group("shop"));
                sends =
                        IntStream.range(0, 200)
                                .mapToObj(i ->
                                        producer.sendAsync(Message.of(topic, "x").withKey("k" + i)))
                                .toList();
            }
            for (CompletableFuture<SendReceipt> send : sends) {
                assertEquals(List.of(SENT, STORED), events(site.trace(topic, send.join().id())));
            }
        }
    }

    @Test
    void reportsAFailedSend() throws Exception {
        try (TracedCluster site =
                new TracedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1)) {
            int readOnly = 4;
            site.plain.admin().putTopic(new TopicConfig("closed", 1, 1, readOnly, false));
            site.cluster.await("the route", () -> site.plain.admin().topics().contains("closed"));
            Producer producer = site.traced.producer(ProducerOptions.group("shop").timeoutMs(500));
            assertThrows(
                    WaystationException.class,
                    () -> producer.send(Message.of("closed", "x").withKey("refused")));
            site.await(
                    () -> events(site.search("closed", "key", "refused").at("/messages/0")),
                    "SEND shop 0 FAILED");
        }
    }
}
