package io.waystation.drill.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The status of all nodes of a cluster, queried at about the same time. */
public record ClusterStatus(List<NodeStatus> nodes) {

    private static final ObjectMapper JSON = new ObjectMapper();

    public ClusterStatus {
        nodes = List.copyOf(nodes);
    }

    ClusterStatus ofSite(String site) {
        return new ClusterStatus(
                nodes.stream().filter(node -> node.node().startsWith(site)).toList());
    }

    /** Returns the replicas of a group. */
    public List<ReplicaStatus> replicas(String group) {
        return replicas().filter(replica -> replica.group().equals(group)).toList();
    }

    /** Returns the replicas of all groups. */
    public Stream<ReplicaStatus> replicas() {
        return nodes.stream().flatMap(node -> node.replicas().stream());
    }

    /**
     * Returns the master of a group. If a deposed master still reports itself as master, the
     * replica with the higher term is returned.
     */
    public Optional<ReplicaStatus> master(String group) {
        return replicas(group).stream()
                .filter(ReplicaStatus::isMaster)
                .max((a, b) -> Long.compareUnsigned(a.term(), b.term()));
    }

    /**
     * Formats the status as a single-line JSON object.
     *
     * @param controllerLeader the result of {@link LocalCluster#controllerLeader}
     */
    public String json(String controllerLeader) {
        ObjectNode json = JSON.createObjectNode().put("controllerLeader", controllerLeader);
        ArrayNode list = json.putArray("nodes");
        for (NodeStatus node : nodes) {
            ObjectNode entry = list.addObject();
            entry.put("node", node.node()).put("pid", node.pid()).put("state", node.state());
            entry.put("nameserver", node.nameserver());
            ArrayNode replicas = entry.putArray("replicas");
            node.replicas().forEach(replica -> write(replica, replicas.addObject()));
        }
        try {
            return JSON.writeValueAsString(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(ReplicaStatus replica, ObjectNode json) {
        json.put("group", replica.group()).put("node", replica.node());
        json.put("broker", replica.broker()).put("role", replica.role());
        json.put("term", replica.term());
        ArrayNode inSync = json.putArray("inSync");
        replica.inSync().forEach(inSync::add);
        json.put("committed", replica.committed());
    }
}
