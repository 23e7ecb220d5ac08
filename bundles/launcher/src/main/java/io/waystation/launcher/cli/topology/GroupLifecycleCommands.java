package io.waystation.launcher.cli.topology;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The subcommands of {@code broker-group} that change the topology. */
public final class GroupLifecycleCommands {
    private GroupLifecycleCommands() {}

    private static String path(String group, String action) {
        return "/broker-groups/" + ApiClient.encoded(group) + "/" + action;
    }

    @Command(
            name = "create",
            description = {"Creates a broker group in the running cluster."})
    public static final class Create extends PlannedCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String name = "";

        @Option(
                names = "--members",
                paramLabel = "NODE",
                split = "[+,]",
                splitSynopsisLabel = "+",
                description =
                        "Nodes with a replica, preferred master first. Default: three nodes, across"
                                + " zones.")
        private List<String> members = new ArrayList<>();

        @Option(
                names = "--strategy",
                paramLabel = "NAME",
                description = "sync (default), async, raft, or that of a plugin.")
        private String strategy = "sync";

        @Option(
                names = "--port",
                paramLabel = "PORT",
                description = "Port on the first member. Default: the next free one.")
        private int port;

        @Override
        public void run(ApiClient client) {
            execute(
                    client,
                    path(name, "create"),
                    Map.of("members", members, "strategy", strategy, "port", port));
        }
    }

    @Command(
            name = "spread",
            description = {
                "Spreads the selected topics over three broker groups, so that RocketMQ's clients"
                        + " can retry a send on another master.",
                "Creates the missing groups. Ordering keys of the selected topics move to other"
                        + " queues. JMS destinations and all other topics stay on their groups."
            })
    public static final class SpreadCluster extends PlannedCommand {
        @Parameters(
                paramLabel = "TOPIC",
                description =
                        "Topics to spread. Without any, only future topics use the new groups.")
        private List<String> topics = new ArrayList<>();

        @Override
        public void run(ApiClient client) {
            execute(client, "/cluster/spread", Map.of("topics", topics));
        }
    }

    @Command(
            name = "spread-topics",
            description = {"Adds all unordered topics to a broker group."})
    public static final class SpreadTopics extends PlannedCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String name = "";

        @Override
        public void run(ApiClient client) {
            execute(client, path(name, "spread-topics"), Map.of());
        }
    }

    @Command(
            name = "move-port",
            description = {"Moves a broker group to another port."})
    public static final class MovePort extends PlannedCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String name = "";

        @Option(
                names = "--port",
                paramLabel = "PORT",
                description = "Port on the first member. Default: the next free one.")
        private int port;

        @Override
        public void run(ApiClient client) {
            execute(client, path(name, "move-port"), Map.of("port", port));
        }
    }

    @Command(
            name = "delete",
            description = {
                "Drains and deletes a broker group.",
                "While it has unconsumed messages, it only stops accepting new ones, and the exit"
                        + " code is 1."
            })
    public static final class Delete extends PlannedCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String name = "";

        @Option(
                names = "--force",
                description = "Discards unconsumed messages, but never JMS data.")
        private boolean force;

        @Override
        public void run(ApiClient client) {
            execute(client, path(name, "delete"), Map.of("force", force));
        }
    }

    @Command(
            name = "resume",
            description = {"Lets a draining broker group accept messages again."})
    public static final class Resume extends ConsoleCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String name = "";

        @Override
        public void run(ApiClient client) {
            JsonNode unused = client.post(path(name, "resume"), Map.of());
            TopologyCommand.printGroups(this, client.get("/topology"));
        }
    }
}
