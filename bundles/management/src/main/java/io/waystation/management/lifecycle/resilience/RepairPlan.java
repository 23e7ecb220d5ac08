package io.waystation.management.lifecycle.resilience;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The changes that make a cluster resilient.
 *
 * @param steps the steps that remain to be done
 * @param twoZones whether a group has replicas in exactly two zones, so that {@code belowMinZones}
 *     decides what the surviving zone does
 * @param obstacle why the plan cannot be applied; empty if it can
 * @param outcome the expected result of the check after the repair
 * @param operation the id of the operation that does the repair; empty if none was started
 */
public record RepairPlan(
        List<Step> steps,
        boolean twoZones,
        Text obstacle,
        ResilienceReport outcome,
        String operation) {

    RepairPlan with(String id, List<Step> remaining) {
        return new RepairPlan(remaining, twoZones, obstacle, outcome, id);
    }

    /**
     * One step of a repair.
     *
     * @param group the broker group; empty for a change of the controller's voters
     * @param setting what the step changes: {@code voters}, {@code master}, {@code inSync} or the
     *     name of a group option. An {@code inSync} step waits for replicas to catch up
     */
    public record Step(String group, String setting, String before, String after) {
        static final String VOTERS = "voters";
        static final String MASTER = "master";
        static final String IN_SYNC = "inSync";
    }
}
