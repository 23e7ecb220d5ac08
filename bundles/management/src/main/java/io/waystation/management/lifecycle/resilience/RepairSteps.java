package io.waystation.management.lifecycle.resilience;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.Polling;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Plans a cluster repair from the current layout, and starts the steps that are due. Thread-safe;
 * methods block.
 */
record RepairSteps(LayoutReader reader, ClusterConfiguration configuration, Nodes nodes) {

    RepairPlan preview(String belowMinZones) {
        return plan(compute(reader.readGroups(), belowMinZones), belowMinZones);
    }

    /** Like {@link #preview}, but first waits for unreachable nodes and for a controller leader. */
    RepairPlan previewWhenReachable(String belowMinZones, long timeoutNs) {
        return plan(
                Polling.until(
                        () -> compute(reader.readGroups(), belowMinZones),
                        RepairSteps::areAllReachable,
                        timeoutNs),
                belowMinZones);
    }

    /**
     * Starts the steps that can run now, and returns those that remained before. Idempotent.
     *
     * @param beforeChange runs just before anything is changed
     * @throws ManagementException INVALID if a later call cannot succeed either
     */
    List<RepairPlan.Step> advance(String belowMinZones, Runnable beforeChange) {
        GroupReader.Reading reading = reader.readGroups();
        Repair repair = compute(reading, belowMinZones);
        RepairPlan plan = plan(repair, belowMinZones);
        if (!plan.obstacle().isEmpty()) {
            throw new ManagementException(
                    areAllReachable(repair) ? Reason.INVALID : Reason.FAILED, plan.obstacle());
        }
        beforeChange.run();
        if (plan.steps().size() > repair.handOvers().size()) {
            configuration.changeFor(Objects.requireNonNull(reading.view()), repair.dueChanges());
        } else if (!plan.steps().isEmpty()) {
            nodes.balance(handOver -> {
                if (!handOver.isPossible()) {
                    throw new ManagementException(Reason.FAILED, handOver.obstacle());
                }
            });
        }
        return plan.steps();
    }

    private static boolean areAllReachable(Repair repair) {
        return repair.current().nodes().stream().allMatch(ClusterLayout.Member::isReachable);
    }

    Repair compute(GroupReader.Reading reading, String belowMinZones) {
        BelowMinimum choice =
                switch (belowMinZones.toLowerCase(Locale.ROOT)) {
                    case "" -> null;
                    case "refuse" -> BelowMinimum.REFUSE;
                    case "degrade" -> BelowMinimum.DEGRADE;
                    default ->
                            throw Reason.INVALID
                                    .because(
                                            "REPAIR_ZONE_CHOICE",
                                            "belowMinZones must be refuse or degrade")
                                    .at("belowMinZones");
                };
        ClusterLayout current = reader.layout(reading);
        return new Repair(current, RepairPlanner.repair(current, choice), reader.balance(reading));
    }

    private RepairPlan plan(Repair repair, String belowMinZones) {
        return new RepairPlan(
                repair.steps(),
                repair.hasTwoZones(),
                obstacle(repair, belowMinZones),
                new ResilienceCheck(repair.target()).report(List.of(), List.of()),
                "");
    }

    private Text obstacle(Repair repair, String belowMinZones) {
        List<String> unreachable = repair.current().ids(node -> !node.isReachable());
        if (!unreachable.isEmpty()) {
            return Finding.Kind.NODE_UNREACHABLE.of("", unreachable).text();
        }
        if (repair.current().nodes().size() == 1) {
            return Finding.Kind.STANDALONE.of("", List.of()).text();
        }
        if (repair.needsZoneChoice() && belowMinZones.isEmpty()) {
            return Text.of(
                    "REPAIR_ZONES_UNDECIDED",
                    "The replicas are in two zones. Choose what the surviving zone does with"
                        + " belowMinZones (--below-min-zones): 'degrade' keeps writing, 'refuse'"
                        + " waits for the other zone.");
        }
        return Text.EMPTY;
    }
}
