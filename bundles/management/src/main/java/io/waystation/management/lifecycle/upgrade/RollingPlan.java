package io.waystation.management.lifecycle.upgrade;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.lifecycle.resilience.ClusterLayout;
import io.waystation.management.lifecycle.resilience.Finding;
import io.waystation.management.lifecycle.resilience.GroupLayout;
import io.waystation.management.lifecycle.resilience.ResilienceCheck;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Phase;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Progress;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The preview and the progress of a rolling upgrade.
 *
 * @param pending the nodes that have to restart, in restart order
 * @param interrupting the pending nodes whose restart interrupts the service
 * @param interruptedGroups the broker groups that these restarts affect
 * @param problems the reasons why the cluster is not ready for a restart; empty if it is ready
 */
public record RollingPlan(
        List<NodeRelease> nodes,
        List<String> pending,
        List<String> interrupting,
        List<String> interruptedGroups,
        List<Text> problems,
        Progress progress) {
    /** Which nodes restart. */
    enum Selection {
        /** The nodes that do not run their installed release. */
        OUTDATED,
        /** The nodes whose saved settings are not in effect. */
        RECONFIGURED,
        ALL;

        boolean includes(NodeRelease node) {
            return switch (this) {
                case OUTDATED -> node.isOutdated();
                case RECONFIGURED -> !node.pendingSettings().isEmpty();
                case ALL -> true;
            };
        }
    }

    /**
     * Plans a rolling upgrade from the nodes' current releases.
     *
     * @param self the coordinating node, which restarts last
     */
    static RollingPlan of(
            ClusterLayout layout, List<NodeRelease> nodes, String self, Selection selection) {
        ResilienceCheck check = new ResilienceCheck(layout);
        List<String> pending =
                nodes.stream()
                        .filter(selection::includes)
                        .map(NodeRelease::node)
                        .sorted(Comparator.comparing(self::equals))
                        .toList();
        List<Text> problems = new ArrayList<>(check.faults().stream().map(Finding::text).toList());
        if (problems.isEmpty()) {
            problems.addAll(differences(nodes));
        }
        for (NodeRelease node : nodes) {
            if (!node.startProblem().isEmpty()) {
                problems.add(RestartCoordinator.cannotStart(node.node(), node.startProblem()));
            }
            if (selection == Selection.RECONFIGURED
                    && selection.includes(node)
                    && node.isOutdated()) {
                problems.add(
                        Text.of(
                                "RESTART_CHANGES_RELEASE",
                                "A restart would change the release of node {0}. Start the rolling"
                                        + " upgrade, which also applies the settings.",
                                node.node()));
            }
        }
        List<ResilienceCheck> checks = checks(layout, nodes);
        List<String> interrupting =
                pending.stream()
                        .filter(node ->
                                !checks.stream().allMatch(each -> each.isAvailableWithout(node)))
                        .toList();
        List<String> groups =
                interrupting.stream()
                        .flatMap(node ->
                                checks.stream()
                                        .flatMap(each -> each.groupsAffectedBy(node).stream()))
                        .distinct()
                        .sorted()
                        .toList();
        return new RollingPlan(nodes, pending, interrupting, groups, problems, progress(nodes));
    }

    /**
     * Returns the checks that a restart must pass. A group's master may be a node that has already
     * restarted into a stricter quorum, so the saved values count as well.
     */
    private static List<ResilienceCheck> checks(ClusterLayout layout, List<NodeRelease> nodes) {
        return Stream.concat(
                        Stream.of(layout),
                        nodes.stream()
                                .filter(node -> !node.pendingQuorum().isEmpty())
                                .map(node -> withQuorumOf(node, layout)))
                .map(ResilienceCheck::new)
                .toList();
    }

    private static ClusterLayout withQuorumOf(NodeRelease node, ClusterLayout layout) {
        List<GroupLayout> groups = new ArrayList<>();
        for (GroupLayout group : layout.groups()) {
            Map<String, String> options = new HashMap<>(group.options());
            if (group.members().contains(node.node())) {
                options.putAll(node.pendingQuorum());
            }
            groups.add(
                    new GroupLayout(
                            group.name(),
                            group.members(),
                            group.inSync(),
                            group.master(),
                            options,
                            group.portConflict(),
                            group.membersMax()));
        }
        return new ClusterLayout(layout.nodes(), layout.voters(), groups);
    }

    /**
     * Checks the confirmation in the console. Problems take precedence, and the start reports them.
     *
     * @throws ManagementException CONFLICT if a restart interrupts the service, and the user has
     *     not accepted that
     */
    public void checkConfirmation(boolean allowDowntime) {
        if (problems.isEmpty()) {
            checkDowntime(
                    allowDowntime,
                    Text.of(
                            "DOWNTIME_REMEDY_IN_CONSOLE",
                            ". See Resilience on the overview for the cause, or select the check"
                                    + " box to accept that."));
        }
    }

    void checkDowntime(boolean allowDowntime, Text remedy) {
        if (!allowDowntime && !interrupting.isEmpty()) {
            throw Reason.CONFLICT
                    .because(
                            "RESTART_NEEDS_DOWNTIME",
                            "Restarting {0} interrupts the service of these groups: {1}{2}",
                            String.join(", ", interrupting),
                            String.join(", ", interruptedGroups),
                            remedy)
                    .at("allowDowntime");
        }
    }

    RollingPlan with(Progress next) {
        return new RollingPlan(nodes, pending, interrupting, interruptedGroups, problems, next);
    }

    RollingPlan withProblems(List<Text> more) {
        return new RollingPlan(
                nodes,
                pending,
                interrupting,
                interruptedGroups,
                Stream.concat(problems.stream(), more.stream()).toList(),
                progress);
    }

    private static List<Text> differences(List<NodeRelease> nodes) {
        List<String> unreachable =
                nodes.stream()
                        .filter(node -> node.running().isEmpty())
                        .map(NodeRelease::node)
                        .toList();
        if (!unreachable.isEmpty()) {
            return List.of(
                    Text.of(
                            "UPGRADE_RELEASE_UNKNOWN",
                            "The nodes {0} do not report their release. Upgrade nodes of the first"
                                    + " release by hand.",
                            unreachable));
        }
        if (nodes.stream().map(NodeRelease::installed).distinct().count() > 1) {
            return List.of(
                    Text.of(
                            "UPGRADE_RELEASES_DIFFER",
                            "Install the same release on all nodes first: {0}.",
                            nodes.stream()
                                    .map(node -> node.node() + " has " + node.installed())
                                    .collect(Collectors.joining(", "))));
        }
        if (nodes.stream()
                        .map(NodeRelease::routes)
                        .filter(routes -> !routes.isEmpty())
                        .distinct()
                        .count()
                > 1) {
            return List.of(
                    Text.of("ROUTES_DIFFER", "The name servers disagree about the masters."));
        }
        return List.of();
    }

    /**
     * Returns the progress of a running upgrade if there is one, or else that of the latest
     * finished one.
     */
    private static Progress progress(List<NodeRelease> nodes) {
        return nodes.stream()
                .map(NodeRelease::progress)
                .max(
                        Comparator.comparing((Progress each) -> each.phase() == Phase.RUNNING)
                                .thenComparingLong(Progress::timeMs))
                .orElse(Progress.NONE);
    }

    List<NodeRelease> pendingNodes() {
        return pending.stream().map(this::node).toList();
    }

    NodeRelease node(String id) {
        return nodes.stream()
                .filter(node -> node.node().equals(id))
                .findAny()
                .orElse(NodeRelease.unknown(id));
    }
}
