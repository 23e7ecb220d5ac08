package io.waystation.management.lifecycle.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.call.PreviousRelease;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Health;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Member;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tests the resilience check and the repair planner. Layouts are written as one zone letter per
 * node; {@code w} is a witness.
 */
class ResilienceCheckTest {
    private static ClusterLayout layout(
            String zones, String voters, String members, String... options) {
        List<Member> nodes = new ArrayList<>();
        for (int i = 0; i < zones.length(); i++) {
            char zone = zones.charAt(i);
            nodes.add(
                    new Member(
                            "n" + (nodes.size() + 1),
                            "" + zone,
                            zone == 'w' ? List.of("nameserver") : List.of("nameserver", "broker"),
                            Health.UP,
                            true));
        }
        Map<String, String> all = new HashMap<>(Map.of("strategy", "sync"));
        for (int i = 0; i < options.length; i += 2) {
            all.put(options[i], options[i + 1]);
        }
        return new ClusterLayout(
                nodes,
                ids(voters),
                List.of(new GroupLayout("g1", ids(members), ids(members), "n1", all, "")));
    }

    private static List<String> ids(String digits) {
        return digits.chars().mapToObj(digit -> "n" + (char) digit).toList();
    }

    private static ResilienceReport report(ClusterLayout layout) {
        return new ResilienceCheck(layout).report(List.of(), List.of());
    }

    private static String findings(ClusterLayout layout) {
        return report(layout).findings().stream()
                .map(finding -> finding.kind().name() + finding.subjects())
                .collect(Collectors.joining(" "));
    }

    @Test
    void aClusterGrownFromOneNodeFailsUntilItIsRepaired() {
        ClusterLayout grown = layout("aaa", "1", "1", "minInSync", "1");
        assertEquals(
                "NODE_STOPS_CONTROLLER[n1] NODE_STOPS_WRITES[n1] NODE_LOSES_MESSAGES[n1]"
                        + " SINGLE_ZONE[a]",
                findings(grown));
        assertFalse(report(grown).passed());

        ClusterLayout repaired = RepairPlanner.repair(grown, null);
        assertEquals(layout("aaa", "123", "123", "minInSync", "2"), repaired);
        assertTrue(report(repaired).passed());
        assertFalse(report(repaired).survivesZoneLoss());
    }

    @Test
    void anAlarmFailsTheCheckUnlessItIsAdvisory() {
        assertEquals("ERROR", severityOfNodeAlarm("DISK_STALLED"));
        assertEquals("ERROR", severityOfNodeAlarm("KIND_OF_A_LATER_RELEASE"));
        assertEquals("WARNING", severityOfNodeAlarm("QUARANTINE"));
        assertEquals("WARNING", severityOfNodeAlarm("DR_LINK"));
        assertEquals("WARNING", severityOfNodeAlarm("REPEATED_ELECTIONS"));
        assertEquals("ERROR", severityOfNodeAlarm("DR_SPLIT_BRAIN"));
    }

    @Test
    void anAlarmOfSeveralNodesIsOneFinding() {
        List<ReplicaAlarm> kept = List.of(new ReplicaAlarm("QUARANTINE", "", 1, "Kept."));

        assertEquals(
                List.of("[QUARANTINE, n1, n2]"),
                AlarmFindings.of(Map.of("n1", kept, "n2", kept), Map.of()).stream()
                        .map(finding -> finding.subjects().toString())
                        .toList());
    }

