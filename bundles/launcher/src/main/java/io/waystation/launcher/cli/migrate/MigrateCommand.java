package io.waystation.launcher.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@code waystation migrate} command. */
@Command(
        name = "migrate",
        description = {
            "Moves the applications of a running RocketMQ cluster here, and back, or imports the"
                    + " configuration of ActiveMQ.",
            "Requires 'waystation plugin install migration-rocketmq', or 'migration-jms' for"
                    + " ActiveMQ."
        },
        subcommands = {
            StartMigration.class,
            MigrateCommand.Rename.class,
            MigrateCommand.Status.class,
            MigrateCommand.Switch.class,
            MigrateCommand.Rollback.class,
            MigrateCommand.Finish.class,
            MigrateCommand.Cancel.class,
            ImportActiveMq.class
        })
public final class MigrateCommand extends CommandGroup {

    /** Prints the notes of a response, and fails if it has obstacles. */
    static void report(ConsoleCommand command, JsonNode response) {
        PrintWriter out = command.out();
        if (command.isJson()) {
            out.println(response);
        } else {
            response.path("notes").forEach(note -> out.println(note.asText() + "."));
        }
        out.flush();
        if (!response.path("obstacles").isEmpty()) {
            throw new StartException(
                    response.path("obstacles")
                            .valueStream()
                            .map(JsonNode::asText)
                            .collect(Collectors.joining("; ")));
        }
    }

    @Command(
            name = "rename",
            description = {
                "Renames an empty broker group whose name RocketMQ also uses.",
                "Its options are not kept. A standalone node also loses its topics and consumer"
                        + " groups."
            })
    @Request(route = "POST /migration/rename")
    static final class Rename extends RequestCommand {
        @Parameters(
                index = "0",
                paramLabel = "GROUP",
                description = "Broker group of this cluster.")
        String group = "";

        @Parameters(
                index = "1",
                paramLabel = "NEW_NAME",
                description = "A name that RocketMQ does not use.")
        String name = "";

        @Override
        protected void show(JsonNode response) {
            out().println(
                            isJson()
                                    ? response
                                    : response.path("restartRequired").asBoolean()
                                            ? "Restart this node to apply the name " + name + "."
                                            : "Renamed "
                                                    + group
                                                    + " to "
                                                    + name
                                                    + ". It listens on a new port, which clients"
                                                    + " must reach; see 'waystation broker-group"
                                                    + " show "
                                                    + name
                                                    + "'.");
            out().flush();
        }
    }

    @Command(
            name = "status",
            description = {
                "Shows where each topic is, and which clients have joined.",
                "Exits with 1 if a side cannot be observed."
            })
    @Request(route = "GET /migration")
    static final class Status extends RequestCommand {
        @Override
        protected void show(JsonNode status) {
            String problem = status.path("problem").asText();
            if (isJson()) {
                out().println(status);
            } else if (!status.path("running").asBoolean()) {
                out().println("No migration is running.");
            } else {
                out().printf(
                                "Migrating from %s to %s.%n%n",
                                status.path("from").asText(), status.path("nameServers").asText());
                print(
                        status.path("topics"),
                        "topic",
                        "writesTo",
                        "stage",
                        "ordered",
                        "backlog",
                        "waitsFor");
                if (problem.isEmpty()) {
                    out().println();
                    print(status.path("clients"), "kind", "group", "clientId", "address", "joined");
                }
            }
            out().flush();
            if (!problem.isEmpty()) {
                throw new StartException(problem);
            }
        }
    }

    /** A change with a preview and risks. */
    abstract static class Checked extends RequestCommand {
        @Option(
                names = "--dry-run",
                description =
                        "Shows the effect without changing anything. Exits with 1 if the change"
                                + " would be refused.")
        boolean isDryRun;

        @Option(
                names = "--force",
                description =
                        "Accepts the risks that --dry-run lists: messages may be missed or"
                                + " reordered.")
        boolean force;
    }

