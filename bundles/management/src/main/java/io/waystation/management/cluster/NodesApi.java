package io.waystation.management.cluster;

import io.waystation.management.Endpoint;

import java.util.ArrayList;
import java.util.List;

/** The HTTP routes for nodes and zones. */
public record NodesApi(Nodes nodes, Zones zones) {

    @Endpoint(
            route = "POST /balance",
            action = "HAND_OVER",
            summary = "Rebalances the masters; a failed handover has an 'obstacle'")
    List<HandOver> balance() {
        List<HandOver> results = new ArrayList<>();
        nodes.balance(results::add);
        return results;
    }

    @Endpoint(
            route = "POST /nodes/{name}/hand-over",
            action = "HAND_OVER",
            summary = "Hands over every group of which the node is master")
    List<HandOver> handOver(String name) {
        List<HandOver> results = new ArrayList<>();
        nodes.handOver(name, results::add);
        return results;
    }

    @Endpoint(
            route = "POST /nodes/{name}/undrain",
            action = "UNDRAIN_NODE",
            summary = "Makes a node electable again")
    List<Node> undrain(String name) {
        nodes.undrain(name);
        return nodes.list().stream().filter(node -> node.id().equals(name)).toList();
    }

    @Endpoint(
            route = "POST /zones/{name}/networks",
            action = "CHANGE_NETWORKS",
            summary = "Replaces the client networks of a zone")
    void changeNetworks(String name, List<String> networks) {
        zones.changeNetworks(name, networks);
    }
}