    @Test
    void damageFailsTheCheckOnlyUntilItIsRepaired() {
        Map<String, String> runtime = new HashMap<>(Map.of("waystation.node", "n1"));
        new ReplicaAlarm("REPLICA_DAMAGED", "n1", 0, "Own damage.").addTo(runtime);
        new ReplicaAlarm("REPLICA_DAMAGED", "n2", 0, "Repaired.").addTo(runtime);
        String remedy =
                " Check the disk. A healthy replica rebuilds this one; without one, restore a"
                        + " backup. See docs/tasks/recovery.md#corrupt-data.";

        assertEquals(
                Set.of(
                        "ERROR Active alarm: REPLICA_DAMAGED, g1@n1. Own damage." + remedy,
                        "WARNING Active alarm: REPLICA_DAMAGED, g1@n1. Repaired." + remedy),
                AlarmFindings.of(
                                Map.of(),
                                Map.of(
                                        "g1",
                                        List.of(
                                                new ReplicaFacts(
                                                        "", PreviousRelease.status(runtime)))))
                        .stream()
                        .map(finding -> finding.severity() + " " + finding.message())
                        .collect(Collectors.toSet()));
    }

    @Test
    void aRepairIsSuggestedOnlyWhereItHelps() {
        assertErrorsEndWith(Remedies.REPAIR, layout("aaa", "1", "1", "minInSync", "1"));
        assertErrorsEndWith(
                Remedies.BEYOND_REPAIR, layout("aaa", "123", "123", "strategy", "async"));
        ClusterLayout intact = layout("aaa", "123", "123", "minInSync", "2");
        GroupLayout lagging =
                new GroupLayout(
                        "g1",
                        ids("123"),
                        ids("12"),
                        "n1",
                        intact.groups().getFirst().options(),
                        "");
        assertErrorsEndWith(
                Remedies.AFTER_FAULTS,
                new ClusterLayout(intact.nodes(), intact.voters(), List.of(lagging)));
        assertTrue(
                Finding.Kind.NO_MASTER
                        .of("g1", List.of())
                        .message()
                        .contains("'waystation broker-group elect-unclean g1 --dry-run'"));
    }

    private static void assertErrorsEndWith(String remedy, ClusterLayout layout) {
        assertFalse(report(layout).passed());
        report(layout).findings().stream()
                .filter(finding -> finding.severity() == Finding.Severity.ERROR)
                .forEach(error -> assertTrue(error.message().endsWith(remedy), error::message));
    }

    @Test
    void eachAlarmOfTheRunbookNamesTheRemedyOfItsRow() throws IOException {
        Pattern alarm = Pattern.compile("`([A-Z_]+)`");
        Pattern command = Pattern.compile("waystation [a-z-]+ [a-z-]+");
        int checked = 0;
        for (String line : Files.readAllLines(Path.of("../../docs/tasks/recovery.md"))) {
            if (line.startsWith("## ")) {
                break;
            }
            String[] cells = line.startsWith("| ") ? line.split("\\|", -1) : new String[] {"", ""};
            for (MatchResult kind : alarm.matcher(cells[1]).results().toList()) {
                List<ReplicaAlarm> raised =
                        List.of(new ReplicaAlarm(kind.group(1), "", 0, "Text."));
                String message =
                        AlarmFindings.of(Map.of("n1", raised), Map.of()).getFirst().message();
                assertFalse(message.endsWith("Text.") || message.contains("alarms.md"), message);
                command.matcher(cells[2])
                        .results()
                        .forEach(name -> assertTrue(message.contains(name.group()), message));
                checked++;
            }
        }
        assertTrue(checked > 10, "the table was not found");
    }

    private static String severityOfNodeAlarm(String kind) {
        List<Finding> alarms =
                AlarmFindings.of(
                        Map.of("n2", List.of(new ReplicaAlarm(kind, "", 0, "Detail."))), Map.of());
        ResilienceReport report =
                new ResilienceCheck(layout("aaa", "123", "123")).report(List.of(), alarms);
        Finding first = report.findings().getFirst();
        assertEquals(List.of(Text.plain(kind), Text.plain("n2")), first.subjects());
        assertEquals(first.severity() != Finding.Severity.ERROR, report.passed());
        return first.severity().name();
    }

