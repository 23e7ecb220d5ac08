package io.waystation.bridge.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.run.BridgeStatus.State;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.concurrent.TimeUnit;

final class BridgeMonitorTest {
    private static final Bridge BRIDGE =
            new Bridge(
                    "orders",
                    "old",
                    Bridge.Direction.INBOUND,
                    DestinationKind.QUEUE,
                    "A",
                    "A",
                    false,
                    0,
                    false);

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN", "STARTING"})
    void anyNodeRaisesTheAlarmIfTheMasterDoesNotRunABridge(State state) {
        assertEquals(
                List.of("BRIDGE_DOWN"),
                alarmsOf(BridgeStatus.unmeasured(BRIDGE, state, Text.EMPTY)));
    }

    @Test
    void onlyTheNodeThatRunsABridgeReportsItsFailure() {
        assertEquals(
                List.of("BRIDGE_DOWN"),
                alarmsOf(
                        new BridgeStatus(
                                BRIDGE, State.FAILED, "n1", -1, -1, 1, 0, 0, 0, Text.EMPTY)));
        assertEquals(
                List.of(),
                alarmsOf(
                        new BridgeStatus(
                                BRIDGE, State.FAILED, "n2", -1, -1, 1, 0, 0, 0, Text.EMPTY)));
        assertEquals(
                List.of(), alarmsOf(BridgeStatus.unmeasured(BRIDGE, State.STANDBY, Text.EMPTY)));
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "STANDBY"})
    void aBridgeThatWaitsForAnAdministratorRaisesOnlyAWarning(State state) {
        assertEquals(
                List.of("BRIDGE_NOT_READY"),
                alarmsOf(BridgeStatus.unmeasured(BRIDGE, state, Text.plain("A file is missing"))));
    }

    private static List<String> alarmsOf(BridgeStatus status) {
        try (BridgeMonitor monitor = new BridgeMonitor("n1", () -> List.of(status))) {
            monitor.poll(0);
            assertEquals(List.of(), monitor.alarms());
            monitor.poll(TimeUnit.SECONDS.toNanos(15));
            return monitor.alarms().stream().map(ReplicaAlarm::kind).toList();
        }
    }
}
