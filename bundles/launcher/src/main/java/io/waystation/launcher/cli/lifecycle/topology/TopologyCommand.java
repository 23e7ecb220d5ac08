package io.waystation.launcher.cli.lifecycle.topology;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import picocli.CommandLine.Command;

import java.util.stream.Collectors;

/** The command that prints the cluster topology. */
@Command(name = "topology", description = "Shows the nodes, broker groups and name servers.")
@Request(route = "GET /topology")
public final class TopologyCommand extends RequestCommand {
    @Override
    protected void show(JsonNode topology) {
        if (isJson()) {
            print(topology);
            return;
        }
        printNodes(this, topology);
        out().format("%n").flush();
        printGroups(this, topology);
        out().format(
                        "%nName servers: %s%n",
                        topology.path("nameServers")
                                .valueStream()
                                .map(JsonNode::asText)
                                .collect(Collectors.joining(";")))
                .flush();
    }

    static void printNodes(ConsoleCommand command, JsonNode topology) {
        command.print(
                topology.path("nodes"),
                "id",
                "zone",
                "host",
                "roles",
                "version",
                "reachable",
                "leaving");
    }

    static void printGroups(ConsoleCommand command, JsonNode topology) {
        command.print(
                topology.path("groups"),
                "name",
                "members",
                "strategy",
                "ports",
                "jmsHome",
                "draining");
    }
}
