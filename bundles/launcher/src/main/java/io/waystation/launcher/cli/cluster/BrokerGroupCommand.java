package io.waystation.launcher.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.lifecycle.topology.GroupLifecycleCommands;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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

    private static final String[] COLUMNS = {
        "name", "strategy", "term", "master", "inSync", "members", "minInSync", "knowledge"
    };

    @Command(name = "list", description = "Lists the broker groups.")
    @Request(route = "GET /broker-groups")
    static final class List extends RequestCommand {
        @Override
        protected void show(JsonNode groups) {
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
    @Request(
            route = "GET /broker-groups/{name}",
            rows = "replicas",
            columns = {
                "node",
                "zone",
                "address",
                "state",
                "inSync",
                "electable",
                "committed",
                "appended",
                "lagBytes"
            })
    static final class Show extends RequestCommand {

        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        String name = "";
    }

    @Command(
            name = "history",
            description = {
                "Shows a broker group's recent elections, newest first.",
                "Each has its cause, the votes, the duration of the outage and the number of"
                        + " truncated messages."
            })
    @Request(
            route = "GET /broker-groups/{name}/history",
            columns = {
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
                "cutOff"
            })
    static final class History extends RequestCommand {

        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        String name = "";
    }

    @Command(
            name = "hand-over",
            description = {
                "Transfers a group's master role to an in-sync replica.",
                "No acknowledged message is lost. Sends wait, or are forwarded, while the master"
                        + " changes."
            })
    @Request(
            route = "POST /broker-groups/{name}/hand-over",
            previewColumns = {"group", "from", "to", "obstacle"})
    static final class HandOver extends ReplicaCommand {

        @Parameters(paramLabel = "NODE", index = "1", description = "Name of the node.")
        String to = "";
    }

    @Command(
            name = "elect-unclean",
            description = {
                "Elects an out-of-sync replica when no in-sync replica is reachable.",
                "Messages that it lacks are lost, or quarantined when a replica that has them"
                        + " returns. Rejected while an election without loss is possible."
            })
    @Request(
            route = "POST /broker-groups/{name}/unclean-election",
            previewColumns = {"group", "to", "missing", "lostHeard", "lostMax", "obstacle"})
    static final class ElectUnclean extends RequestCommand {

        @Parameters(paramLabel = "GROUP", description = "Name of the broker group.")
        String name = "";

        @Option(
                names = "--on",
                paramLabel = "NODE",
                description = "The new master. Default: the most up-to-date replica.")
        String node = "";

        @ArgGroup(multiplicity = "1")
        Consent consent = new Consent();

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
            boolean isDryRun;

            @Option(names = "--yes", description = "Accepts the loss of messages.")
            boolean yes;
        }

        @Override
        protected void show(JsonNode response) {
            if (isPreview()) {
                super.show(response);
            } else {
                printOne(response, COLUMNS);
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
    @Request(
            route = "POST /broker-groups/{name}/add-replica",
            previewColumns = {"group", "node", "members", "obstacle"})
    static final class AddReplica extends ReplicaCommand {

        @Parameters(
                paramLabel = "NODE",
                index = "1",
                arity = "0..1",
                description =
                        "Default: the node with the fewest replicas in a zone that has no replica"
                                + " of the group.")
        String node = "";
    }

    @Command(
            name = "remove-replica",
            description = {
                "Removes a replica from a broker group.",
                "A master hands over first. The node keeps the data in"
                        + " its quarantine; see 'quarantine list'."
            })
    @Request(
            route = "POST /broker-groups/{name}/remove-replica",
            previewColumns = {"group", "node", "members", "obstacle"})
    static final class RemoveReplica extends ReplicaCommand {

        @Parameters(paramLabel = "NODE", index = "1", description = "Name of the node.")
        String node = "";
    }

    /**
     * Base class of commands that change a group's replica on one node, or preview the change with
     * {@code --dry-run}.
     */
    abstract static class ReplicaCommand extends RequestCommand {

        @Parameters(paramLabel = "GROUP", index = "0", description = "Name of the broker group.")
        String name = "";

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        boolean isDryRun;

        @Override
        protected void show(JsonNode response) {
            if (!isDryRun) {
                printOne(response, COLUMNS);
                return;
            }
            super.show(response);
            if (!response.path("warning").asText().isEmpty()) {
                err().println("Warning: " + response.path("warning").asText());
                err().flush();
            }
        }
    }
}
