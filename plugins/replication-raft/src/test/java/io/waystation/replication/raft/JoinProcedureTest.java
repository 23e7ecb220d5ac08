package io.waystation.replication.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.replication.raft.JoinMessage.Kind;
import io.waystation.replication.raft.JoinProcedure.Action;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests how a replica with an empty disk enters its Raft group. */
class JoinProcedureTest {
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    @Test
    void foundsGroupOnlyWhenAllReplicasAreNew() {
        JoinProcedure procedure = new JoinProcedure(List.of(N2, N3));
        assertEquals(Action.WAIT, procedure.nextAction());
        procedure.onMessage(N2, Kind.QUERY);
        procedure.onMessage(N2, Kind.ANNOUNCE_MEMBER);
        assertEquals(Action.WAIT, procedure.nextAction());
        procedure.onMessage(N3, Kind.NOT_FORMED);
        assertEquals(Action.FOUND_GROUP, procedure.nextAction());
    }

    @Test
    void joinsAsNewMemberIfGroupIsFormed() {
        JoinProcedure procedure = new JoinProcedure(List.of(N2, N3));
        procedure.onMessage(N2, Kind.QUERY);
        procedure.onMessage(N3, Kind.FORMED);
        assertEquals(Action.JOIN, procedure.nextAction());
    }
}
