package io.waystation.management.upgrade;

import io.waystation.management.resilience.ClusterLayout;
import io.waystation.management.resilience.Finding;
import io.waystation.management.resilience.ResilienceCheck;
import io.waystation.management.upgrade.NodeRelease.Phase;
import io.waystation.management.upgrade.NodeRelease.Progress;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The preview and the progress of a rolling upgrade.
 *
 * @param pending the nodes that have to restart, in their order
 * @param interrupting the pending nodes without which the service is interrupted
 * @param problems why the cluster is not fit for a restart now; empty if it is
 */
public record RollingPlan(
        List<NodeRelease> nodes,
        List<String> pending,
        List<String> interrupting,
        List<String> problems,
        Progress progress) {
    /**
     * @param self the coordinating node, which restarts last
     * @param all whether to restart nodes that already run their installed release
     */
    static RollingPlan of(ClusterLayout layout, List<NodeRelease> nodes, String self, boolean all) {
        ResilienceCheck check = new ResilienceCheck(layout);
        List<String> pending =
                nodes.stream()
                        .filter(node -> all || !node.running().equals(node.installed()))
                        .map(NodeRelease::node)
                        .sorted(Comparator.comparing(self::equals))
                        .toList();
        List<String> problems =
                new ArrayList<>(check.faults().stream().map(Finding::message).toList());
        if (problems.isEmpty()) {
            problems.addAll(differences(nodes));
        }
        return new RollingPlan(
                nodes,
                pending,
                pending.stream().filter(node -> !check.isAvailableWithout(node)).toList(),
                problems,
                progress(nodes));
    }

    private static List<String> differences(List<NodeRelease> nodes) {
        List<String> silent =
                nodes.stream()
                        .filter(node -> node.running().isEmpty())
                        .map(NodeRelease::node)
                        .toList();
        if (!silent.isEmpty()) {
            return List.of(
                    "The nodes "
                            + silent
                            + " do not report their release. Upgrade nodes of the first release by"
                            + " hand.");
        }
        if (nodes.stream().map(NodeRelease::installed).distinct().count() > 1) {
            return List.of(
                    "Install the same release on all nodes first: "
                            + nodes.stream()
                                    .map(node -> node.node() + " has " + node.installed())
                                    .collect(Collectors.joining(", "))
                            + ".");
        }
        if (nodes.stream()
                        .map(NodeRelease::routes)
                        .filter(routes -> !routes.isEmpty())
                        .distinct()
                        .count()
                > 1) {
            return List.of("The name servers disagree about the masters.");
        }
        return List.of();
    }

    /** A running upgrade takes precedence over the latest finished one. */
    private static Progress progress(List<NodeRelease> nodes) {
        return nodes.stream()
                .map(NodeRelease::progress)
                .max(
                        Comparator.comparing((Progress each) -> each.phase() == Phase.RUNNING)
                                .thenComparing(Progress::timeMs))
                .orElse(Progress.NONE);
    }

    NodeRelease node(String id) {
        return nodes.stream()
                .filter(node -> node.node().equals(id))
                .findAny()
                .orElse(NodeRelease.unknown(id));
    }
}
