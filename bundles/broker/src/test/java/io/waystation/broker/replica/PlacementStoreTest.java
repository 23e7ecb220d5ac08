package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tests how a node persists the placement of replicas. */
class PlacementStoreTest {
    private static final GroupName GROUP = new GroupName("g1");

    private final Path directory;

    PlacementStoreTest(@TempDir Path directory) {
        this.directory = directory.resolve("groups");
    }

    @Test
    void returnsLastSavedMembers() {
        assertEquals(Optional.empty(), new PlacementStore(directory).members(GROUP));
        List<NodeId> members = List.of(new NodeId("n.2"), new NodeId("n1"));
        new PlacementStore(directory).save(GROUP, List.of(new NodeId("n1")));
        new PlacementStore(directory).save(GROUP, members);
        assertEquals(Optional.of(members), new PlacementStore(directory).members(GROUP));
    }
}
