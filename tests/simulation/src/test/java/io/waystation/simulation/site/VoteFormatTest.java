package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.SharedLinkKey;
import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.VoteStore;
import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.net.LinkServer;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.drlink.protocol.GroupReport;
import io.waystation.drlink.protocol.ModeReport;
import io.waystation.drlink.protocol.NodeReport;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Pins the optional fields of ballots and of the nodes' reports. */
class VoteFormatTest {
    private static final SiteEpoch EPOCH = new SiteEpoch(7, 1, "a", 0, 0, -1);

    @TempDir private Path directory;

    @Test
    void ballotsGrowOnlyWhenTheyUseANewField() throws Exception {
        List<List<Object>> received = new CopyOnWriteArrayList<>();
        withNode(
                (in, out) -> {
                    List<Object> fields = new ArrayList<>(List.of(in.text(), in.text()));
                    while (in.hasMore()) {
                        fields.add(in.number());
                    }
                    received.add(fields);
                    out.text("ACCEPTED");
                },
                node -> {
                    node.vote(new Ballot(Ballot.Motion.GRANT, 7, 1, 99));
                    node.vote(Ballot.grant(EPOCH, 99, 5, 20, 30));
                    node.vote(Ballot.revokeWithoutLoss(EPOCH, 30));
                });
        assertEquals(
                List.of(
                        List.of("VOTE", "GRANT", 7L, 1L, 99L),
                        List.of("VOTE", "GRANT", 7L, 1L, 99L, 5L, 20L, 30L),
                        List.of("VOTE", "REVOKE", 7L, 1L, -1L, 10_000_000_000L, -1L, 30L)),
                received);
    }

    @Test
    void aWitnessWithoutTheSynchronousModeIsRefused() throws Exception {
        withNode(
                (in, out) -> out.text("witness").text("w1").text("zone").flag(false).number(0),
                node -> {
                    String refusal =
                            assertThrows(WaystationException.class, node::report).getMessage();
                    assertTrue(refusal.contains(FeatureLevel.WAYS_FORWARD), refusal);
                });
    }

    @Test
    void aReportCarriesTheModeAndTheVotes() throws Exception {
        withNode(
                (in, out) -> {
                    putReleasedReport(out);
                    out.number(1)
                            .section(group ->
                                    putNumbers(group, 35, 2, 3, 35, 20, 8, 0, 0, 0, 1)
                                            .text("SYNC")
                                            .number(30)
                                            .text("why")
                                            .number(3_000)
                                            .text("")
                                            .text("3:WHY0:")
                                            .text("later"));
                    out.number(1)
                            .section(
                                    vote -> putNumbers(vote, 7, 1, 0, 99, 5, 30, 10).text("later"));
                },
                node -> {
                    NodeReport report = node.report();
                    GroupReport group = report.groups().getFirst();
                    assertEquals(35, group.status().exposed().position());
                    assertEquals(20, group.status().synchronousFrom());
                    assertEquals(8, group.status().heldMs());
                    assertEquals(
                            new ModeReport(true, ModeReport.Phase.SYNC, 30, Text.plain("why")),
                            group.mode());
                    assertEquals("WHY", group.mode().reason().code());
                    assertEquals(
                            Map.of(7L, new VoteStore.Promise(1, false, 99, 5, 30, 10)),
                            report.votes());
                });
    }

    /** Writes the report of a primary's master with one group. */
    private static void putReleasedReport(PacketWriter out) {
        out.text("a").text("a1").text("zone").flag(true).number(1);
        out.text("g1").number(0).flag(true).text("PRIMARY").number(7).number(1).text("a");
        putNumbers(out, 0, 0, -1, 40, 2, 3, 40).flag(true).text("").text("host:1").number(3);
        putNumbers(out.text("NONE"), 0, 0, 0).text("");
    }

    private static PacketWriter putNumbers(PacketWriter out, long... numbers) {
        for (long number : numbers) {
            out.number(number);
        }
        return out;
    }

    private void withNode(
            BiConsumer<PacketReader, PacketWriter> handler, Consumer<RemoteNode> calls)
            throws Exception {
        SharedLinkKey key = SharedLinkKey.create(directory);
        LinkKeys keys = LinkKeys.load(key.keyStore(), key.passwordFile());
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.allocate(1));
        try (LinkServer server = new LinkServer(address, keys, handler);
                LinkClient client = new LinkClient(address, keys)) {
            calls.accept(new RemoteNode(client));
        }
    }
}
