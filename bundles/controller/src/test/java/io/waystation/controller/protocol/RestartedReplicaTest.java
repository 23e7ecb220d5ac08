package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.protocol.Message.HeartbeatRequest;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.ReplicaUnavailable;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Tests how a voter handles the reports of a restarted replica. */
final class RestartedReplicaTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final Map<String, String> UNVERIFIED =
            Map.of(ReplicaHeartbeat.UNVERIFIED, "true");

    private final SingleVoter voter = new SingleVoter(GROUP, List.of(A));
    private long lastIncarnation;

    @BeforeEach
    void elect() {
        voter.tick();
        start("data", "first volume", UNVERIFIED);
        voter.tick();
        assertEquals(A, group().master());
    }

    @Test
    void dataOnAnotherVolumeStaysInSync() {
        start("data", "second volume", UNVERIFIED);
        assertTrue(group().hasAllCommitted(A));

        start("data", "second volume", UNVERIFIED);
        assertTrue(group().hasAllCommitted(A));
    }

    @Test
    void otherDataIsNotInSync() {
        start("other data", "first volume", UNVERIFIED);

        assertFalse(group().hasAllCommitted(A));
    }

    @Test
    void aReplicaThatIsNeverVerifiedStaysTiedToItsVolume() {
        start("data", "second volume", Map.of());

        assertFalse(group().hasAllCommitted(A));
    }

    @Test
    void aReplicaIsUnavailableUntilItReportsOrDisconnects() {
        ReplicaTracker tracker = new ReplicaTracker();
        tracker.markUnavailable(A, GROUP);
        assertEquals(Set.of(A), tracker.reports(group(), 0).unavailable());
        tracker.disconnected(A);
        assertEquals(Set.of(), tracker.reports(group(), 0).unavailable());

        tracker.markUnavailable(A, GROUP);
        tracker.onHeartbeat(A, heartbeat("data", "first volume", UNVERIFIED), 0);

        assertEquals(Set.of(), tracker.reports(group(), 0).unavailable());
    }

    @Test
    void keepsTheBytesOfTheUnavailableMessage() {
        ByteBuffer encoded = MessageCodec.encode(new ReplicaUnavailable(GROUP));
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);

        assertEquals("05110000000167", HexFormat.of().formatHex(bytes));
    }

    private void start(String replicaId, String volume, Map<String, String> options) {
        ReplicaHeartbeat heartbeat = heartbeat(replicaId, volume, options);
        voter.receive(A, new HeartbeatRequest(1, 0, List.of(heartbeat)));
    }

    private ReplicaHeartbeat heartbeat(
            String replicaId, String volume, Map<String, String> options) {
        ReplicaIdentity identity = new ReplicaIdentity(replicaId, volume, "boot", true, true);
        ReplicaReport report = new ReplicaReport(identity, LogEnd.EMPTY);
        return new ReplicaHeartbeat(
                GROUP, ++lastIncarnation, report, null, 0, LogEnd.EMPTY, options, 0);
    }

    private GroupRecord group() {
        return Objects.requireNonNull(voter.state().group(GROUP));
    }
}
