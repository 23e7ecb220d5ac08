package io.waystation.management.resilience;

import java.util.List;

/**
 * The result of the resilience check. The cluster survives the loss of a node or zone if it keeps
 * every acknowledged message and resumes service automatically.
 *
 * @param passed whether the cluster survives the loss of a node and has no finding of severity
 *     ERROR
 * @param survivesZoneLoss whether the cluster survives the loss of a zone; false if it has only
 *     one. A group that is configured to pause writes after such a loss counts as surviving
 * @param nodes the number of nodes
 * @param findings the findings, ordered by severity
 */
public record ResilienceReport(
        boolean passed,
        boolean survivesNodeLoss,
        boolean survivesZoneLoss,
        int nodes,
        List<String> zones,
        List<Finding> findings) {}
