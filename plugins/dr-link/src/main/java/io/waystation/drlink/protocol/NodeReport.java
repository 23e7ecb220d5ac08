package io.waystation.drlink.protocol;

import io.waystation.spi.NodeId;

import java.util.List;

/**
 * What a node reports about itself.
 *
 * @param hasWitness whether it writes only under a site lease
 */
public record NodeReport(
        String site, NodeId node, String zone, boolean hasWitness, List<GroupReport> groups) {}
