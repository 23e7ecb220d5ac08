package io.waystation.simulation.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;

/** Tests that a new reader outlives the only broker group in which it has offsets. */
@Tag("full")
@Tag("cluster")
final class DeletedGroupReadersTest {
    private static final MessageQueue REMAINING = new MessageQueue("orders", "g1", 0);
    private static final MessageQueue DELETED = new MessageQueue("orders", "g2", 0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReaderKeepsItsBacklogElsewhere(boolean waitsForIt, @TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(
                                directory, Shape.LISTED, 1, Map.of("broker.minInSync", "1"));
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
                Producer producer = client.producer(ProducerOptions.group("shop"))) {
            cluster.detectFailuresSlowly();
            cluster.admin().post("/broker-groups/g2/create", Map.of("members", cluster.ids()));
            cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);
            cluster.admin().post("/topics", Map.of("name", "orders", "queues", 1));
            producer.send(Message.of("orders", "m"));
            producer.send(Message.of("orders", "m"));
            // The brokers adopt a new reader at once where a topic has only recent messages.
            cluster.nodes.getFirst().setClockOffset(Duration.ofMinutes(2));
            cluster.nodes.getFirst().stop();
            cluster.start(0);
            cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);
            cluster.await(
                    "both queues", () -> client.puller("billing").queues("orders").size() == 2);
            NodeApi api = cluster.admin();

            if (waitsForIt) {
                client.puller("billing").commit(DELETED, 0);
                assertThrows(NodeApi.Refused.class, () -> deleteSecondGroup(api));
                client.puller("billing").commit(DELETED, 1);
            } else {
                client.puller("billing").commit(DELETED, 1);
                deleteSecondGroup(api);
            }
            cluster.await("one group", () -> api.get("/broker-groups").size() == 1);

            assertEquals(OptionalLong.of(0), client.puller("billing").committed(REMAINING));
        }
    }

    private static void deleteSecondGroup(NodeApi api) {
        api.post("/broker-groups/g2/delete", Map.of());
    }
}
