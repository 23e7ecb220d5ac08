package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.internal.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The state of a local cluster that persists between commands, stored as {@code cluster.json} in
 * the cluster's directory.
 *
 * @param secret the shared secret of the nodes
 * @param addedNodes how many nodes at the end of the list were added to the running cluster
 */
record ClusterFile(ClusterPlan plan, String secret, List<ClusterNode> nodes, int addedNodes) {

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    /**
     * The offset of the broker port from a node's first port, in clusters created by the first
     * Waystation release. That release did not store the broker port, and reserved no ports for the
     * HTTP API or RocketMQ's VIP channel.
     */
    private static final int FIRST_RELEASE_BROKER_OFFSET = 4;

    ClusterFile {
        nodes = List.copyOf(nodes);
    }

    ClusterFile(ClusterPlan plan, String secret, List<ClusterNode> nodes) {
        this(plan, secret, nodes, 0);
    }

    static Path in(Path directory) {
        return directory.resolve("cluster.json");
    }

    static ClusterFile read(Path directory) {
        Path file = in(directory);
        if (!Files.exists(file)) {
            throw new ClusterException(
                    "No cluster in " + directory + " (" + file.getFileName() + " is missing)");
        }
        try {
            JsonNode json = JSON.readTree(file.toFile());
            Map<String, String> settings = new LinkedHashMap<>();
            json.required("settings")
                    .properties()
                    .forEach(entry -> settings.put(entry.getKey(), entry.getValue().asText()));
            List<ClusterNode> nodes = new ArrayList<>();
            for (JsonNode node : json.required("nodes")) {
                nodes.add(node(directory, node));
            }
            SiteLayout sites = SiteLayout.valueOf(json.path("sites").asText(SiteLayout.ONE.name()));
            ClusterPlan plan =
                    new ClusterPlan(
                            nodes.size() / sites.names().size(),
                            json.required("groups").asInt(),
                            json.required("strategy").asText(),
                            settings,
                            sites);
            return new ClusterFile(
                    plan,
                    json.required("secret").asText(),
                    nodes,
                    json.path("addedNodes").asInt(0));
        } catch (IOException | IllegalArgumentException e) {
            throw new ClusterException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static ClusterNode node(Path directory, JsonNode json) {
        String name = json.required("node").asText();
        int firstPort = json.required("firstPort").asInt();
        JsonNode pid = json.get("pid");
        return new ClusterNode(
                name,
                directory.resolve(name),
                json.path("host").asText(ClusterNode.LOOPBACK),
                firstPort,
                json.path("brokerPort").asInt(firstPort + FIRST_RELEASE_BROKER_OFFSET),
                pid == null
                        ? null
                        : new NodeProcess(pid.asLong(), json.required("startTicks").asLong()));
    }

    /** Replaces the file atomically, so that a reader never sees a partial write. */
    void write(Path directory) {
        ObjectNode json = JSON.createObjectNode();
        json.put("strategy", plan.strategy()).put("groups", plan.groups()).put("secret", secret);
        json.put("sites", plan.sites().name()).put("addedNodes", addedNodes);
        ObjectNode settings = json.putObject("settings");
        plan.sortedSettings().forEach(settings::put);
        ArrayNode list = json.putArray("nodes");
        for (ClusterNode node : nodes) {
            ObjectNode entry = list.addObject();
            entry.put("node", node.name());
            entry.put("host", node.host()).put("firstPort", node.firstPort());
            entry.put("brokerPort", node.brokerPort());
            if (node.process() instanceof NodeProcess process) {
                entry.put("pid", process.pid()).put("startTicks", process.startTicks());
            }
        }
        try {
            DurableFiles.replace(in(directory), JSON.writeValueAsBytes(json));
        } catch (IOException e) {
            throw new ClusterException(in(directory) + " cannot be written: " + e, e);
        }
    }

    ClusterNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new ClusterException(
                                "No node "
                                        + name
                                        + "; expected one of "
                                        + String.join(", ", plan.nodeNames())));
    }

