package io.waystation.management.lifecycle.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.lifecycle.resilience.ClusterLayout.Health;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Member;
import io.waystation.spi.replication.GroupOptions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tests the stage and the counts that the Add node page shows for a layout. */
final class GrowthProgressTest {
    /** Each letter is a node; an upper-case letter is an unreachable one. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a    | ''  | a   | a   | single | 1 | STANDALONE       | 0/1 1/3 0/3 1/3 0/1
                    a    | a   | a   | a   | sync   | 1 | NODES_MISSING    | 1/1 1/3 1/3 1/3 0/1
                    aB   | a   | a   | a   | sync   | 1 | NODE_UNREACHABLE | 1/1 1/3 1/3 1/3 0/1
                    abc  | a   | a   | a   | sync   | 1 | REPAIR_DUE       | 1/1 3/3 1/3 1/3 0/1
                    abc  | abc | abc | ab  | sync   | 1 | CATCHING_UP      | 1/1 3/3 3/3 2/3 0/1
                    abc  | abc | abc | abc | sync   | 1 | REPAIR_DUE       | 1/1 3/3 3/3 3/3 0/1
                    abc  | abc | abc | abc | sync   | 2 | RESILIENT        | 1/1 3/3 3/3 3/3 1/1
                    abcd | abc | abc | abc | sync   | 2 | RESILIENT        | 1/1 4/4 3/3 3/3 1/1
                    abC  | abc | abc | ab  | sync   | 2 | NODE_UNREACHABLE | 1/1 2/3 2/3 2/3 0/1
                    abc  | abc | abc | abc | async  | 1 | AT_RISK          | 1/1 3/3 3/3 3/3 0/1
                    """)
    void reportsWhatIsReachedAndWhatIsNext(
            String nodes,
            String voters,
            String members,
            String inSync,
            String strategy,
            String minInSync,
            GrowthProgress.Stage stage,
            String counts) {
        GroupLayout group =
                new GroupLayout(
                        "g1",
                        letters(members),
                        letters(inSync),
                        "a",
                        Map.of(GroupOptions.STRATEGY, strategy, GroupLayout.MIN_IN_SYNC, minInSync),
                        "");
        ClusterLayout layout =
                new ClusterLayout(
                        nodes.chars().mapToObj(GrowthProgressTest::node).toList(),
                        letters(voters),
                        List.of(group));

        GrowthProgress progress =
                GrowthProgress.of(
                        new Repair(layout, RepairPlanner.repair(layout, null), List.of()));

        assertEquals(stage, progress.stage());
        assertEquals(
                counts,
                progress.steps().stream()
                        .map(step -> step.done() + "/" + step.total())
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void aRepairIsOfferedOnlyWhileAStepIsOpen() {
        List<String> all = letters("abc");
        Map<String, String> options =
                Map.of(GroupOptions.STRATEGY, "sync", GroupLayout.MIN_IN_SYNC, "2");
        ClusterLayout threeZones =
                new ClusterLayout(
                        all.stream()
                                .map(id ->
                                        new Member(
                                                id,
                                                id,
                                                List.of("nameserver", "broker"),
                                                Health.UP,
                                                true))
                                .toList(),
                        all,
                        List.of(new GroupLayout("g1", all, all, "a", options, "")));
        ClusterLayout repaired = RepairPlanner.repair(threeZones, null);

        GrowthProgress before = GrowthProgress.of(new Repair(threeZones, repaired, List.of()));
        assertEquals(GrowthProgress.Stage.REPAIR_DUE, before.stage());
        assertEquals(List.of(GrowthProgress.Milestone.ZONES), open(before));
        GrowthProgress after = GrowthProgress.of(new Repair(repaired, repaired, List.of()));
        assertEquals(GrowthProgress.Stage.RESILIENT, after.stage());
        assertEquals(List.of(), open(after));
    }

    private static List<GrowthProgress.Milestone> open(GrowthProgress progress) {
        return progress.steps().stream()
                .filter(step -> step.done() < step.total())
                .map(GrowthProgress.Step::milestone)
                .toList();
    }

    private static Member node(int letter) {
        return new Member(
                Character.toString(Character.toLowerCase(letter)),
                "default",
                List.of("nameserver", "broker"),
                Character.isUpperCase(letter) ? Health.UNREACHABLE : Health.UP,
                true);
    }

    private static List<String> letters(String text) {
        return text.chars().mapToObj(Character::toString).toList();
    }
}
