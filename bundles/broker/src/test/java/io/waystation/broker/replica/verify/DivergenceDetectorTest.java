package io.waystation.broker.replica.verify;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/** Tests when verification has nothing new to ask a peer. */
final class DivergenceDetectorTest {
    private static final NodeId PEER = new NodeId("n1");

    private final MemoryGroupStore store = new MemoryGroupStore();
    private final DivergenceDetector detector = new DivergenceDetector(store);

    @Test
    void isQuietOnlyWhileTheLastFrameIsComparedAndUndisputed() {
        apply(1);
        assertFalse(detector.hasComparedAll(PEER));
        respondThrough(1);
        assertTrue(detector.hasComparedAll(PEER));
        assertFalse(detector.hasComparedAll(new NodeId("n2")));

        apply(2);
        respondThrough(1);
        assertFalse(detector.hasComparedAll(PEER), "the peer lags");
        respondThrough(2);
        assertTrue(detector.hasComparedAll(PEER));

        detector.dispute(1);
        assertFalse(detector.hasComparedAll(PEER));
    }

    private void apply(long index) {
        LogFrame frame =
                new LogFrame(index, Term.of(0, 0, 1), FrameKind.NO_OP, ByteBuffer.allocate(0));
        store.log().append(List.of(frame), () -> {});
        store.apply(index, null, new StateChanges());
    }

    private void respondThrough(long index) {
        detector.accept(
                PEER,
                new Response(
                        1, false, true, 0, Set.of(), FrameDigest.window(store.log(), 0, index)));
    }
}
