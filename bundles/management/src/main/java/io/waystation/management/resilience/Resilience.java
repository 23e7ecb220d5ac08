package io.waystation.management.resilience;

import io.waystation.controller.ControllerState;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.config.ClusterConfiguration;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.settings.NodeSettings;
import io.waystation.management.settings.SiteWideSettings;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Checks and repairs the resilience of the cluster on behalf of one user. Thread-safe. */
public final class Resilience {
    public static final Action REPAIR_CLUSTER =
            Action.of("REPAIR_CLUSTER", Role.OPERATOR).previewedBy(Role.VIEWER);

    private static final long REQUEST_NS_MAX = TimeUnit.SECONDS.toNanos(20);

    private final ActionContext context;
    private final LayoutReader reader;
    private final ClusterConfiguration configuration;
    private final Nodes nodes;
    private final DisasterCheck disasters;
    private final NodeSettings settings;

    public Resilience(
            ActionContext context,
            LayoutReader reader,
            ClusterConfiguration configuration,
            Nodes nodes,
            DisasterCheck disasters,
            NodeSettings settings) {
        this.context = context;
        this.reader = reader;
        this.configuration = configuration;
        this.nodes = nodes;
        this.disasters = disasters;
        this.settings = settings;
    }

    @Endpoint(
            route = "GET /cluster/check",
            action = "SEE_NODES",
            summary =
                    "Checks whether the cluster survives the loss of a node, a zone and a site, and"
                            + " has recent backups")
    public ResilienceReport check() {
        return context.read(Nodes.SEE_NODES, () -> disasters.extend(report()));
    }

    @Endpoint(
            route = "GET /cluster/growth",
            action = "SEE_NODES",
            summary = "Returns the progress from one node to a resilient cluster, and what is next")
    public GrowthProgress growth() {
        return context.read(
                Nodes.SEE_NODES,
                () -> {
                    try {
                        return GrowthProgress.of(compute(reader.readGroups(), ""));
                    } catch (ManagementException noLeader) {
                        return GrowthProgress.UNKNOWN;
                    }
                });
    }

    private ResilienceReport report() {
        GroupReader.Reading reading;
        try {
            reading = reader.readGroups();
        } catch (ManagementException noLeader) {
            ClusterLayout layout =
                    new ClusterLayout(reader.nodes(ControllerState.EMPTY), List.of(), List.of());
            List<Finding> findings = new ArrayList<>(new ResilienceCheck(layout).faults());
            findings.addFirst(Finding.Kind.NO_CONTROLLER.of("", List.of()));
            findings.addAll(reader.alarms(Map.of()));
            findings.sort(Comparator.comparing(Finding::severity));
            return new ResilienceReport(
                    false,
                    false,
                    false,
                    layout.nodes().size(),
                    List.copyOf(layout.zones().keySet()),
                    findings);
        }
        List<Finding> findings = new ArrayList<>(reader.alarms(reading.replicas()));
        findings.addAll(reader.unprobed());
        List<String> differing = SiteWideSettings.differing(settings.read(List.of()));
        if (!differing.isEmpty()) {
            findings.add(Finding.Kind.SETTINGS_DIFFER.of("", differing));
        }
        ClusterLayout layout = reader.layout(reading);
        findings.addAll(reader.clientAdvice(reading, layout));
        return new ResilienceCheck(layout)
                .report(
                        reader.balance(reading).stream().map(HandOver::from).distinct().toList(),
                        findings);
    }

    /**
     * Previews the changes that a cluster repair would make.
     *
     * @param belowMinZones what a group in two zones does after losing one of them: {@code refuse}
     *     or {@code degrade}; empty keeps the current policy
     */
    @Endpoint(
            route = "GET /cluster/repair",
            action = "REPAIR_CLUSTER",
            summary = "Previews the changes that make the cluster resilient")
    public RepairPlan previewRepair(@Default("") String belowMinZones) {
        return context.preview(
                REPAIR_CLUSTER,
                () -> plan(compute(reader.readGroups(), belowMinZones), belowMinZones));
    }

    /**
     * Runs the steps of the cluster repair for about 20 seconds at most. Idempotent.
     *
     * @return the remaining steps; repeat the call while there are any
     * @throws ManagementException CONFLICT if a precondition fails. If a node is unreachable, the
     *     method first waits for it until the timeout
     */
    @Endpoint(
            route = "POST /cluster/repair",
            action = "REPAIR_CLUSTER",
            summary =
                    "Makes the cluster resilient; repeat the request while the response has steps")
    public RepairPlan repair(@Default("") String belowMinZones) {
        return context.apply(
                REPAIR_CLUSTER,
                new Change("cluster", "", belowMinZones),
                () -> RepairLoop.run(() -> advance(belowMinZones), REQUEST_NS_MAX));
    }

    /**
     * Starts the repair steps that can run now, unless a node is unreachable. Returns the plan that
     * was computed before these steps started.
     */
    private RepairPlan advance(String belowMinZones) {
        GroupReader.Reading reading = reader.readGroups();
        Repair repair = compute(reading, belowMinZones);
        RepairPlan plan = plan(repair, belowMinZones);
        if (!repair.current().nodes().stream().allMatch(ClusterLayout.Member::isReachable)) {
            return plan;
        }
        if (!plan.obstacle().isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, plan.obstacle());
        }
        if (plan.steps().isEmpty()) {
            return plan;
        }
        if (plan.steps().size() == repair.handOvers().size()) {
            nodes.balance(_ -> {});
        } else {
            configuration.changeFor(Objects.requireNonNull(reading.view()), repair.dueChanges());
        }
        return plan;
    }

    private Repair compute(GroupReader.Reading reading, String belowMinZones) {
        BelowMinimum choice =
                switch (belowMinZones.toLowerCase(Locale.ROOT)) {
                    case "" -> null;
                    case "refuse" -> BelowMinimum.REFUSE;
                    case "degrade" -> BelowMinimum.DEGRADE;
                    default ->
                            throw new ManagementException(
                                    Reason.INVALID, "belowMinZones must be refuse or degrade");
                };
        ClusterLayout current = reader.layout(reading);
        return new Repair(current, RepairPlanner.repair(current, choice), reader.balance(reading));
    }

    private RepairPlan plan(Repair repair, String belowMinZones) {
        return new RepairPlan(
                repair.steps(),
                repair.hasTwoZones(),
                obstacle(repair, belowMinZones),
                new ResilienceCheck(repair.target()).report(List.of(), List.of()));
    }

    private String obstacle(Repair repair, String belowMinZones) {
        List<String> unreachable = repair.current().ids(node -> !node.isReachable());
        if (!unreachable.isEmpty()) {
            return Finding.Kind.NODE_UNREACHABLE.of("", unreachable).message();
        }
        if (repair.current().nodes().size() == 1) {
            return Finding.Kind.STANDALONE.of("", List.of()).message();
        }
        if (reader.featureLevel() == 1) {
            return "A repair requires feature level 2. Upgrade all nodes, then run 'waystation"
                    + " cluster finalize-upgrade'.";
        }
        if (repair.needsZoneChoice() && belowMinZones.isEmpty()) {
            return "The replicas are in two zones. Choose what the surviving zone does with"
                    + " belowMinZones (--below-min-zones): 'degrade' keeps writing, 'refuse'"
                    + " waits for the other zone.";
        }
        return "";
    }
}
