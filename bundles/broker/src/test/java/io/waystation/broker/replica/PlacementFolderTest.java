package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where replicas are, as a node remembers it. */
class PlacementFolderTest {
    private static final GroupName GROUP = new GroupName("g1");

    private final Path folder;

    PlacementFolderTest(@TempDir Path folder) {
        this.folder = folder.resolve("groups");
    }

    @Test
    void knowsTheMembersThatWereKeptLast() {
        assertEquals(Optional.empty(), new PlacementFolder(folder).members(GROUP));
        List<NodeId> members = List.of(new NodeId("n.2"), new NodeId("n1"));
        new PlacementFolder(folder).keep(GROUP, List.of(new NodeId("n1")));
        new PlacementFolder(folder).keep(GROUP, members);
        assertEquals(Optional.of(members), new PlacementFolder(folder).members(GROUP));
    }
}
