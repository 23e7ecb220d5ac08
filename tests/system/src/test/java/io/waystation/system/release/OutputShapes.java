package io.waystation.system.release;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.drill.TestCluster;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records the structure (shape) of the API and command output, for comparison between releases. The
 * output comes from nodes that were started on a {@link Fixture}. It covers HTTP routes, JSON
 * fields with their types, table columns and metrics.
 */
final class OutputShapes {

    private static final List<String> PATHS =
            List.of(
                    "/status",
                    "/alarms",
                    "/settings",
                    "/history?last=hour",
                    "/broker-groups",
                    "/broker-groups/g1",
                    "/nodes",
                    "/nodes/n1/restart",
                    "/backups",
                    "/quarantine",
                    "/topics",
                    "/topics/Orders",
                    "/zone-traffic",
                    "/groups",
                    "/groups/Billing",
                    "/messages/Orders?key=key7",
                    "/client-users",
                    "/access-control",
                    "/plugins",
                    "/audit",
                    "/cluster",
                    "/cluster/check",
                    "/cluster/upgrade",
                    "/tls",
                    "/tokens",
                    "/users",
                    "/sessions",
                    "/audit/verify",
                    "/broker-groups/g1/retention",
                    "/topics/Orders/queues",
                    "/jms/queues",
                    "/jms/queues/KEPT",
                    "/jms/queues/KEPT/messages",
                    "/jms/subscriptions",
                    "/jms/transactions",
                    "/secrets",
                    "/quotas",
                    "/key-rotations",
                    "/client-certificates",
                    "/jms/policies",
                    "/jms/queues/KEPT/settings",
                    "/cluster-backups",
                    "/restore",
                    "/cluster-plugins",
                    "/protocol-ports",
                    "/node-settings",
                    "/quarantine-overview",
                    "/groups/Billing/lag",
                    "/topics/Orders/groups",
                    "/topic-policies",
                    "/topics/Orders/purge",
                    "/topics/Orders/broker-groups",
                    "/storage",
                    "/deleted/topic/window",
                    "/roles",
                    "/operations",
                    "/optional-plugins",
                    "/outbound",
                    "/alarms/summary",
                    "/groups/Billing/heads",
                    "/topics/Orders/summary",
                    "/topics/Timers/scheduled",
                    LevelFiveData.REMOVALS,
                    "/groups/Billing/summary",
                    "/roles/team/webhook",
                    "/topics/" + PriorityData.TOPIC,
                    "/jms/queues/" + PackedBacklog.QUEUE + "/purge");
    private static final List<String> CLUSTER_PATHS =
            List.of(
                    "/broker-groups/g1/history",
                    "/broker-groups/g1/hand-over?to=n2",
                    "/broker-groups/g1/remove-replica?node=n3",
                    "/configuration",
                    "/configuration/history",
                    "/voters",
                    "/voters/n3/remove",
                    "/topology",
                    "/configuration/groups",
                    "/zones",
                    "/replication-strategies",
                    "/configuration/effective",
                    "/cluster/probes",
                    "/cluster/load-balancer");
    private static final List<String> COMMANDS =
            List.of(
                    "topic list",
                    "topic show Orders",
                    "group list",
                    "group show Billing",
                    "broker-group list",
                    "node list",
                    "quarantine list",
                    "backup list",
                    "jms list",
                    "jms subscriptions",
                    "jms transactions",
                    "jms policies",
                    "backup history",
                    "plugin list",
                    "settings show",
                    "retention list",
                    "storage list",
                    "storage disks",
                    "operation list",
                    "retention limits Capped",
                    "retention removals Purged",
                    "rate-limit list");
    private static final List<String> CLUSTER_COMMANDS =
            List.of("broker-group history g1", "config history", "voter list");
    private static final List<String> JSON_COMMANDS =
            List.of("status", "message find Orders --key key7", "broker-group show g1");

    private static final List<String> OPTIONAL_PLUGIN_PATHS =
            List.of("/migration", "/bridges", "/bridge-brokers");
    private static final String SEND = "send Orders text";
    private static final Pattern METRIC = Pattern.compile("(waystation_\\w+)(\\{.*})? .*");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private final Set<String> lines = new TreeSet<>();

    /** The paths of empty arrays and maps, for which the shape of the elements is unknown. */
    private final Set<String> empty = new TreeSet<>();

    /**
     * Queries the nodes and records the structure of all their output. Also sends each of the
     * {@link WriteRequests} once.
     */
    OutputShapes(Fixture fixture, Deployment nodes) throws IOException, InterruptedException {
        this(fixture, nodes, true);
    }

    private OutputShapes(Fixture fixture, Deployment nodes, boolean withWrites)
            throws IOException, InterruptedException {
        if (fixture.name().equals(Fixture.SITES)) {
            addRequests(
                    nodes,
                    List.of("/dr", "/dr/nodes", "/dr/settings", "/dr/progress", "/dr/unpair"));
            addTable(nodes, "dr status");
        } else {
            addSite(nodes, withWrites);
        }
        if (fixture.hasOptionalPlugins()) {
            addRequests(nodes, OPTIONAL_PLUGIN_PATHS);
            addTable(nodes, "bridge status");
        }
        addMetrics(nodes);
    }

