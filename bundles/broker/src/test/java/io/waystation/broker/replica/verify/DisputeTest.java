package io.waystation.broker.replica.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.replica.verify.DigestMessage.Request;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Tests how a dispute decides which of two differing logs has diverged. */
class DisputeTest {
    private static final Term TERM = Term.of(0, 2, 1);
    private static final FrameDigest RECORD = new FrameDigest(9, TERM, 500, 1);
    private static final FrameDigest OTHER = new FrameDigest(9, TERM, 500, 2);
    private static final FrameDigest NO_OP = new FrameDigest(9, TERM, -1, 0);
    private static final long END = 1_000;

    private static Response slave(FrameDigest digest, long end) {
        return new Response(1, false, true, end, Set.of(), List.of(digest));
    }

    private static Response master(FrameDigest digest, long end) {
        return new Response(1, false, true, end, Set.of(new NodeId("n0")), List.of(digest));
    }

    private static boolean loses(FrameDigest own, Response... peers) {
        Dispute dispute = new Dispute(own);
        for (int i = 0; i < peers.length; i++) {
            dispute.count(new NodeId("n" + i), peers[i]);
        }
        return dispute.isLost(END);
    }

    @Test
    void theMajorityWinsAndTheMasterBreaksATie() {
        assertTrue(loses(RECORD, slave(OTHER, END), slave(OTHER, END)));
        assertFalse(loses(RECORD, master(OTHER, END), slave(RECORD, END)));
        assertTrue(loses(RECORD, master(OTHER, END)));
        assertFalse(loses(RECORD, slave(OTHER, END)));
    }

    @Test
    void aLogThatDroppedRecordsLosesEvenInTheMajority() {
        assertFalse(loses(RECORD, master(NO_OP, 100), slave(NO_OP, 100)));
        assertTrue(loses(NO_OP, master(NO_OP, END), slave(RECORD, 1L << 36)));
        assertFalse(loses(NO_OP, master(RECORD, 600)), "written by a master that missed the gap");
    }

    @Test
    void otherTermsAndDivergedPeersDoNotCount() {
        assertFalse(loses(RECORD, master(new FrameDigest(9, TERM.next(), 500, 2), END)));
        assertFalse(
                loses(
                        RECORD,
                        slave(OTHER, END),
                        new Response(1, true, true, END, Set.of(), List.of(OTHER))));
    }

    @Test
    void messagesRoundTripAndTruncatedOnesAreRejected() {
        for (DigestMessage message :
                List.of(master(RECORD, 1L << 40), new Request(-1, State.DISPUTED, 8, 9))) {
            byte[] bytes = message.encode().array();
            assertEquals(message, DigestMessage.decode(bytes));
            for (int length = 0; length < bytes.length; length++) {
                byte[] truncated = Arrays.copyOf(bytes, length);
                assertThrows(WaystationException.class, () -> DigestMessage.decode(truncated));
            }
        }
    }
}