    /** An end of the migration, whose blockers have names. */
    abstract static class Ending extends Checked {
        @Option(
                names = "--waive",
                split = ",",
                paramLabel = "BLOCKER",
                description = "Accepts only the named blockers. --dry-run lists their names.")
        @Nullable List<String> waive;
    }

    /** A switch or rollback, which returns once the name servers send producers to the target. */
    abstract static class Move extends Checked {
        private static final Duration POLL = Duration.ofSeconds(1);
        private static final Duration WAIT = Duration.ofMinutes(5);

        @Parameters(
                paramLabel = "TOPIC",
                description = "Topic, a prefix followed by *, or * for all topics.")
        String topic = "";

        @Option(
                names = "--ordered",
                description =
                        "Holds back new messages until the old ones are consumed. Without --force,"
                                + " this is automatic for a topic that is known to be ordered.")
        boolean ordered;

        @Override
        public void run(ApiClient client) {
            JsonNode plan = send(client);
            report(this, plan);
            if (isDryRun) {
                return;
            }
            Set<JsonNode> topics = plan.path("topics").valueStream().collect(Collectors.toSet());
            try (OperationWait wait = new OperationWait(this, client).every(POLL).atMost(WAIT)) {
                JsonNode last =
                        wait.until(
                                session -> session.get("/migration"),
                                status -> preparing(status, topics).isEmpty(),
                                status -> preparing(status, topics));
                if (!preparing(last, topics).isEmpty()) {
                    throw new StartException(
                            "The consumers are not ready yet. The move continues; see 'waystation"
                                    + " migrate status'");
                }
            }
            if (!isJson()) {
                out().println(
                                "The routes have changed; producers follow at their next route"
                                    + " refresh. 'waystation migrate status' shows the draining,"
                                    + " and 'waystation operation wait migration' waits for its"
                                    + " end.");
                out().flush();
            }
        }

        /** Returns what the topics wait for whose producers cannot move yet. */
        private static List<String> preparing(JsonNode status, Set<JsonNode> topics) {
            String problem = status.path("problem").asText();
            return status.path("topics")
                    .valueStream()
                    .filter(each -> topics.contains(each.path("topic")))
                    .filter(each -> each.path("stage").asText().equals("PREPARING"))
                    .map(each -> problem.isEmpty() ? each.path("waitsFor").asText() : problem)
                    .distinct()
                    .toList();
        }
    }

    @Command(
            name = "switch",
            description = {
                "Sends a topic's new messages to Waystation, while RocketMQ drains.",
                "Waits up to five minutes for the consumers to be ready."
            })
    @Request(route = "POST /migration/switch")
    static final class Switch extends Move {}

    @Command(
            name = "rollback",
            description = {
                "Sends a topic's new messages to RocketMQ again, while Waystation drains.",
                "Waits up to five minutes for the consumers to be ready."
            })
    @Request(route = "POST /migration/rollback")
    static final class Rollback extends Move {}

    @Command(
            name = "finish",
            description =
                    "Copies the unread dead letters, stops serving RocketMQ's routes, and says what"
                            + " remains there.")
    @Request(route = "POST /migration/finish")
    static final class Finish extends Ending {
        @Override
        public void run(ApiClient client) {
            long deadLetters = 0;
            ObjectNode ending;
            do {
                ending = (ObjectNode) send(client);
                deadLetters += ending.path("deadLetters").asLong();
            } while (!isDryRun && !ending.path("ended").asBoolean());
            if (!isJson()) {
                out().println(
                                (isDryRun
                                                ? "Dead letters to copy: "
                                                : "The migration is finished. Dead letters copied:"
                                                        + " ")
                                        + deadLetters
                                        + ".");
            }
            report(this, ending.put("deadLetters", deadLetters));
        }
    }

    @Command(
            name = "cancel",
            description = "Ends a migration whose topics and applications are back at RocketMQ.")
    @Request(route = "POST /migration/cancel")
    static final class Cancel extends Ending {
        @Override
        protected void show(JsonNode ending) {
            report(this, ending);
        }
    }
}
