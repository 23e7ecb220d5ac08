package io.waystation.management.recovery.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupSettings;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Tests that version 1 of the cluster's state in a backup stays readable. */
final class ClusterStateTest {
    private static final String VERSION_1 =
            """
            {"version":1,"clusterId":"c1","nodes":[{"name":"n1","zone":"east","roles":["broker"],\
            "host":"h1","groupDefaults":{"minInSync":"2"},"files":{"nameserver-kv":"AA=="}}],\
            "groups":[{"name":"g1","members":["n1"],"portOffset":10}],"deletedGroups":["g0"],\
            "jmsHome":"g1","voters":["n1"],"tls":"format=1","site":{"dr.site":"a"}}\
            """;

    @Test
    void readsAndWritesVersion1() throws IOException {
        byte[] stored = settings(VERSION_1).encode("");
        ClusterState state = ClusterState.in(BackupSettings.decode("backup", stored, ""));
        assertEquals(List.of(new ClusterState.Group("g1", List.of("n1"), 10)), state.groups());
        assertEquals(VERSION_1, state.encode());
    }

    @Test
    void refusesANewerVersionAndAcceptsAnEarlierRelease() {
        assertEquals(
                ClusterState.NONE, ClusterState.in(new BackupSettings(Map.of(), Map.of(), "")));
        String message =
                assertThrows(
                                WaystationException.class,
                                () -> ClusterState.in(settings("{\"version\":2}")))
                        .getMessage();
        assertTrue(message.contains("newer release"), message);
    }

    private static BackupSettings settings(String cluster) {
        return new BackupSettings(Map.of(), Map.of(), "", cluster);
    }
}
