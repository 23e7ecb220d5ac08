package io.waystation.drlink.protocol;

import io.waystation.drlink.lease.VoteStore;
import io.waystation.spi.NodeId;

import java.util.List;
import java.util.Map;

/**
 * A node's report about itself and its replicas.
 *
 * @param hasWitness whether the node is configured with a witness, and so writes only under a site
 *     lease
 * @param votes the state of the node's voter by log id, for the logs that it has voted on since it
 *     started
 */
public record NodeReport(
        String site,
        NodeId node,
        String zone,
        boolean hasWitness,
        List<GroupReport> groups,
        Map<Long, VoteStore.Promise> votes) {}
