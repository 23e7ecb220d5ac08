package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.ChangeTopology;
import io.waystation.controller.ControllerState;
import io.waystation.controller.TopologyChange;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

final class StoredTopologyTest {
    /**
     * The file {@code data/topology} in format 1, from a node with three groups. Never change it.
     */
    private static final byte[] FORMAT_1 =
            Base64.getMimeDecoder()
                    .decode(
                            """
                            LEQc+QEAAAAAAAAAAQAAACRjZGEyZDA3Ni0xODYyLTVjZjAtNDU0NS0xY2ZiZDVmNWE0MjAAAAAB
                            AAAABm5vZGUtMQAAAAdkZWZhdWx0AAAAAgAAAApuYW1lc2VydmVyAAAABmJyb2tlcgAAAA4wLjEu
                            MC5TTkFQU0hPVAAAAAkxMjcuMC4wLjEAAAAPMTI3LjAuMC4xOjE5NDEzAAAADzEyNy4wLjAuMTox
                            OTQwMAAAAA8xMjcuMC4wLjE6MTk0MDEAAAAGAAAAC2Jyb2tlci5wb3J0AAAAAAAAS9MAAAAMY29u
                            c29sZS5wb3J0AAAAAAAAS8oAAAAHZHIucG9ydAAAAAAAACqUAAAADmhhemVsY2FzdC5wb3J0AAAA
                            AAAAS8kAAAAPbmFtZXNlcnZlci5wb3J0AAAAAAAAS8gAAAAOdHJhbnNwb3J0LnBvcnQAAAAAAABL
                            1QAAAAAAAAAAAAAAAwAAAAJnMQAAAAEAAAAGbm9kZS0xAAAABHN5bmMAAAAAAAAAAAAAAAhTRVRU
                            SU5HUwAAAAACZzIAAAABAAAABm5vZGUtMQAAAARzeW5jAAAAAAAAAAEAAAAIU0VUVElOR1MAAAAA
                            AmczAAAAAQAAAAZub2RlLTEAAAAEc3luYwAAAAAAAABmAAAACFNFVFRJTkdTAAAAAAABAAAAAmcx
                            """);

    private static final GroupName G3 = new GroupName("g3");

    @TempDir Path data;

    @Test
    void readsFormatOne() throws IOException {
        assertEquals(19513, read(FORMAT_1).port(new NodeId("node-1"), G3));
    }

    @Test
    void ignoresADamagedCopy() throws IOException {
        byte[] damaged = FORMAT_1.clone();
        damaged[10] ^= 1;
        assertEquals(Topology.EMPTY, read(damaged));
        assertEquals(Topology.EMPTY, read(new byte[0]));
    }

    @Test
    void theDatabaseKeepsTheTopologyAndDropsDeletedGroups() throws IOException {
        ControllerState state = ControllerState.EMPTY;
        try (ControllerDatabase database = ControllerDatabase.open(data)) {
            for (TopologyChange change :
                    List.of(
                            new TopologyChange.Restore(read(FORMAT_1)),
                            new TopologyChange.SetDraining(G3, true),
                            new TopologyChange.DeleteGroup(G3))) {
                ControllerState next =
                        state.apply(
                                        new ChangeTopology(
                                                state.topology().revision(), "test", 0, change))
                                .state();
                database.apply(next.topology().revision(), state, next);
                state = next;
            }
            assertEquals(2, state.groups().size());
            assertEquals(state, database.applied().state());
        }
    }

    @Test
    void reportsAdvertisedPorts() {
        Map<String, Object> settings =
                Map.of(
                        "node.id",
                        "n1",
                        "node.roles",
                        List.of("nameserver"),
                        "bind.address",
                        "0.0.0.0",
                        "advertised.address",
                        "mq.test",
                        "nameserver.list",
                        List.of("mq.test:30001"),
                        "nameserver.port",
                        9876,
                        "nameserver.advertisedPort",
                        30001L,
                        "hazelcast.port",
                        5701,
                        "hazelcast.advertisedPort",
                        30002L);
        assertEquals(
                new NodeInfo.Endpoints("mq.test", "", "mq.test:30001", "mq.test:30002"),
                new NodeDescription(settings).node("1").endpoints());
    }

    private Topology read(byte[] file) throws IOException {
        Files.write(data.resolve("topology"), file);
        return new LocalTopology(
                        new NodeDescription(
                                Map.of(
                                        "node.id",
                                        "node-1",
                                        "data.folder",
                                        data,
                                        "cluster.nodes",
                                        List.of("node-1@localhost:1"))),
                        "1")
                .current();
    }
}
