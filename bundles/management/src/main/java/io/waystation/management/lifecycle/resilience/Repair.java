package io.waystation.management.lifecycle.resilience;

import io.waystation.controller.Configuration;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.lifecycle.resilience.RepairPlan.Step;
import io.waystation.spi.GroupName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The changes that turn the cluster's current layout into the repaired target layout.
 *
 * @param handOvers the handovers that would balance the current masters
 */
record Repair(ClusterLayout current, ClusterLayout target, List<HandOver> handOvers) {
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        steps.add(new Step("", Step.VOTERS, names(current.voters()), names(target.voters())));
        for (GroupLayout after : target.groups()) {
            GroupLayout before = group(current, after.name());
            steps.add(
                    new Step(
                            after.name(),
                            Configuration.MEMBERS,
                            names(before.members()),
                            names(after.members())));
            after.options()
                    .forEach((option, value) ->
                            steps.add(
                                    new Step(
                                            after.name(),
                                            option,
                                            before.options().getOrDefault(option, ""),
                                            value)));
            if (before.members().equals(after.members()) && !isInSync(after.name())) {
                steps.add(
                        new Step(
                                after.name(),
                                Step.IN_SYNC,
                                names(before.inSync()),
                                names(after.members())));
            }
        }
        handOvers.forEach(
                move -> steps.add(new Step(move.group(), Step.MASTER, move.from(), move.to())));
        steps.removeIf(step -> step.before().equals(step.after()));
        return steps;
    }

    /**
     * Returns the changes to the configuration document that can safely be applied now. Changes to
     * a group's options are deferred until its new replicas are in sync, because stricter options
     * would stop writes before then.
     */
    Map<String, Optional<String>> dueChanges() {
        Map<String, Optional<String>> changes = new TreeMap<>();
        for (Step step : steps()) {
            boolean isDue =
                    switch (step.setting()) {
                        case Step.VOTERS, Configuration.MEMBERS -> true;
                        case Step.MASTER, Step.IN_SYNC -> false;
                        default -> isInSync(step.group());
                    };
            if (isDue) {
                String key =
                        step.group().isEmpty()
                                ? Configuration.VOTERS
                                : Configuration.key(new GroupName(step.group()), step.setting());
                changes.put(key, Optional.of(step.after()));
            }
        }
        return changes;
    }

    boolean hasTwoZones() {
        return target.groups().stream()
                .anyMatch(group -> RepairPlanner.isInTwoZones(target, group));
    }

    /**
     * Returns whether the operator has to choose a {@code belowMinZones} policy. This is the case
     * if the repair raises {@code minZones} above 1 for a group that spans exactly two zones.
     */
    boolean needsZoneChoice() {
        return target.groups().stream()
                .anyMatch(group ->
                        RepairPlanner.isInTwoZones(target, group)
                                && group(current, group.name()).minZones() == 1);
    }

    private boolean isInSync(String name) {
        return group(current, name).inSync().containsAll(group(target, name).members());
    }

    private static GroupLayout group(ClusterLayout layout, String name) {
        return layout.groups().stream()
                .filter(group -> group.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    private static String names(List<String> nodes) {
        return String.join("+", nodes);
    }
}
