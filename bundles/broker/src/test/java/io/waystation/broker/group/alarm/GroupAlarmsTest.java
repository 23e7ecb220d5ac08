package io.waystation.broker.group.alarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeClock;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

final class GroupAlarmsTest {
    private final GroupFixture group = new GroupFixture().started();
    private final GroupAlarms alarms = group.engine.alarms();

    private static ReplicaAlarm alarm(String kind) {
        return new ReplicaAlarm(kind, "", 0, "text");
    }

    private List<String> kinds() {
        return alarms.list().stream().map(ReplicaAlarm::kind).toList();
    }

    @Test
    void alarmsEndWithTheirScope() {
        alarms.raise(alarm("EVENT"), 2_000);
        alarms.raise(alarm("STATE"));
        alarms.ofMaster().raise(alarm("MASTER"));
        group.listener().alarms().raise(alarm("STRATEGY"));
        assertEquals(List.of("EVENT", "STATE", "MASTER", "STRATEGY"), kinds());

        group.advanceMs(2_000);
        assertEquals(List.of("STATE", "MASTER", "STRATEGY"), kinds());
        group.listener().onSlave(Term.NONE, null);
        group.executor.run();
        assertEquals(List.of("STATE", "STRATEGY"), kinds());
        group.engine.replication().detach();
        group.executor.run();
        assertEquals(List.of("STATE"), kinds());
        alarms.clear("STATE", "");
        assertEquals(List.of(), kinds());
    }

    @Test
    void replacingExaminesTheActiveAlarmsOnlyForThoseThatItLists() {
        int[] examinations = {0};
        NodeClock counting =
                new NodeClock() {
                    @Override
                    public long wallMs() {
                        return 0;
                    }

                    @Override
                    public long monotonicNs() {
                        examinations[0]++;
                        return 0;
                    }
                };
        GroupAlarms.Scope scope = new GroupAlarms(new GroupName("g"), counting).ofMaster();
        scope.replace(
                "MANY",
                IntStream.range(0, 5_000)
                        .mapToObj(i -> new ReplicaAlarm("MANY", "s" + i, 0, "text"))
                        .toList());
        assertTrue(examinations[0] <= 3 * GroupAlarms.SUBJECTS_MAX, examinations[0] + " times");
    }

    @Test
    void oneKindDoesNotCrowdOutOthers() {
        for (int i = 0; i < 150; i++) {
            alarms.raise(new ReplicaAlarm("MANY", "s" + i, 0, "text"));
        }
        alarms.raise(alarm("OTHER"));
        assertEquals(101, kinds().size());
        assertEquals("OTHER", kinds().getLast());
    }
}
