package io.waystation.management.cluster.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.Replica.State;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests which replicas keep the other nodes from stopping. */
final class StopGuardTest {
    @Test
    void aSlaveThatIsCatchingUpIsAbsent() {
        List<BrokerGroup> groups = List.of(group(State.MASTER, true), group(State.SLAVE, false));
        assertTrue(StopGuard.hasAbsentReplica("n1", groups));
        assertFalse(StopGuard.hasAbsentReplica("n2", groups));
    }

    @Test
    void aReplicaInTheInSyncSetMustAlsoServe() {
        for (State state : State.values()) {
            assertEquals(
                    state != State.MASTER && state != State.SLAVE,
                    StopGuard.hasAbsentReplica("n1", List.of(group(state, true))),
                    state.name());
        }
    }

    private static BrokerGroup group(State state, boolean inSync) {
        Replica replica = new Replica("n1", "", "", state, inSync, inSync, false, false, 0, 0, 0);
        return new BrokerGroup(
                "g",
                "sync",
                "1",
                "",
                List.of("n1"),
                inSync ? List.of("n1") : List.of(),
                1,
                BrokerGroup.Knowledge.ALONE,
                List.of(replica));
    }
}
