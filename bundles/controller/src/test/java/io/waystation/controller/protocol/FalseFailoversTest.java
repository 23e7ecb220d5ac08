package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.RecordElection;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.env.NodeClock;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests which elections raise the alarm about repeated elections, and which cause it names. */
class FalseFailoversTest implements NodeClock {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId SELF = new NodeId("a");
    private static final NodeId OTHER = new NodeId("b");

    private final FalseFailovers failovers = new FalseFailovers(SELF, this);
    private ControllerState state =
            ControllerState.EMPTY
                    .apply(new GroupCommand.Configure(GROUP, List.of(SELF, OTHER)))
                    .state();
    private Term term = Term.NONE;
    private long nowMs = 1_700_000_000_000L;

    @Test
    void namesThePauseAndEndsAfterAnHour() {
        loseMastership(Cause.LOST);
        assertEquals(List.of(), failovers.alarms());
        failovers.onHeartbeat(monotonicNs());
        nowMs += 1_500;
        failovers.onHeartbeat(monotonicNs());
        loseMastership(Cause.LOST);
        assertAlarm("paused for up to 1500 ms");
        assertAlarm("cluster.failureDetectionMs (now 500)");

        nowMs += 3_600_000;
        assertEquals(List.of(), failovers.alarms());
    }

    @Test
    void namesTheNetworkIfThereWasNoPause() {
        loseMastership(Cause.REPLICAS);
        loseMastership(Cause.REPLICAS);
        assertAlarm("check the network");
    }

    @Test
    void ignoresHandOversAndRestarts() {
        loseMastership(Cause.LOST);
        failovers.onClosed(GROUP);
        loseMastership(Cause.OPERATOR);
        loseMastership(Cause.LOST);
        assertEquals(List.of(), failovers.alarms());
    }

    @Test
    void ignoresAChangeToAStrategyThatElectsItsOwnMaster() {
        for (int generation = 1; generation <= 2; generation++) {
            elect(SELF, Cause.STRATEGY);
            failovers.onServing(GROUP, term);
            term = Term.of(0, generation, 0);
            elect(OTHER, Cause.REPLICAS);
        }
        assertEquals(List.of(), failovers.alarms());
    }

    private void assertAlarm(String text) {
        String message = failovers.alarms().getFirst().message();
        assertTrue(message.contains(text), message);
    }

    private void loseMastership(Cause cause) {
        elect(SELF, Cause.BALANCED);
        failovers.onServing(GROUP, term);
        elect(OTHER, cause);
    }

    private void elect(NodeId master, Cause cause) {
        term = term.next();
        Election election =
                Election.served(term, master, cause, new Election.Times(0, 0, 0, nowMs));
        state = state.apply(new RecordElection(GROUP, election)).state();
        failovers.onState(state);
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicNs() {
        return nowMs * 1_000_000;
    }
}
