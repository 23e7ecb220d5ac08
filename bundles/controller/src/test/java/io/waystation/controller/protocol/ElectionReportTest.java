package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.Election;
import io.waystation.controller.RecordElection;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.ElectionRecorded;
import io.waystation.controller.protocol.SingleVoter.Sent;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests how the controller leader handles the nodes' election reports. */
final class ElectionReportTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final SingleVoter voter = new SingleVoter(GROUP, List.of(A, B));

    @Test
    void acknowledgesReportOnceItIsCommitted() {
        voter.tick();
        RecordElection note = new RecordElection(GROUP, Election.truncated(Term.of(0, 0, 1), B, 7));
        CommandRequest request = new CommandRequest(note, false);
        assertEquals(List.of(), voter.receive(B, request), "the proposal may still be lost");
        assertEquals(List.of(note.election()), voter.state().elections().of(GROUP));
        assertEquals(List.of(new Sent(B, new ElectionRecorded(note))), voter.receive(B, request));
    }
}
