package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.protocol.VoterOptions;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests how the settings of a later node are told from those of a founder. */
final class ControllerOptionsTest {
    @Test
    void aLaterNodeIsNoVoterAndCreatesNoGroup() {
        VoterOptions options = voters("n4", "orders@n1+n2+n3", "n4", "n1");
        assertEquals(List.of(new NodeId("n1")), options.voters());
        assertEquals(Map.of(), options.groups());
    }

    @Test
    void aFounderWithoutAReplicaCreatesTheGroups() {
        VoterOptions options = voters("n1", "orders@n2", "n1", "n2");
        assertEquals(List.of(new NodeId("n1")), options.voters());
        assertEquals(1, options.groups().size());
    }

    @Test
    void aFounderRefusesAGroupWithAnUnknownNode() {
        assertThrows(WaystationException.class, () -> voters("n1", "orders@n1+n9", "n1", "n2"));
        assertThrows(
                WaystationException.class, () -> voters("n3", "orders@n1+n9", "n1", "n2", "n3"));
    }

    private static VoterOptions voters(String self, String group, String... nodes) {
        return ControllerOptions.of(
                        new NodeId(self),
                        Stream.of(nodes).map(node -> node + "@host:10913").toArray(String[]::new),
                        new String[0],
                        new String[] {group},
                        Path.of("unused"))
                .voters();
    }
}
