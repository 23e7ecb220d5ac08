package io.waystation.simulation.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Whole nodes, of which the third has the only replica of the broker group g2. */
@Tag("full")
@Tag("simulation")
final class SilentGroupTest {
    private static final String HELD = "Topic orders keeps its consumed messages";

    @TempDir Path directory;

    @Test
    void theReadersOfASilentGroupSurviveARestartAndANewTopicWaitsForIt() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            cluster.detectFailuresSlowly();
            cluster.admin()
                    .post(
                            "/broker-groups/g2/create",
                            Map.of("members", List.of(cluster.ids().get(2))));
            announceReaders(cluster);
            for (int node = 2; node >= 0; node--) {
                cluster.nodes.get(node).stop();
            }
            cluster.start(0);
            cluster.start(1);
            cluster.await("a master", () -> !cluster.master().isEmpty());

            try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
                client.admin().topicsOf("g1").put(new TopicConfig("orders", 1, 1, 6, false));
                cluster.await(
                        "the reader",
                        () ->
                                client.puller("offline")
                                        .committed(queue("orders", "g1"))
                                        .equals(OptionalLong.of(0)));
                cluster.await("the alarm", () -> alarms(cluster).contains(HELD));
                assertFalse(alarms(cluster).contains("Topic shared keeps"));
            }

            cluster.start(2);
            cluster.await("the answer", () -> !alarms(cluster).contains(HELD));
        }
    }

    /** The reader of the shared topic comes last, so its offset in g1 shows that both are known. */
    private static void announceReaders(EmbeddedCluster cluster) throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            cluster.admin().post("/topics", Map.of("name", "shared", "groups", "g1,g2"));
            cluster.admin().post("/topics", Map.of("name", "orders", "groups", "g2"));
            client.puller("offline").commit(queue("orders", "g2"), 0);
            client.puller("offline").commit(queue("shared", "g2"), 0);
            cluster.await(
                    "the announcement",
                    () -> client.puller("offline").committed(queue("shared", "g1")).isPresent());
            try (RawClient raw = new RawClient(cluster.master(), 20_000)) {
                assertEquals(ResponseCode.SUCCESS, raw.sendToQueue("shared", 0, "m").code());
            }
            client.puller("offline").commit(queue("shared", "g1"), 1);
            // A consumed message counts as unread until g2 has answered for the new topic.
            cluster.await(
                    "the first answer",
                    () ->
                            cluster.admin().get("/topics/shared/purge").required("unread").asLong()
                                    == 0);
        }
    }

    private static String alarms(EmbeddedCluster cluster) {
        return cluster.admin().get("/alarms").toString();
    }

    private static MessageQueue queue(String topic, String group) {
        return new MessageQueue(topic, group, 0);
    }
}
