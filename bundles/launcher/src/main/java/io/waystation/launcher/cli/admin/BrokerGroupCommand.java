package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.topology.GroupLifecycleCommands;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The {@code waystation broker-group} command and its subcommands. */
@Command(
        name = "broker-group",
        description = "Manages broker groups, their masters and their replicas.",
        subcommands = {
            BrokerGroupCommand.List.class,
            BrokerGroupCommand.Show.class,
            GroupLifecycleCommands.Create.class,
            GroupLifecycleCommands.SpreadTopics.class,
            GroupLifecycleCommands.MovePort.class,
            GroupLifecycleCommands.Delete.class,
            GroupLifecycleCommands.Resume.class,
            BrokerGroupCommand.History.class,
            BrokerGroupCommand.HandOver.class,
            BrokerGroupCommand.ElectUnclean.class,
            BrokerGroupCommand.AddReplica.class,
            BrokerGroupCommand.RemoveReplica.class
        })
public final class BrokerGroupCommand extends CommandGroup {

    private static final String PATH = "/broker-groups";
    private static final String[] COLUMNS = {
        "name", "strategy", "term", "master", "inSync", "members", "minInSync", "knowledge"
    };

    private static final String[] PREVIEW_COLUMNS = {"group", "node", "members", "obstacle"};

    @Command(name = "list", description = "Lists the broker groups.")
    static final class List extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            JsonNode groups = client.get(PATH);
            print(groups, COLUMNS);
            Set<String> all = zones(groups);
            for (JsonNode group : groups) {
                Set<String> own = zones(group);
                if (group.path("members").size() > 1 && own.size() == 1 && all.size() > 1) {
                    err().printf(
                                    "NOTE All replicas of %s are in zone %s: 'broker-group"
                                            + " add-replica' chooses a node in another one%n",
                                    group.path("name").asText(), own.iterator().next());
                }
            }
            err().flush();
        }

        /** Returns the zones that contain a reachable replica. */
        private static Set<String> zones(JsonNode groups) {
            Set<String> zones = new TreeSet<>(groups.findValuesAsText("zone"));
            zones.remove("");
            return zones;
        }
    }

    @Command(name = "show", description = "Shows the replicas of a broker group.")
    static final class Show extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String group = "";

        @Override
        public void run(ApiClient client) {
            print(
                    client.get(PATH + "/" + ApiClient.encoded(group)).path("replicas"),
                    "node",
                    "zone",
                    "address",
                    "state",
                    "inSync",
                    "electable",
                    "committed",
                    "appended",
                    "lagBytes");
        }
    }

    @Command(
            name = "history",
            description = {
                "Shows a broker group's recent elections, newest first.",
                "Each has its cause, the votes, the duration of the outage and the number of"
                        + " truncated messages."
            })
    static final class History extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String group = "";

        @Override
        public void run(ApiClient client) {
            print(
                    client.get(PATH + "/" + ApiClient.encoded(group) + "/history"),
                    "term",
                    "before",
                    "master",
                    "cause",
                    "agreed",
                    "voters",
                    "lostAt",
                    "noticedAt",
                    "electedAt",
                    "servedAt",
                    "withoutServiceMs",
                    "cutOff");
        }
    }

    @Command(
            name = "hand-over",
            description = {
                "Transfers a group's master role to an in-sync replica.",
                "No acknowledged message is lost. Sends during the transfer fail with a retryable"
                        + " error."
            })
    static final class HandOver extends ReplicaCommand {

        @Parameters(paramLabel = "NODE", index = "1", description = "Name of the node.")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            change(client, "hand-over", "to", node, "group", "from", "to", "obstacle");
        }
    }

    @Command(
            name = "elect-unclean",
            description = {
                "Elects an out-of-sync replica when no in-sync replica is reachable.",
                "Messages that it lacks are lost, or quarantined when a replica that has them"
                        + " returns. Rejected while an election without loss is possible."
            })
    static final class ElectUnclean extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        private String group = "";

        @Option(
                names = "--on",
                paramLabel = "NODE",
                description = "The new master. Default: the most up-to-date replica.")
        private String node = "";

        @ArgGroup(multiplicity = "1")
        private Consent consent = new Consent();

        /**
         * The mutually exclusive options {@code --dry-run} and {@code --yes}, one of which is
         * required.
         */
        static final class Consent {
            @Option(
                    names = "--dry-run",
                    description =
                            "Shows the missing replicas and the maximum loss without changing"
                                    + " anything.")
            private boolean isDryRun;

            @Option(names = "--yes", description = "Accepts the loss of messages.")
            @SuppressWarnings("UnusedVariable") // The value is never read; picocli only checks that
            // the option was given.
            private boolean yes;
        }

        @Override
        public void run(ApiClient client) {
            String path = PATH + "/" + ApiClient.encoded(group) + "/unclean-election";
            if (consent.isDryRun) {
                printOne(
                        client.get(path + "?node=" + ApiClient.encoded(node)),
                        "group",
                        "to",
                        "missing",
                        "lostHeard",
                        "lostMax",
                        "obstacle");
            } else {
                printOne(client.post(path, Map.of("node", node)), COLUMNS);
            }
        }
    }

    @Command(
            name = "add-replica",
            description = {
                "Adds a replica to a broker group.",
                "It copies the master's data while writes continue; 'broker-group show' reports"
                        + " when it is in sync."
            })
    static final class AddReplica extends ReplicaCommand {

        @Parameters(
                paramLabel = "NODE",
                index = "1",
                arity = "0..1",
                description =
                        "Default: the node with the fewest replicas in a zone that has no replica"
                                + " of the group.")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            change(client, "add-replica", "node", node, PREVIEW_COLUMNS);
        }
    }

    @Command(
            name = "remove-replica",
            description = {
                "Removes a replica from a broker group.",
                "A master hands over first. The node keeps the data in"
                        + " its quarantine; see 'quarantine list'."
            })
    static final class RemoveReplica extends ReplicaCommand {

        @Parameters(paramLabel = "NODE", index = "1", description = "Name of the node.")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            change(client, "remove-replica", "node", node, PREVIEW_COLUMNS);
        }
    }

    /**
     * Base class of commands that change a group's replica on one node, or preview the change with
     * {@code --dry-run}.
     */
    abstract static class ReplicaCommand extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP", index = "0", description = "Name of the broker group.")
        private String group = "";

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        private boolean isDryRun;

        /**
         * Runs an action on the broker group, or previews it with {@code --dry-run}.
         *
         * @param parameter the name of the HTTP request parameter that carries the node id
         * @param columns the fields of the preview to print as table columns
         */
        final void change(
                ApiClient client, String action, String parameter, String node, String... columns) {
            String path = PATH + "/" + ApiClient.encoded(group) + "/" + action;
            if (isDryRun) {
                String query = "?" + parameter + "=" + ApiClient.encoded(node);
                JsonNode preview = client.get(path + query);
                printOne(preview, columns);
                if (!preview.path("warning").asText().isEmpty()) {
                    err().println("Warning: " + preview.path("warning").asText());
                    err().flush();
                }
            } else {
                printOne(client.post(path, Map.of(parameter, node)), COLUMNS);
            }
        }
    }
}
