package io.waystation.simulation.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.replication.GroupQuarantines;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests which deleted broker groups raise the quarantine's alarm. */
@Tag("full")
@Tag("cluster")
final class DeletedGroupAlarmTest {
    private static final String ALARMED =
            "Entries: lagging.removed-1, scheduled.removed-1, unasked.removed-1";

    @TempDir private Path directory;
    private EmbeddedCluster cluster;
    private Waystation client;

    @Test
    void onlyAGroupWhoseMessagesAreAllConsumedRaisesNoAlarm() throws Exception {
        try (EmbeddedCluster started = new EmbeddedCluster(directory, Shape.LISTED, 2, Map.of());
                Waystation connected = Waystation.connect(ClientOptions.of(started.nameServer()))) {
            cluster = started;
            client = connected;
            cluster.detectFailuresSlowly();

            MessageQueue consumed = createGroup("consumed");
            send(Message.of("consumed", "m"));
            client.puller("billing").commit(consumed, 1);
            client.puller("billing").commit(new MessageQueue("consumed", "g1", 0), 1);
            cluster.await(
                    "the readers of the other broker group",
                    () ->
                            cluster.admin().get("/topics/consumed/purge").path("unread").asInt()
                                    == 0);
            delete("consumed", false);

            MessageQueue lagging = createGroup("lagging");
            send(Message.of("lagging", "m"));
            client.puller("billing").commit(lagging, 1);
            client.puller("audit").commit(lagging, 0);
            delete("lagging", true);

            createGroup("scheduled");
            send(Message.of("scheduled", "m").withDelayLevel(18));
            delete("scheduled", true);

            createGroup("unasked");
            send(Message.of("unasked", "m"));
            delete("unasked", true);

            for (EmbeddedNode node : cluster.nodes) {
                cluster.await(
                        "an alarm that ends with " + ALARMED,
                        () -> node.api().get("/alarms").toString().contains(ALARMED));
                List<Boolean> areMarked =
                        node.service(GroupQuarantines.class).orElseThrow().list().stream()
                                .map(entry -> entry.detail().contains("were consumed"))
                                .toList();
                assertEquals(List.of(true, false, false, false), areMarked);
            }
        }
    }

    /** Creates a broker group, and a topic of the same name with one queue there and one in g1. */
    private MessageQueue createGroup(String name) throws Exception {
        cluster.admin()
                .post("/broker-groups/" + name + "/create", Map.of("members", cluster.ids()));
        cluster.await(
                "the replicas of " + name,
                () ->
                        cluster.admin().get("/broker-groups/" + name).path("inSync").size() == 2
                                && client.admin().cluster().masters().size() == 2);
        cluster.admin().post("/topics", Map.of("name", name, "queues", 1));
        cluster.await("both queues", () -> client.puller("billing").queues(name).size() == 2);
        return new MessageQueue(name, name, 0);
    }

    private void send(Message message) {
        try (Producer producer = client.producer(ProducerOptions.group("shop"))) {
            producer.send(message);
            producer.send(message);
        }
    }

    private void delete(String name, boolean force) throws Exception {
        cluster.admin().post("/broker-groups/" + name + "/delete", Map.of("force", force));
        cluster.await("one master", () -> client.admin().cluster().masters().size() == 1);
    }
}
