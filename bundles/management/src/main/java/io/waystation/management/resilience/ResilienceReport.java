package io.waystation.management.resilience;

import java.util.List;

/**
 * The result of the resilience check. To survive a loss means to keep every acknowledged message
 * and to resume service automatically.
 *
 * @param passed whether the cluster survives the loss of a node and has no finding of severity
 *     ERROR
 * @param survivesZoneLoss false with a single zone; a group that is configured to pause writes
 *     survives
 * @param nodes the number of nodes
 * @param findings ordered by severity
 */
public record ResilienceReport(
        boolean passed,
        boolean survivesNodeLoss,
        boolean survivesZoneLoss,
        int nodes,
        List<String> zones,
        List<Finding> findings) {}