    /**
     * Sends the read requests again and returns a new instance with their results. The write
     * requests are not repeated; their results are copied from this instance.
     */
    OutputShapes reread(Fixture fixture, Deployment nodes)
            throws IOException, InterruptedException {
        OutputShapes next = new OutputShapes(fixture, nodes, false);
        lines.stream().filter(OutputShapes::isWrite).forEach(next.lines::add);
        empty.stream().filter(OutputShapes::isWrite).forEach(next.empty::add);
        return next;
    }

    private static boolean isWrite(String line) {
        return Stream.of("POST ", "DELETE ", "waystation " + SEND).anyMatch(line::startsWith);
    }

    private void addTables(Deployment nodes, List<String> commands) throws IOException {
        for (String command : commands) {
            addTable(nodes, command);
        }
    }

    private void addRequests(Deployment nodes, List<String> paths) throws IOException {
        try (ConsoleApi api = nodes.api()) {
            api.signIn();
            paths.forEach(path -> add("GET " + path + " $", api.get(path)));
        }
    }

    /** Adds the metrics of all nodes, because some are reported by masters only. */
    private void addMetrics(Deployment nodes) throws IOException, InterruptedException {
        for (String node : nodes.nodes()) {
            try (ConsoleApi api = new ConsoleApi(nodes.directory().resolve(node))) {
                for (String line : api.metrics().lines().toList()) {
                    Matcher sample = METRIC.matcher(line);
                    if (sample.matches()) {
                        lines.add("metric " + sample.group(1));
                        LABEL.matcher(line)
                                .results()
                                .map(label -> "metric " + sample.group(1) + " " + label.group(1))
                                .forEach(lines::add);
                    } else if (line.startsWith("# TYPE waystation_")) {
                        lines.add("metric type " + line.substring("# TYPE ".length()));
                    }
                }
            }
        }
    }

    private void addSite(Deployment nodes, boolean withWrites)
            throws IOException, InterruptedException {
        try (ConsoleApi api = nodes.api()) {
            add("POST /session $", api.signIn());
            api.get("/openapi.json")
                    .path("paths")
                    .forEachEntry((path, methods) ->
                            methods.fieldNames()
                                    .forEachRemaining(
                                            method -> lines.add("route " + path + " " + method)));
            select(nodes, PATHS, CLUSTER_PATHS)
                    .forEach(path -> add("GET " + path + " $", api.get(path)));
            if (withWrites) {
                addWrites(nodes, api);
            }
        }
        addTables(nodes, select(nodes, COMMANDS, CLUSTER_COMMANDS));
        for (String command : JSON_COMMANDS) {
            addJson(nodes, command);
        }
    }

    private void addWrites(Deployment nodes, ConsoleApi api)
            throws IOException, InterruptedException {
        if (!nodes.isStandalone()) {
            nodes.awaitStable(Deployment.FIRST);
        }
        nodes.awaitWritable();
        new WriteRequests(api, this::add).send(nodes);
        // Wait again, because the last write request may have made another node the master.
        nodes.awaitWritable();
        String receipt = nodes.run((SEND + " --json --timeout=60").split(" ", -1));
        add("waystation " + SEND + " --json $", TestCluster.JSON.readTree(receipt));
    }

    private void addTable(Deployment nodes, String command) throws IOException {
        addJson(nodes, command);
        String[] columns =
                nodes.query(command.split(" ", -1))
                        .lines()
                        .findFirst()
                        .orElse("")
                        .split(" {2,}", -1);
        for (int i = 0; i < columns.length; i++) {
            lines.add("waystation " + command + " column " + (i + 1) + " " + columns[i]);
        }
    }

    Set<String> lines() {
        return lines;
    }

    /** Returns the lines of a golden file that the current output lacks. */
    List<String> missingOf(List<String> golden) {
        return golden.stream()
                .filter(line -> !lines.contains(line) && empty.stream().noneMatch(line::startsWith))
                .toList();
    }

    private static List<String> select(
            Deployment nodes, List<String> always, List<String> inCluster) {
        return nodes.isStandalone()
                ? always
                : Stream.concat(always.stream(), inCluster.stream()).toList();
    }

    private void addJson(Deployment nodes, String command) throws IOException {
        add(
                "waystation " + command + " --json $",
                TestCluster.JSON.readTree(nodes.query((command + " --json").split(" ", -1))));
    }

    private void add(String path, JsonNode value) {
        if (value.isNull()) {
            return;
        }
        lines.add(path + " " + value.getNodeType().name().toLowerCase(Locale.ROOT));
        if (value.isContainerNode() && value.isEmpty()) {
            empty.add(path + (value.isArray() ? "[]" : ".<node>"));
        } else if (value.isArray()) {
            value.forEach(element -> add(path + "[]", element));
        } else {
            value.forEachEntry((name, field) ->
                    add(path + "." + name.replaceAll("^n?[0-9]+$", "<node>"), field));
        }
    }
}
