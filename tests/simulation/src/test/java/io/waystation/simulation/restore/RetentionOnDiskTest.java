package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.simulation.cluster.MountedDisk;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Tests retention by topic on a whole node with its real store. */
@Tag("full")
@Tag("simulation")
final class RetentionOnDiskTest {
    private static final int DISK_MIB = 512;

    /** Sets the load to at most 32 MiB/s, which would fill this disk in 16 s. */
    private static final long SEND_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1) / 128;

    @TempDir private Path directory;

    @Test
    void threeDisksOfConsumedMessagesPassOneUnreadMessage() throws Exception {
        Map<String, String> sizes =
                Map.of(
                        "store.segment.bytes",
                        "16MB",
                        "store.journal.fileBytes",
                        "4MB",
                        "store.journal.bytesMax",
                        "32MB");
        try (MountedDisk _ = new MountedDisk(directory.resolve("disk"), DISK_MIB);
                EmbeddedCluster cluster =
                        new EmbeddedCluster(directory.resolve("disk"), Shape.STANDALONE, 1, sizes);
                RawClient producer = new RawClient(cluster.master(), 60_000);
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            cluster.send("unread");
            Puller consumer = client.puller("fast");
            String body = "x".repeat(256 << 10);
            for (int sent = 1; sent <= 3 * 4 * DISK_MIB; sent++) {
                RemotingCommand response = producer.sendToQueue("B", 0, body);
                assertEquals(
                        ResponseCode.SUCCESS, response.code(), sent + ": " + response.remark());
                consumer.commit(new MessageQueue("B", "g1", 0), sent);
                LockSupport.parkNanos(SEND_INTERVAL_NS);
            }
            cluster.assertMessages("unread");
        }
    }

    @Test
    void aRestoreBringsBackThePoliciesButNotWhatWasPurgedBeforeTheBackup() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of())) {
            cluster.send("purged");
            JsonNode preview = cluster.admin().get("/topics/orders/purge");
            cluster.send("kept");
            cluster.admin()
                    .post(
                            "/topics/orders/purge",
                            Map.of("permanent", true, "positions", preview.path("positions")));
            setAge(cluster, "30d");
            Map<String, Object> backup = Restores.backUpNode(cluster, directory.resolve("backup"));
            setAge(cluster, "1h");

            Restores.start(cluster, backup);
            Restores.complete(cluster);
            cluster.assertMessages("kept");
            assertEquals(
                    List.of("30d", "14d"),
                    cluster.admin().get("/topic-policies").findValuesAsText("age"));
        }
    }

    private static void setAge(EmbeddedCluster cluster, String age) {
        cluster.admin()
                .post("/topic-policies", Map.of("pattern", "orders", "limits", Map.of("age", age)));
    }
}
