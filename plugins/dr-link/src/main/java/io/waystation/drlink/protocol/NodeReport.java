package io.waystation.drlink.protocol;

import io.waystation.spi.NodeId;

import java.util.List;

/**
 * A node's report about itself and its replicas.
 *
 * @param hasWitness whether the node is configured with a witness, and so writes only under a site
 *     lease
 */
public record NodeReport(
        String site, NodeId node, String zone, boolean hasWitness, List<GroupReport> groups) {}
