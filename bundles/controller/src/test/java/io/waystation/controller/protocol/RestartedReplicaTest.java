package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.protocol.Message.Beats;
import io.waystation.controller.protocol.Message.ReplicaBeat;
import io.waystation.controller.protocol.Message.Unavailable;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.ReplicaIdentity;
import io.waystation.spi.mastership.ReplicaReport;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** What a voter makes of the reports of a restarted replica. */
final class RestartedReplicaTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final Map<String, String> UNVERIFIED = Map.of(ReplicaBeat.UNVERIFIED, "true");

    private final LoneVoter voter = new LoneVoter(GROUP, List.of(A));
    private long lastStart;

    @BeforeEach
    void elect() {
        voter.ticks();
        start("data", "first volume", UNVERIFIED);
        voter.ticks();
        assertEquals(A, group().master());
    }

    @Test
    void dataOnAnotherVolumeStaysInSync() {
        start("data", "second volume", UNVERIFIED);
        assertTrue(group().hasAll(A));

        start("data", "second volume", UNVERIFIED);
        assertTrue(group().hasAll(A));
    }

    @Test
    void otherDataIsNotInSync() {
        start("other data", "first volume", UNVERIFIED);

        assertFalse(group().hasAll(A));
    }

    @Test
    void aReplicaThatIsNeverVerifiedStaysTiedToItsVolume() {
        start("data", "second volume", Map.of());

        assertFalse(group().hasAll(A));
    }

    @Test
    void aReplicaIsUnavailableUntilItReportsOrDisconnects() {
        HeardReplicas heard = new HeardReplicas();
        heard.unavailable(A, GROUP);
        assertEquals(Set.of(A), heard.reports(group(), 0).unavailable());
        heard.disconnected(A);
        assertEquals(Set.of(), heard.reports(group(), 0).unavailable());

        heard.unavailable(A, GROUP);
        heard.hear(A, beat("data", "first volume", UNVERIFIED), 0);

        assertEquals(Set.of(), heard.reports(group(), 0).unavailable());
    }

    @Test
    void keepsTheBytesOfTheUnavailableMessage() {
        ByteBuffer encoded = MessageCodec.encode(new Unavailable(GROUP));
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);

        assertEquals("05110000000167", HexFormat.of().formatHex(bytes));
    }

    private void start(String replicaId, String volume, Map<String, String> options) {
        ReplicaBeat beat = beat(replicaId, volume, options);
        voter.hears(A, new Beats(1, 0, List.of(beat)));
    }

    private ReplicaBeat beat(String replicaId, String volume, Map<String, String> options) {
        ReplicaIdentity identity = new ReplicaIdentity(replicaId, volume, "boot", true, true);
        ReplicaReport report = new ReplicaReport(identity, LogEnd.EMPTY);
        return new ReplicaBeat(GROUP, ++lastStart, report, null, 0, LogEnd.EMPTY, options, 0);
    }

    private GroupRecord group() {
        return Objects.requireNonNull(voter.state().group(GROUP));
    }
}
