package io.waystation.simulation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RemotingOptions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Recalls as RocketMQ's remoting client does, with one request to the handle's broker group. */
@Tag("full")
@Tag("cluster")
final class RecallAcrossGroupsTest {
    private static final Credentials KEYS = new Credentials("shop", "secret-of-the-shop");

    private final long dueMs = System.currentTimeMillis() + 3_600_000;

    @Test
    void aRecallSucceedsOnlyIfNoBrokerGroupCanHaveACopy(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
                Waystation client =
                        Waystation.connect(
                                ClientOptions.of(cluster.nameServer()).credentials(KEYS))) {
            cluster.detectFailuresSlowly();
            cluster.handOverTo(cluster.ids().getFirst());
            NodeApi api = cluster.admin();
            api.post(
                    "/broker-groups/lonely/create",
                    Map.of("members", List.of(cluster.ids().getLast())));
            cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);
            api.post("/topics", Map.of("name", "wide", "groups", "g1,lonely"));
            api.post("/topics", Map.of("name", "narrow", "groups", "g1"));
            cluster.await("the routes", () -> hosts(cluster) == 2);
            try (RawClient other = connect(client.admin().topicsOf("lonely").master())) {
                send(other, "wide", "first");
                send(other, "wide", "second");
            }
            requireKeys(cluster);

            try (RawClient raw = connect(cluster.master())) {
                assertEquals(ResponseCode.SUCCESS, recall(raw, "wide", send(raw, "wide", "first")));
                assertEquals(1, api.get("/topics/wide/scheduled").path("messages").asInt());

                String second = send(raw, "wide", "second");
                String narrow = send(raw, "narrow", "third");
                cluster.nodes.getLast().kill();
                cluster.await("no route", () -> hosts(cluster) == 1);
                assertEquals(ResponseCode.SYSTEM_ERROR, recall(raw, "wide", second));
                assertEquals(ResponseCode.SUCCESS, recall(raw, "narrow", narrow));

                cluster.start(2);
                cluster.await(
                        "the repeat", () -> recall(raw, "wide", second) == ResponseCode.SUCCESS);
                assertEquals(0, api.get("/topics/wide/scheduled").path("messages").asInt());
            }
        }
    }

    private static int hosts(EmbeddedCluster cluster) {
        return cluster.nodes
                .getFirst()
                .service(RouteRegistry.class)
                .orElseThrow()
                .queues("wide")
                .size();
    }

    private static void requireKeys(EmbeddedCluster cluster) throws Exception {
        cluster.admin()
                .post(
                        "/client-users",
                        Map.of(
                                "accessKey",
                                "shop",
                                "secretKey",
                                "secret-of-the-shop",
                                "administrator",
                                true));
        cluster.admin().post("/access-control", Map.of("on", true));
        for (EmbeddedNode node : cluster.nodes) {
            ClientAccess access = node.service(ClientAccess.class).orElseThrow();
            cluster.await("access control", () -> access.rules().isOn());
        }
    }

    private static RawClient connect(String master) throws Exception {
        return new RawClient(
                master, 60_000, new RemotingOptions().credentials(() -> Optional.of(KEYS)));
    }

    private String send(RawClient raw, String topic, String id) throws Exception {
        return raw.send(topic, "m", "UNIQ_KEY\1" + id + "\2TIMER_DELIVER_MS\1" + dueMs)
                .requiredText("recallHandle");
    }

    private static int recall(RawClient raw, String topic, String handle) throws Exception {
        return raw.codeOf(
                RemotingCommand.request(RequestCode.RECALL_MESSAGE)
                        .add("topic", topic)
                        .add("recallHandle", handle));
    }
}
