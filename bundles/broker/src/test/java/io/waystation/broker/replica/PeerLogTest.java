package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Fixes the layout of the queries with which a rebuild reads a snapshot, from feature level 4. */
class PeerLogTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String ONE = "0000000000000001";
    private static final String TWO = "0000000000000002";
    private static final String THREE = "0000000000000003";

    @Test
    void queriesAndResultsKeepTheirLayout() {
        String batch = ONE + TWO + THREE + "02" + "00000001" + "07" + ONE + TWO + THREE;
        var frames =
                new SnapshotLog.Batch(
                        List.of(new LogFrame(2, new Term(3), FrameKind.NO_OP, bytes("07"))),
                        List.of(new SnapshotLog.OffsetGap(1, 2, 3)));

        assertEquals(new SnapshotLog.Extent(1, 2, 3), log("00", ONE + TWO + THREE).extent());
        assertEquals(2, log("01" + ONE, TWO).indexAfter(1));
        assertEquals(
                new SnapshotLog.Summary(2, 3, "a"),
                log("02" + ONE + TWO, TWO + THREE + "61").summarize(1, 2));
        assertEquals(frames, log("03" + ONE + TWO + THREE, batch).read(1, 2, 3));
        assertEquals(Optional.of(bytes("08")), log("0407", "08").state(new byte[] {7}));
        assertEquals(
                List.of(new SnapshotLog.Range(1, 2, 3)), log("05", ONE + TWO + THREE).reclaimed());
        assertEquals(frames, log("06" + ONE + TWO + THREE, batch).readReclaimed(1, 2, 3));
    }

    @Test
    void messagesKeepTheirLayout() {
        assertEquals(
                bytes("0106" + ONE + TWO + "07"),
                new CopyMessage.LogRequest(1, 2, bytes("07")).encode().limit(19));
        assertEquals(
                bytes("0107" + ONE + TWO + "07"),
                new CopyMessage.LogResponse(1, 2, bytes("07")).encode().limit(19));
    }

    /** Returns a log that expects one query, after checking that the server has the same layout. */
    private static PeerLog log(String query, String result) {
        PeerLog log =
                new PeerLog(sent -> {
                    assertEquals(bytes(query), sent);
                    return bytes(result);
                });
        assertEquals(bytes(result), PeerLog.serve(log, bytes(query)));
        return log;
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HEX.parseHex(hex));
    }
}
