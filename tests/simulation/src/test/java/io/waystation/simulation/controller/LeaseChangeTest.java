package io.waystation.simulation.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.controller.protocol.Message.MembershipResponse;
import io.waystation.simulation.Seeds;
import io.waystation.simulation.controller.LeaseChangeSimulation.Report;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Tests that no change of the lease yields two masters, and that planted bugs do. */
@Tag("full")
@Tag("simulation")
class LeaseChangeTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 30);
    private static final int PLANTED_SEEDS_MAX = 2_000;

    @Test
    void neverHasTwoMasters() {
        List<Report> reports =
                Seeds.run(
                        SEEDS,
                        seed -> {
                            Report report = new LeaseChangeSimulation(seed).run(VoterFaults.NONE);
                            assertFalse(report.hadTwoMasters(), "two masters");
                            assertTrue(report.hasRecovered(), "no master at the end");
                            return report;
                        });
        assertTrue(reports.stream().anyMatch(report -> report.elections() > 2));
        assertTrue(reports.stream().anyMatch(report -> report.voterSets() > 2));
    }

    @Test
    void detectsVoterThatForgetsTheLongerLeaseInARestart() {
        assertDetects(simulation ->
                new VoterFaults() {
                    @Override
                    public long recovered(long storedNs) {
                        return 0;
                    }
                });
    }

    @Test
    void detectsMasterThatUsesTheSettingBeforeItsVoters() {
        assertDetects(simulation ->
                new VoterFaults() {
                    @Override
                    public Message sent(Message message) {
                        return message instanceof HeartbeatResponse response
                                ? new HeartbeatResponse(
                                        response.number(),
                                        response.replicas(),
                                        simulation.configuredExtensionNs())
                                : message;
                    }
                });
    }

    @Test
    void detectsVoterChangeThatDoesNotWaitForPromises() {
        assertDetects(simulation ->
                new VoterFaults() {
                    @Override
                    public Message sent(Message message) {
                        return message instanceof MembershipResponse response
                                ? new MembershipResponse(
                                        response.memberNumber(), response.voterSetVersion(), true)
                                : message;
                    }
                });
    }

    private static void assertDetects(Function<LeaseChangeSimulation, VoterFaults> bug) {
        assertTrue(
                IntStream.rangeClosed(1, PLANTED_SEEDS_MAX)
                        .mapToObj(LeaseChangeSimulation::new)
                        .anyMatch(simulation ->
                                simulation.run(bug.apply(simulation)).hadTwoMasters()));
    }
}
