package io.waystation.transport;

import static io.waystation.transport.Cluster.text;
import static io.waystation.transport.Homes.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Tests that nodes find each other at new addresses, and distinguish a moved node from a copy. */
final class MovedAndCopiedNodesTest {
    private static final String DUPLICATE = "DUPLICATE_NODE";

    private final Homes homes;

    MovedAndCopiedNodesTest(@TempDir Path root) {
        homes = new Homes(root);
    }

    @AfterEach
    void stopAll() {
        homes.close();
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void grownClusterReconnectsAfterAllNodesHaveMoved() {
        homes.grow();
        homes.stop("n1", "n2", "n3");
        homes.move("n1", "n2", "n3");

        homes.start("n1");
        NodeChannel channel = homes.start("n2", "n1").open("c", new RecordingListener());
        homes.start("n3", "n1").open("c", new RecordingListener());

        await(() -> channel.isConnected(new NodeId("n3")));
        await(() -> Homes.read(homes.record("n1")).contains("n3@" + homes.address("n3")));
        await(() -> homes.node("n3").address(new NodeId("n2")).equals(homes.address("n2")));
    }

    @ParameterizedTest
    @CsvSource({"n1,n2", "n2,n1"})
    void copyIsRefusedAndTheOriginalStaysConnected(String original, String peer) {
        RecordingListener listener = new RecordingListener();
        homes.start(peer).open("c", listener);
        NodeChannel channel = homes.start(original, peer).open("c", new RecordingListener());
        await(() -> channel.isConnected(new NodeId(peer)));

        String copy = original + "-copy";
        assertThrows(WaystationException.class, () -> homes.start(copy, peer));

        assertTrue(homes.stopReason(copy).contains(":" + homes.port(original)));
        String alarm = homes.alarm(peer, DUPLICATE);
        assertTrue(alarm.contains(":" + homes.port(original) + " stays connected"), alarm);
        assertTrue(alarm.contains(":" + homes.port(copy) + " was refused"), alarm);
        assertTrue(channel.send(new NodeId(peer), text("still here")));
        listener.await("+" + original, original + ": still here");
        assertEquals("", homes.stopReason(original));
        assertEquals(homes.address(original), homes.node(peer).address(new NodeId(original)));
    }

    @Test
    void aReplacedMachineIsRefusedByAnyNodeThatHasHeardOfItsSuccessor() {
        NodeId replaced = new NodeId("n1");
        homes.start("n3");
        homes.start("n1", "n3");
        await(() -> homes.node("n3").isConnected(replaced));
        assertThrows(WaystationException.class, () -> homes.start("n1-new", "n3"));
        assertEquals(0, homes.node("n3").generation(replaced), "the original still runs");

        homes.stop("n1");
        homes.start("n1-new", "n3");
        await(() -> homes.node("n3").generation(replaced) == 1);
        homes.stop("n1-new");
        homes.start("n2", "n3");
        await(() -> homes.node("n2").generation(replaced) == 1);
        homes.stop("n2", "n3");
        // n2 may not have joined yet. If it listed only itself, it would create its own cluster.
        homes.start("n2", "n3");

        assertEquals("n1 1\nn1 1\n", Homes.read(homes.data("n2").resolve(Generations.FILE)));
        assertThrows(WaystationException.class, () -> homes.start("n1", "n2"));
        homes.stop("n2");
        assertThrows(WaystationException.class, () -> homes.start("n1"));
        assertTrue(homes.stopReason("n1").contains("was replaced"));
    }

    /** The raw peer simulates a process whose machine lost power, so its connection stays open. */
    @Test
    @Tag("full")
    @Tag("accidents")
    void nodeThatRestartsElsewhereBeforeItsConnectionTimesOutIsAdmitted() throws IOException {
        RecordingListener listener = new RecordingListener();
        homes.start("n2").open("c", listener);
        try (RawPeer dead = new RawPeer(Homes.HOST, homes.port("n2"))) {
            dead.agree(new NodeId("n1"));
            homes.start("n1", "n2").open("c", new RecordingListener());
            listener.await("+n1");
        }
        assertEquals("", homes.stopReason("n1"));
        assertEquals(List.of(), homes.node("n2").alarms());
    }
}
