package io.waystation.simulation.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.cluster.MountedDisk;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Fills the real disks of a group's slaves. */
@Tag("full")
@Tag("simulation")
final class SlaveDiskTest {
    private static final int DISK_MIB = 96;
    private static final String LARGE = "x".repeat(256 << 10);

    /** Three percent of the disk per second. The reserve must hold a few seconds of writes. */
    private static final Duration SEND_INTERVAL = Duration.ofMillis(80);

    private final List<MountedDisk> disks = new ArrayList<>();
    @TempDir private Path directory;

    @AfterEach
    void unmount() throws IOException {
        for (MountedDisk disk : disks) {
            disk.close();
        }
    }

    @Test
    void oneFullSlaveLeavesTheInSyncSetAndDeletesNothing() throws Exception {
        try (EmbeddedCluster cluster = start();
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
                RawClient producer = new RawClient(cluster.master(), 60_000)) {
            for (int i = 0; i < 40; i++) {
                assertEquals(ResponseCode.SUCCESS, producer.send("payments", LARGE).code());
            }
            client.puller("billing").commit(new MessageQueue("payments", "g1", 0), 40);

            disks.getLast().fillTo(99);
            cluster.await(
                    "the slave to leave",
                    () -> {
                        assertEquals(ResponseCode.SUCCESS, producer.send("logs", LARGE).code());
                        LockSupport.parkNanos(SEND_INTERVAL.toNanos() * 5);
                        return inSync(cluster) == 2;
                    });
            producer.applyRetention();
            assertEquals(40, producer.read("payments", 0).size());

            disks.getLast().resize(2 * DISK_MIB);
            cluster.await("the slave to return", () -> inSync(cluster) == 3);
        }
    }

    @Test
    void slavesThatAreSmallerThanTheMasterRefuseOnlyTheLargeTopic() throws Exception {
        try (EmbeddedCluster cluster = start();
                RawClient producer = new RawClient(cluster.master(), 60_000)) {
            disks.getFirst().resize(4 * DISK_MIB);
            RemotingCommand response;
            do {
                response = producer.send("logs", LARGE);
                LockSupport.parkNanos(SEND_INTERVAL.toNanos());
            } while (response.code() == ResponseCode.SUCCESS);
            assertTrue(response.remark().contains("topic logs holds"), response.remark());
            assertEquals(ResponseCode.SUCCESS, producer.send("orders", "small").code());

            JsonNode preview = cluster.admin().get("/topics/logs/purge");
            cluster.admin()
                    .post(
                            "/topics/logs/purge",
                            Map.of("permanent", true, "positions", preview.path("positions")));
            cluster.await(
                    "room on all replicas",
                    () ->
                            inSync(cluster) == 3
                                    && producer.send("logs", LARGE).code() == ResponseCode.SUCCESS);
        }
    }

    /** Starts three nodes, of which the first is the master. */
    private EmbeddedCluster start() throws Exception {
        EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        EmbeddedCluster.Shape.LISTED,
                        3,
                        DiskTurnoverTest.SETTINGS,
                        home -> disks.add(new MountedDisk(home, DISK_MIB)));
        cluster.detectFailuresSlowly();
        cluster.await("all replicas to be in sync", () -> inSync(cluster) == 3);
        cluster.handOverTo(cluster.ids().getFirst());
        cluster.send("first");
        return cluster;
    }

    private static long inSync(EmbeddedCluster cluster) {
        return cluster.admin()
                .get("/broker-groups/g1")
                .path("replicas")
                .valueStream()
                .filter(replica -> replica.path("inSync").asBoolean())
                .count();
    }
}
