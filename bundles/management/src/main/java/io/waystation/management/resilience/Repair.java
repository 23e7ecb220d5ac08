package io.waystation.management.resilience;

import io.waystation.controller.Configuration;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.resilience.RepairPlan.Step;
import io.waystation.spi.GroupName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The difference between a layout and its repaired form.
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
                    .forEach(
                            (option, value) ->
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
     * Returns the changes of the configuration document that are safe now. A group's options wait
     * until its new replicas are in sync, because raising them earlier would stop writes.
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

    /** Returns whether a group in two zones gets {@code minZones} for the first time. */
    boolean needsZoneChoice() {
        return target.groups().stream()
                .anyMatch(
                        group ->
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
