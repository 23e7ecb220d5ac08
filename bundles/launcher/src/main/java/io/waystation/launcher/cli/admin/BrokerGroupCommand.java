package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.api.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

@Command(
        name = "broker-group",
        description =
                "Broker groups: who is master, who is in sync; hand mastership over; add and"
                        + " remove replicas.",
        subcommands = {
            BrokerGroupCommand.List.class,
            BrokerGroupCommand.Show.class,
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

    private static final String[] PLANNED = {"group", "node", "members", "obstacle"};

    @Command(name = "list", description = "The broker groups of the cluster.")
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

        /** In which there are replicas that answer. */
        private static Set<String> zones(JsonNode groups) {
            Set<String> zones = new TreeSet<>(groups.findValuesAsText("zone"));
            zones.remove("");
            return zones;
        }
    }

    @Command(name = "show", description = "The replicas of a broker group.")
    static final class Show extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP")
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
                "The last changes of a broker group's master, the newest first: why there was",
                "another one, how many voters agreed, for how long the group took no messages, and",
                "how many messages replicas had alone and had to cut off."
            })
    static final class History extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP")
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
                "Makes another node, which is in sync, master of a group.",
                "Nothing that was acknowledged is lost; a send that meets the change is refused",
                "with a retryable code, and its retry reaches the new master."
            })
    static final class HandOver extends ReplicaCommand {

        @Parameters(paramLabel = "NODE", index = "1")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            change(client, "hand-over", "to", node, "group", "from", "to", "obstacle");
        }
    }

    @Command(
            name = "elect-unclean",
            description = {
                "Makes a replica master that may lack messages, when none can be reached that has",
                "them all. They are lost, or in quarantine when a missing replica is back. Refused",
                "while an election without loss is possible."
            })
    static final class ElectUnclean extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP")
        private String group = "";

        @Option(
                names = "--on",
                paramLabel = "NODE",
                description = "Node that shall be master; without it the one that has most.")
        private String node = "";

        @ArgGroup(multiplicity = "1")
        private Consent consent = new Consent();

        /** One of both has to be said. */
        static final class Consent {
            @Option(
                    names = "--dry-run",
                    description = "Only says who is missing, and how much is lost at most.")
            private boolean isDryRun;

            @Option(names = "--yes", description = "That the loss is accepted.")
            @SuppressWarnings("UnusedVariable") // asked for, and not asked about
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
                "Gives a group a replica on another node of the cluster. It begins empty and gets",
                "everything from the master while sends go on; 'show' says when it is in sync."
            })
    static final class AddReplica extends ReplicaCommand {

        @Parameters(
                paramLabel = "NODE",
                index = "1",
                arity = "0..1",
                description = {
                    "Without it one in a zone that has no replica of the group yet, and of those",
                    "the one with the fewest replicas."
                })
        private String node = "";

        @Override
        public void run(ApiClient client) {
            change(client, "add-replica", "node", node, PLANNED);
        }
    }

    @Command(
            name = "remove-replica",
            description = {
                "Takes the replica of a group from a node. A master hands over first. The node",
                "closes its replica some seconds later and keeps the data, as",
                "data/groups/GROUP.removed-NUMBER: delete that when nobody needs it."
            })
    static final class RemoveReplica extends ReplicaCommand {

        @Parameters(paramLabel = "NODE", index = "1")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            change(client, "remove-replica", "node", node, PLANNED);
        }
    }

    /** Does something with a group and a node, or only says whether it could be. */
    abstract static class ReplicaCommand extends ConsoleCommand {

        @Parameters(paramLabel = "GROUP", index = "0")
        private String group = "";

        @Option(names = "--dry-run", description = "Only says what it would do.")
        private boolean isDryRun;

        /**
         * @param parameter name of the node
         * @param columns of what would be done
         */
        final void change(
                ApiClient client, String what, String parameter, String node, String... columns) {
            String path = PATH + "/" + ApiClient.encoded(group) + "/" + what;
            if (isDryRun) {
                String query = "?" + parameter + "=" + ApiClient.encoded(node);
                printOne(client.get(path + query), columns);
            } else {
                printOne(client.post(path, Map.of(parameter, node)), COLUMNS);
            }
        }
    }
}
