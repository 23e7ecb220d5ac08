package io.waystation.management.cluster;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The HTTP routes for nodes and zones. */
public record NodesApi(Nodes nodes, Zones zones) {

    @Endpoint(route = "GET /nodes", action = "SEE_NODES", summary = "Lists the nodes")
    List<Node> list() {
        return nodes.list();
    }

    @Endpoint(
            route = "GET /balance",
            action = "HAND_OVER",
            summary = "Previews rebalancing the masters")
    List<HandOver> previewBalance() {
        return nodes.previewBalance();
    }

    @Endpoint(
            route = "POST /balance",
            action = "HAND_OVER",
            summary = "Rebalances the masters; a failed handover has an 'obstacle'",
            lenient = true)
    List<HandOver> balance() {
        List<HandOver> results = new ArrayList<>();
        nodes.balance(results::add);
        return results;
    }

    @Endpoint(
            route = "POST /nodes/{name}/hand-over",
            action = "HAND_OVER",
            summary = "Hands over every group of which the node is master",
            lenient = true)
    List<HandOver> handOver(String name) {
        List<HandOver> results = new ArrayList<>();
        nodes.handOver(name, results::add);
        return results;
    }

    @Endpoint(
            route = "GET /nodes/{name}/drain",
            action = "DRAIN_NODE",
            summary = "Previews draining a node")
    List<HandOver> previewDrain(String name) {
        return nodes.previewDrain(name);
    }

    @Endpoint(
            route = "POST /nodes/{name}/drain",
            action = "DRAIN_NODE",
            summary = "Hands over a node's groups and excludes it from elections",
            lenient = true)
    List<HandOver> drain(String name) {
        return nodes.drain(name);
    }

    @Endpoint(
            route = "POST /nodes/{name}/undrain",
            action = "UNDRAIN_NODE",
            summary = "Makes a node electable again",
            lenient = true)
    List<Node> undrain(String name) {
        nodes.undrain(name);
        return nodes.list().stream().filter(node -> node.id().equals(name)).toList();
    }

    @Endpoint(
            route = "GET /nodes/{name}/restart",
            action = "RESTART_NODE",
            summary = "Previews the effect of a restart on each broker group")
    List<RestartEffect> previewRestart(String name) {
        return nodes.previewRestart(name);
    }

    @Endpoint(
            route = "POST /nodes/{name}/restart",
            action = "RESTART_NODE",
            summary = "Starts a restart; the node's 'startedMs' changes when it is back",
            lenient = true)
    void restart(String name, @Default("false") boolean now) {
        nodes.restart(name, now);
    }

    @Endpoint(
            route = "GET /zones",
            action = "SEE_NODES",
            summary = "Lists the zones with their nodes and client networks")
    List<Zone> listZones() {
        return zones.list();
    }

    @Endpoint(
            route = "GET /zones/{name}/networks",
            action = "CHANGE_NETWORKS",
            summary = "Previews assigning client networks to a zone")
    Map<String, List<String>> previewNetworks(String name, List<String> networks) {
        return zones.previewNetworks(name, networks);
    }

    @Endpoint(
            route = "POST /zones/{name}/networks",
            action = "CHANGE_NETWORKS",
            summary = "Replaces the client networks of a zone")
    void changeNetworks(String name, List<String> networks) {
        zones.changeNetworks(name, networks);
    }
}
