package io.waystation.replication.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.internal.mastership.NoController;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedClock;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.store.DiskBehaviour;
import io.waystation.simulation.store.SimulatedStores;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Tests that {@link ZoneGate} reports a log entry as committed only once enough zones store it. The
 * leader and one follower are in the east zone, so a Raft majority can commit without the west
 * zone.
 */
class ZoneGateTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId WEST = new NodeId("c");

    private final EventLoop loop = new EventLoop();
    private final List<String> events = new ArrayList<>();
    private final ReplicaContext context = context();
    private long westIndex = 1;

    @Test
    void acknowledgesOnlyWhatTheSecondZoneStores() {
        ZoneGate gate = leader("refuse");
        gate.committed(2);
        gate.committed(3);
        assertEquals(List.of(), eventsAfter(500));

        westIndex = 2;
        assertEquals(List.of("committed 2"), eventsAfter(2));
    }

    @Test
    void failsSendsInFlightBeforeItReleasesThem() {
        ZoneGate gate = leader("refuse");
        gate.committed(2);

        assertEquals(List.of("doubt", "committed 2"), eventsAfter(1100));
        assertThrows(WaystationException.class, gate::checkWritable);

        westIndex = 2;
        gate.checkWritable();
        gate.committed(3);
        assertEquals(List.of(), eventsAfter(500));
    }

    @Test
    void degradesAfterTheLagLimitUntilTheZoneIsBack() {
        ZoneGate gate = leader("degrade");
        gate.committed(2);
        assertEquals(List.of("committed 2"), eventsAfter(1100));
        gate.checkWritable();
        gate.committed(3);
        assertEquals(List.of("committed 3"), eventsAfter(0));

        westIndex = 3;
        gate.tick(3);
        gate.committed(4);
        assertEquals(List.of(), eventsAfter(500));
    }

    @Test
    void keepsThePolicyAfterARestartWithoutTheController() {
        leader("refuse").setLeading(false);
        ZoneGate restarted = open();
        restarted.committed(2);
        restarted.setLeading(true);

        assertThrows(WaystationException.class, restarted::checkWritable);
        assertArrayEquals(
                "belowMinZones=refuse\nminZones=2\nzone.a=east\nzone.b=east\nzone.c=west"
                        .getBytes(StandardCharsets.UTF_8),
                context.log().meta().get("zone-policy"));
    }

    private ZoneGate open() {
        return new ZoneGate(
                context, index -> index <= westIndex ? Set.of(A, B, WEST) : Set.of(A, B));
    }

    private ZoneGate leader(String belowMinZones) {
        ZoneGate gate = open();
        gate.configure(
                Map.of(
                        "minZones",
                        "2",
                        "belowMinZones",
                        belowMinZones,
                        "zone.a",
                        "east",
                        "zone.b",
                        "east",
                        "zone.c",
                        "west"));
        gate.committed(1);
        gate.setLeading(true);
        events.clear();
        return gate;
    }

    private List<String> eventsAfter(long ms) {
        loop.runUntil(loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms));
        List<String> drained = List.copyOf(events);
        events.clear();
        return drained;
    }

    private ReplicaContext context() {
        var environment =
                new SimulatedEnvironment(loop, new SimulatedClock(loop), new SplittableRandom(1));
        var stores = new SimulatedStores(DiskBehaviour.IMMEDIATE, (index, record) -> {});
        return new ReplicaContext(
                GROUP,
                A,
                List.of(A, B, WEST),
                environment,
                environment.executor("g", 100),
                stores.open(GROUP, Path.of("a")).log(),
                true,
                NoController.PORTS,
                new Recorder());
    }

    private final class Recorder implements ReplicaListener {
        @Override
        public void onCommitted(long index) {
            events.add("committed " + index);
        }

        @Override
        public void onDoubt(String reason) {
            events.add("doubt");
        }

        @Override
        public void onAcknowledged(long position) {
            events.add("acknowledged");
        }

        @Override
        public void onMaster(Term term) {}

        @Override
        public void onSlave(Term term, @Nullable NodeId master) {}

        @Override
        public boolean isMastershipKnown() {
            return true;
        }

        @Override
        public void onRebuild(NodeId from) {}

        @Override
        public void onInSync(Set<NodeId> inSync) {}

        @Override
        public void onFailure(WaystationException cause) {
            throw cause;
        }

        @Override
        public ReplicaAlarms alarms() {
            return ReplicaAlarms.NONE;
        }
    }
}