    @Test
    void twoRoomsNeedTheWitnessAndMinZones() {
        ClusterLayout rooms = layout("aabbw", "123", "123");
        assertEquals(
                "ZONE_STOPS_CONTROLLER[a] ZONE_STOPS_WRITES[a] ZONE_LOSES_MESSAGES[a]",
                findings(rooms));

        ClusterLayout pausing = RepairPlanner.repair(rooms, BelowMinimum.REFUSE);
        assertEquals(ids("135"), pausing.voters());
        assertEquals(ids("1234"), pausing.groups().getFirst().members());
        assertEquals("ZONE_PAUSES_WRITES[a, b]", findings(pausing));
        assertEquals("DEGRADES[]", findings(RepairPlanner.repair(rooms, BelowMinimum.DEGRADE)));
    }

    @Test
    void oneReplicaPerRoomKeepsWritingOnlyByDegrading() {
        ClusterLayout rooms = layout("abw", "1", "1");
        assertEquals("DEGRADES[]", findings(RepairPlanner.repair(rooms, BelowMinimum.DEGRADE)));
        assertEquals(
                "NODE_STOPS_WRITES[n1, n2] ZONE_PAUSES_WRITES[a, b]",
                findings(RepairPlanner.repair(rooms, BelowMinimum.REFUSE)));
    }

    @Test
    void reportsWhatNoRepairCanFix() {
        assertEquals(
                "ZONE_STOPS_WRITES[a] DEGRADES[]",
                findings(
                        RepairPlanner.repair(
                                layout("aabbw", "135", "123", "strategy", "raft"),
                                BelowMinimum.DEGRADE)));
        assertEquals(
                "NODE_LOSES_MESSAGES[n1, n2, n3] SINGLE_ZONE[a]",
                findings(
                        RepairPlanner.repair(
                                layout("aaa", "123", "123", "strategy", "async"), null)));
    }

    @Test
    void aRepairRespectsTheReplicaLimitOfTheStrategy() {
        ClusterLayout nodes = layout("aaa", "123", "123");
        GroupLayout single =
                new GroupLayout("g2", ids("2"), ids("2"), "n2", Map.of("strategy", "hold"), "", 1);
        ClusterLayout limited =
                new ClusterLayout(
                        nodes.nodes(), nodes.voters(), List.of(nodes.groups().getFirst(), single));

        assertEquals(single, RepairPlanner.repair(limited, null).groups().getLast());
        assertEquals(
                "NODE_STOPS_WRITES[n2] NODE_LOSES_MESSAGES[n2] STRATEGY_LIMIT[1] SINGLE_ZONE[a]",
                findings(limited));
        assertErrorsEndWith(Remedies.BEYOND_REPAIR, limited);
        assertEquals(List.of("g2"), new ResilienceCheck(limited).groupsAffectedBy("n2"));
    }

    @Test
    void aStoppedVoterDoesNotCount() {
        ClusterLayout healthy = layout("aaa", "123", "123");
        List<Member> nodes = new ArrayList<>(healthy.nodes());
        nodes.set(2, new Member("n3", "a", List.of("broker"), Health.NOT_VOTING, true));

        assertEquals(
                "VOTER_STOPPED[n3] NODE_STOPS_CONTROLLER[n1, n2] SINGLE_ZONE[a]",
                findings(new ClusterLayout(nodes, healthy.voters(), healthy.groups())));
    }

    @Test
    void everyRepairIsCompleteAfterOneRun() {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            String zones =
                    random.ints(3 + random.nextInt(6), 'a', 'e')
                            .mapToObj(Character::toString)
                            .collect(Collectors.joining());
            ClusterLayout before =
                    layout(
                            zones,
                            "123".substring(random.nextInt(3)),
                            "321".substring(random.nextInt(3)),
                            "minInSync",
                            "" + (1 + random.nextInt(3)));

            ClusterLayout repaired = RepairPlanner.repair(before, BelowMinimum.DEGRADE);

            assertEquals(repaired, RepairPlanner.repair(repaired, BelowMinimum.DEGRADE));
            assertTrue(report(repaired).survivesNodeLoss(), repaired::toString);
            assertEquals(
                    before.zones().size() >= 3,
                    report(repaired).survivesZoneLoss(),
                    repaired::toString);
        }
    }
}
