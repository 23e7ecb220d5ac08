package io.waystation.management.monitoring.probe;

import io.waystation.internal.health.LocalReplicas;

import java.util.List;

/**
 * What one node sends to the others. Immutable.
 *
 * @param endpoints the node's own replicas
 * @param ports the results for the replicas of other nodes
 * @param groups the results for the groups, by way of their routes
 */
record ProbeReport(
        List<LocalReplicas.Endpoint> endpoints,
        List<Observation> ports,
        List<Observation> groups) {}
