package io.waystation.management.monitoring.probe;

import io.waystation.internal.health.LocalReplicas.Endpoint;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The current reports of this node and its peers, and the verdicts that they allow. Immutable. */
record ProbeReports(Map<String, ProbeReport> byNode) {
    /** The master's node and two others, so that a port's fault can be confirmed. */
    private static final int PROBERS_MIN = 3;

    /** Returns a group's open replicas, by node. */
    Map<String, Endpoint> replicas(String group) {
        Map<String, Endpoint> replicas = new TreeMap<>();
        byNode.forEach((node, report) -> {
            for (Endpoint endpoint : report.endpoints()) {
                if (endpoint.group().equals(group)) {
                    replicas.put(node, endpoint);
                }
            }
        });
        return replicas;
    }

    /** Returns whether another site serves a group. */
    boolean isMirrored(String group) {
        return replicas(group).values().stream().anyMatch(Endpoint::isMirror);
    }

    /** Returns whether a node probes a group. Its replicas do, and others if they are too few. */
    boolean isProber(String node, String group) {
        Set<String> members = replicas(group).keySet();
        return members.contains(node)
                || byNode.keySet().stream()
                        .filter(each -> !members.contains(each))
                        .sorted()
                        .limit(Math.max(0, PROBERS_MIN - members.size()))
                        .anyMatch(node::equals);
    }

    /** Returns the node that an address leads to, or an empty string if none claims it. */
    String nodeAt(String group, String address) {
        for (Map.Entry<String, Endpoint> replica : replicas(group).entrySet()) {
            if (replica.getValue().addresses().contains(address)) {
                return replica.getKey();
            }
        }
        return "";
    }

    /** Returns the results for a replica's port, at most one from each node. */
    private List<Observation> ofPort(String group, String node) {
        return byNode.values().stream()
                .flatMap(report ->
                        report.ports().stream()
                                .filter(port ->
                                        port.group().equals(group) && port.node().equals(node))
                                .limit(1))
                .toList();
    }

    /** Returns each node's evidence against a port; none if any node reaches it. */
    List<Observation> portFaults(String group, String node) {
        List<Observation> all = ofPort(group, node);
        return anyResponse(all)
                ? List.of()
                : all.stream().filter(port -> port.result().isPortFault()).toList();
    }

    boolean isUnreachable(String group, String node) {
        return portFaults(group, node).size() >= PROBERS_MIN - 1;
    }

    boolean isReachable(String group, String node) {
        List<Observation> all = ofPort(group, node);
        return anyResponse(all) && all.stream().noneMatch(port -> port.result().isPortFault());
    }

    private static boolean anyResponse(List<Observation> ports) {
        return ports.stream().anyMatch(port -> port.result().isResponse());
    }

    /** Returns the ports that were tried, and that no node has ever reached. */
    List<Observation> neverReached() {
        Map<String, List<Observation>> byAddress =
                new TreeMap<>(
                        byNode.values().stream()
                                .flatMap(report -> report.ports().stream())
                                .collect(Collectors.groupingBy(Observation::address)));
        return byAddress.values().stream()
                .filter(all ->
                        all.stream().allMatch(port -> port.result() == ProbeResult.NEVER_REACHED))
                .map(List::getFirst)
                .toList();
    }

    /**
     * Returns the result of the node that got furthest, so that one node's trouble is no outage.
     */
    Observation verdict(String group) {
        return byNode.values().stream()
                .flatMap(report -> report.groups().stream())
                .filter(each -> each.group().equals(group))
                .max(Comparator.comparingInt(each -> weight(each.result())))
                .orElse(Observation.notProbed(group));
    }

    private static int weight(ProbeResult result) {
        return switch (result) {
            case NEVER_REACHED -> 0;
            case NODE_UNREACHABLE, NO_MASTER -> 1;
            case PORT_UNREACHABLE, CERTIFICATE_REJECTED -> 2;
            case NO_RESPONSE -> 3;
            // A node whose result is pending may yet contradict the failures above.
            case NOT_PROBED, NOT_ACCEPTED -> 4;
            case REFUSED -> 5;
            case AVAILABLE -> 6;
        };
    }
}
