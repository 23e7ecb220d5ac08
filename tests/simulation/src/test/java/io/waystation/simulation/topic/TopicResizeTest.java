package io.waystation.simulation.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.LossConsent;
import io.waystation.client.Waystation;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.call.TopicName;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.client.AdminCalls;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests that no change of a topic makes its unread messages disappear. */
@Tag("full")
@Tag("simulation")
final class TopicResizeTest {
    @TempDir Path directory;

    @Test
    void removedQueuesStayInTheLagAndAlarmedAfterARestart() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                Waystation client = connect(cluster)) {
            fillEightQueues(cluster);
            client.puller("C").commit(queue(0), 1);
            client.admin()
                    .withConsent(LossConsent.of(true))
                    .changeTopic(new TopicConfig("T", 4, 4, 6, false));
            assertEquals(7, client.admin().groupCount("C").messages());

            cluster.nodes.getFirst().stop();
            cluster.start(0);
            cluster.await(
                    "the alarm",
                    () ->
                            cluster.admin()
                                    .get("/alarms")
                                    .toString()
                                    .contains("4 in topic T (consumer group C)"));
            assertEquals(8, client.admin().topicCount("T").messages());
            assertEquals(8, cluster.admin().get("/groups/C/lag").size());
            client.puller("later").commit(queue(0), 1);
            assertEquals(3, client.admin().groupCount("later").messages());

            // A consumer that had received a message before the change can still commit it.
            client.puller("C").commit(queue(7), 1);
            assertEquals(6, client.admin().groupCount("C").messages());
        }
    }

    @Test
    void drainedQueuesAreRemovedOnlyOnceEveryGroupHasReadThem() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                Waystation client = connect(cluster)) {
            NodeApi api = cluster.admin();
            fillEightQueues(cluster);
            assertEquals(
                    8,
                    api.get("/topics/T/hidden-messages", Map.of("readable", "false"))
                            .path("unread")
                            .asLong());
            assertEquals(
                    4,
                    api.get("/topics/T/hidden-messages", Map.of("readQueues", "4"))
                            .path("unread")
                            .asLong());
            api.post("/topics/T", Map.of("writeQueues", 4));
            client.puller("slow").commit(queue(0), 1);

            for (String group : List.of("fast", "slow")) {
                String refusal =
                        assertThrows(
                                        NodeApi.Refused.class,
                                        () -> api.post("/topics/T/remove-drained-queues", Map.of()))
                                .toString();
                assertTrue(refusal.contains("4 unread messages"), refusal);
                for (int id = 4; id < 8; id++) {
                    client.puller(group).commit(queue(id), 1);
                }
            }
            api.post("/topics/T/remove-drained-queues", Map.of());
            assertEquals(4, api.get("/topics/T").path("readQueues").asInt());
        }
    }

    @Test
    void aTopicStaysInABrokerGroupThatHasRemovedQueuesOrPopRetries() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 2, Map.of());
                Waystation client = connect(cluster)) {
            cluster.admin().post("/broker-groups/g2/create", Map.of());
            fillEightQueues(cluster);
            try (RawClient raw = new RawClient(cluster.master(), 20_000)) {
                assertEquals(ResponseCode.SUCCESS, raw.send("%RETRY%C+T", "retry").code());
            }
            client.puller("C").commit(queue(0), 1);
            cluster.admin()
                    .post(
                            "/topics/T",
                            Map.of("readQueues", 1, "writeQueues", 1, "acceptLoss", true));

            JsonNode moves = cluster.admin().post("/topics/T/spread", Map.of("groups", "g2"));
            assertEquals(List.of("8 messages for C"), moves.findValuesAsText("obstacle"));

            for (int id = 1; id < 8; id++) {
                client.puller("C").commit(queue(id), 1);
            }
            moves = cluster.admin().post("/topics/T/spread", Map.of("groups", "g2"));
            assertEquals(List.of("1 messages for C"), moves.findValuesAsText("obstacle"));
        }
    }

    @Test
    void aTopicStaysInABrokerGroupWhileItsMessagesWaitForAJmsLink() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 2, Map.of());
                Waystation client = connect(cluster)) {
            NodeApi api = cluster.admin();
            api.put("/jms/queues/narrow", Map.of("rocketmqTopic", "T", "messagesMax", 1));
            try (RawClient raw = new RawClient(cluster.master(), 20_000)) {
                for (int i = 0; i < 3; i++) {
                    assertEquals(ResponseCode.SUCCESS, raw.send("T", "m").code());
                }
            }
            client.puller("C").commit(queue(0), 3);
            cluster.await(
                    "the first import",
                    () ->
                            AdminCalls.call(
                                                    client.admin(),
                                                    client.admin().topicsOf("g1").master(),
                                                    TopicCalls.SUMMARY,
                                                    new TopicName("T"))
                                            .unimported()
                                    == 2);
            api.post("/broker-groups/g2/create", Map.of());

            JsonNode moves = api.post("/topics/T/spread", Map.of("groups", "g2"));
            assertEquals(
                    List.of("", "2 messages for a linked JMS destination"),
                    moves.findValuesAsText("obstacle"));
        }
    }

    @Test
    void aMoveIsNotUndoneWhileConsumersHoldOffsetsInTheDeletedQueues() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 2, Map.of())) {
            cluster.admin().post("/broker-groups/g2/create", Map.of());
            cluster.admin().post("/topics", Map.of("name", "T"));
            cluster.admin().post("/topics/T/spread", Map.of("groups", "g2"));

            NodeApi.Refused refused =
                    assertThrows(
                            NodeApi.Refused.class,
                            () -> cluster.admin().post("/topics/T/spread", Map.of("groups", "g1")));

            assertTrue(
                    refused.getMessage().contains("just been deleted from broker group g1"),
                    refused.getMessage());
            assertEquals(
                    List.of("false", "true"),
                    cluster.admin().get("/topics/T/broker-groups").findValuesAsText("hasTopic"));
        }
    }

    private static void fillEightQueues(EmbeddedCluster cluster) throws Exception {
        cluster.admin().post("/topics", Map.of("name", "T", "queues", 8));
        try (RawClient raw = new RawClient(cluster.master(), 20_000)) {
            for (int id = 0; id < 8; id++) {
                assertEquals(ResponseCode.SUCCESS, raw.sendToQueue("T", id, "m").code());
            }
        }
    }

    private static MessageQueue queue(int id) {
        return new MessageQueue("T", "g1", id);
    }

    private static Waystation connect(EmbeddedCluster cluster) {
        return Waystation.connect(ClientOptions.of(cluster.nameServer()));
    }
}