    ClusterFile with(ClusterNode changed) {
        return new ClusterFile(
                plan,
                secret,
                nodes.stream()
                        .map(node -> node.name().equals(changed.name()) ? changed : node)
                        .toList(),
                addedNodes);
    }

    /** Returns the plan without the added nodes, because adding a node moves no replica. */
    ClusterPlan initialPlan() {
        return addedNodes == 0 ? plan : plan.withNodes(plan.nodes() - addedNodes);
    }

    /** Returns a copy of this cluster state with an additional node, which has no replicas yet. */
    ClusterFile withAddedNode(ClusterNode node) {
        List<ClusterNode> more = new ArrayList<>(nodes);
        more.add(node);
        return new ClusterFile(plan.withNodes(more.size()), secret, more, addedNodes + 1);
    }

    /**
     * Returns the content of the settings file for a node that joins the cluster. The file lists
     * only the cluster's first node as a peer.
     */
    String settingsOfJoining(ClusterNode node) {
        return new ClusterFile(plan.withNodes(1), secret, List.of(nodes.getFirst(), node))
                .settingsOf(node);
    }

    /** Returns the name server list in the format that clients expect. */
    String nameServers() {
        return String.join(
                ";",
                nodes.stream()
                        .filter(node -> !node.isWitness())
                        .map(ClusterNode::nameServer)
                        .toList());
    }

    /** Returns the content of a node's {@code etc/waystation.properties}. */
    String settingsOf(ClusterNode node) {
        if (plan.sites() != SiteLayout.ONE) {
            return new LinkedSettings(this).of(node);
        }
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("node.id", node.name());
        settings.put("cluster.secret", secret);
        if (!node.host().equals(ClusterNode.LOOPBACK)) {
            settings.put("bind.address", node.host());
            settings.put("console.insecure", "true");
            settings.put("access.anonymous", "true");
        }
        settings.put("nameserver.port", Integer.toString(node.firstPort()));
        settings.put("nameserver.list", joined(nodes.stream().map(ClusterNode::nameServer)));
        settings.put("hazelcast.port", Integer.toString(node.firstPort() + 1));
        settings.put("hazelcast.list", joined(nodes.stream().map(ClusterNode::routeExchange)));
        settings.put("transport.port", Integer.toString(node.transportPort()));
        settings.put("console.port", Integer.toString(node.consolePort()));
        settings.put("broker.port", Integer.toString(node.brokerPort()));
        if (plan.strategy().equals(ClusterPlan.SINGLE)) {
            settings.put("broker.group", plan.placement().get(nodes.indexOf(node)).name());
        } else {
            settings.put(
                    "cluster.nodes",
                    joined(nodes.stream().map(each -> each.name() + "@" + each.transport())));
            settings.put(
                    "broker.groups",
                    joined(
                            plan.placement(node.site()).stream()
                                    .map(group ->
                                            group.name() + "@" + String.join("+", group.nodes()))));
        }
        settings.put("broker.strategy", plan.strategy());
        if (plan.strategy().equals("sync") && plan.placement().getFirst().nodes().size() == 1) {
            settings.put("broker.minInSync", "auto");
        }
        settings.putAll(plan.sortedSettings());
        settings.computeIfPresent(ClusterPlan.ZONES, (_, _) -> plan.zone(node.name()));
        if (plan.isVoteOnly(node.name())) {
            settings.put("node.roles", "nameserver,console");
        }
        // A node with the console serves the API on the console's port.
        if (!settings.getOrDefault("node.roles", "console").contains("console")) {
            settings.putIfAbsent("api.port", Integer.toString(node.apiPort()));
        }
        StringBuilder text = new StringBuilder();
        settings.forEach((key, value) -> text.append(key).append(" = ").append(value).append('\n'));
        return text.toString();
    }

    private static String joined(Stream<String> parts) {
        return String.join(",", parts.toList());
    }
}
