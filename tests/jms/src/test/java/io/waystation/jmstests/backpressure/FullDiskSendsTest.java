package io.waystation.jmstests.backpressure;

import static io.waystation.jmstests.backpressure.BackPressureFixture.MB;
import static io.waystation.jmstests.backpressure.BackPressureFixture.WAIT;
import static io.waystation.jmstests.backpressure.BackPressureFixture.assertStays;
import static io.waystation.jmstests.backpressure.BackPressureFixture.await;
import static io.waystation.jmstests.backpressure.BackPressureFixture.numbers;
import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Prerequisites;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.SmallDisk;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tests that the sends whose refusal nobody would hear wait while the node's disk is full. */
@Tag("full")
@Tag("jms")
class FullDiskSendsTest {
    private static final int DISK_MIB = 800;

    @Test
    void unheardSendsAreStoredOnceTheDiskHasRoomAlthoughTheirClientsHaveClosed() throws Exception {
        Path mountPoint = ServerKind.WAYSTATION.newDirectory();
        // The JDK finds the file store of a path only if that exists outside the namespace too.
        Files.createDirectories(mountPoint.resolve(TestCluster.GROUP));
        Optional<SmallDisk> mounted = SmallDisk.over(mountPoint, DISK_MIB);
        Prerequisites.require(mounted.isPresent(), "needs mount namespaces");
        try (SmallDisk disk = mounted.orElseThrow();
                Nodes nodes = startOn(disk)) {
            Style.unheard().forEach(style -> nodes.limit(style.name(), 0, 0));
            disk.fill("ballast", 10 * MB);
            await().until(() -> nodes.api.get("/alarms").toString().contains("DISK_FULL"));
            try (Sender heard = Sender.open(nodes, Style.OPENWIRE, "HEARD")) {
                assertThrows(Sender.Refused.class, () -> heard.sendText("refused"));
            }

            List<CompletableFuture<Void>> senders = new ArrayList<>();
            for (Style style : Style.unheard()) {
                senders.add(Background.start(() -> sendAndLeave(nodes, style)));
            }
            await().until(() -> nodes.memoryBytes("waiting") > (long) senders.size() * MB);
            assertStays(() ->
                    Style.unheard().forEach(style -> assertEquals(0, nodes.depth(style.name()))));
            disk.remove("ballast");

            for (Style style : Style.unheard()) {
                try (Receiver receiver = new Receiver(nodes, "stomp", style.name(), () -> {})) {
                    receiver.expect(numbers(30));
                    receiver.expect(List.of("large"));
                }
            }
            Background.finish(senders, WAIT);
            assertEquals(0, nodes.droppedSends());
        }
    }

    /** Starts a node, and moves its store to the disk. */
    private static Nodes startOn(SmallDisk disk) throws Exception {
        TestCluster node = TestCluster.standalone(PROCESS, Map.of());
        QueuePlugins plugins = new QueuePlugins(node);
        node.cluster().stop("n1");
        Path groups = node.home("n1").resolve("data/groups");
        String store = groups.resolve(TestCluster.GROUP).toString();
        CommandLine.runProgram(List.of("mv", store, disk.file("").toString()));
        Files.delete(groups);
        Files.createSymbolicLink(groups, disk.file(""));
        node.start();
        plugins.awaitOpen("n1");
        return new Nodes(plugins);
    }

    private static void sendAndLeave(Nodes nodes, Style style) throws Exception {
        try (Sender sender = Sender.open(nodes, style, style.name())) {
            sender.send(numbers(30), 100);
            sender.send("large", 3 * MB / 2);
            sender.leave();
        }
    }
}
