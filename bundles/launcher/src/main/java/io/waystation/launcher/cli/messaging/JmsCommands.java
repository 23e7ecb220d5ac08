package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.AcceptLoss;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.messaging.undelete.UndeleteCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The {@code waystation jms} command and its subcommands. */
@Command(
        name = "jms",
        description =
                "Manages JMS queues, topics, policies, routes, subscriptions and in-doubt"
                        + " transactions.",
        subcommands = {
            JmsCommands.List.class,
            JmsDestinationCommands.Show.class,
            JmsDestinationCommands.Settings.class,
            JmsDestinationCommands.Consumers.class,
            JmsDestinationCommands.Send.class,
            JmsReceiveCommand.class,
            JmsCommands.Put.class,
            JmsCommands.PreviewLink.class,
            JmsCommands.Delete.class,
            JmsCommands.Browse.class,
            JmsScheduleCommands.Scheduled.class,
            JmsScheduleCommands.Cancel.class,
            JmsCommands.Purge.class,
            JmsCommands.Move.class,
            JmsRetryCommands.Retry.class,
            JmsRetryCommands.RetryDeadLetters.class,
            JmsPolicyCommands.List.class,
            JmsPolicyCommands.Put.class,
            JmsPolicyCommands.Delete.class,
            JmsPolicyCommands.Match.class,
            JmsRouteCommands.Routes.class,
            JmsRouteCommands.Put.class,
            JmsRouteCommands.Delete.class,
            JmsCommands.Subscriptions.class,
            JmsCommands.Unsubscribe.class,
            JmsCommands.Transactions.class,
            JmsCommands.Resolve.class
        })
public final class JmsCommands extends CommandGroup {

    /** The option that selects topics instead of queues. */
    static final class Kind {
        @Option(names = "--topic", description = "Applies to JMS topics instead of queues.")
        private boolean isTopic;

        /** Returns the segment of the path. */
        @Override
        public String toString() {
            return isTopic ? "topics" : "queues";
        }
    }

    /** The {@code --yes} option, which destructive commands require. */
    static final class Confirmation {
        @Option(names = "--yes", required = true, description = "Confirms the command.")
        boolean isGiven;
    }

    /** Base class of commands that operate on one destination. */
    abstract static class DestinationCommand extends RequestCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the destination.")
        String name = "";
    }

    /** Base class of commands that operate on the messages matching a selector. */
    abstract static class SelectorCommand extends DestinationCommand {
        @Option(
                names = "--selector",
                paramLabel = "SELECTOR",
                description = "Only messages that match this JMS selector.")
        String selector = "";
    }

    @Command(name = "list", description = "Lists queues or topics with depth and consumers.")
    @Request(
            route = "GET /jms/{kinds}",
            columns = {
                "name",
                "depth",
                "bytes",
                "delivering",
                "scheduled",
                "consumers",
                "rocketmqTopic"
            })
    static final class List extends RequestCommand {
        @Mixin Kind kinds = new Kind();
    }

    @Command(name = "put", description = "Creates a destination or changes its settings.")
    @Request(
            route = "PUT /jms/{kinds}/{name}",
            unsent = "settings",
            columns = {
                "name",
                "messagesMax",
                "bytesMax",
                "deliveriesMax",
                "redeliveryDelayMs",
                "rocketmqTopic"
            })
    static final class Put extends DestinationCommand {
        @Mixin Kind kinds = new Kind();

        @Parameters(
                index = "1..*",
                paramLabel = "SETTING=VALUE",
                description =
                        "messagesMax, bytesMax, deliveriesMax, redeliveryDelayMs, rocketmqTopic. An"
                            + " empty value removes the setting. rocketmqTopic grants access; see"
                            + " 'jms preview-link'.")
        Map<String, String> settings = Map.of();

        @Override
        protected Map<String, ?> computedFields() {
            Map<String, Object> request = new HashMap<>();
            Set<String> reset = new TreeSet<>();
            settings.forEach((setting, value) -> {
                if (value.isEmpty() && !setting.equals("rocketmqTopic")) {
                    reset.add(setting);
                } else {
                    request.put(setting, DurationIn.ofSetting(setting, value));
                }
            });
            if (!reset.isEmpty()) {
                request.put("reset", reset);
            }
            return request;
        }
    }

    @Command(
            name = "preview-link",
            description =
                    "Lists the client users who gain access through a link to a RocketMQ topic.")
    @Request(
            route = "GET /jms/{kinds}/{name}/link",
            columns = {
                "accessControl",
                "permitted",
                "sendToTopic",
                "readTopic",
                "sendToDestination",
                "readDestination"
            })
    static final class PreviewLink extends DestinationCommand {
        @Mixin Kind kinds = new Kind();

        @Parameters(index = "1", paramLabel = "TOPIC", description = "Name of the RocketMQ topic.")
        String rocketmqTopic = "";
    }

    @Command(
            name = "delete",
            description = {"Deletes a destination and its messages.", UndeleteCommand.HINT})
    static final class Delete extends ConsoleCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the destination.")
        String name = "";

        @Mixin Kind kinds = new Kind();

        @Mixin AcceptLoss yes = new AcceptLoss();

        @Option(
                names = "--dry-run",
                description = "Shows what would be deleted, and changes nothing.")
        boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            String path = "/jms/" + kinds + "/-?name=" + ApiClient.encoded(name);
            JsonNode destination = client.get(path);
            if (isDryRun) {
                printOne(destination, "name", "depth", "consumers");
            } else {
                client.delete(yes.applyTo(path));
            }
            if (!isJson()) {
                UndeleteCommand.printOutcome(
                        spec(),
                        isDryRun,
                        kinds.isTopic ? "jms-topic" : "jms-queue",
                        name,
                        destination.path("depth").asLong() + " messages");
            }
        }
    }

    @Command(name = "browse", description = "Shows a page of a queue without consuming it.")
    @Request(
            route = "GET /jms/queues/{name}/messages",
            unsent = "showsDetails",
            rows = "messages",
            columns = {"id", "destination", "priority", "bodyBytes", "preview", "state"})
    static final class Browse extends SelectorCommand {
        @Option(
                names = "--cursor",
                paramLabel = "CURSOR",
                description = "Cursor printed by the previous page.")
        String cursor = "";

        @Option(
                names = "--details",
                description = "Shows every header and property of each message.")
        boolean showsDetails;

        @Override
        protected void show(JsonNode page) {
            if (showsDetails && !isJson()) {
                print(
                        JmsDestinationCommands.details(page.path("messages")),
                        "message",
                        "name",
                        "type",
                        "value");
            } else {
                super.show(page);
            }
            printCursor(page, err());
        }
    }

    static void printCursor(JsonNode page, PrintWriter err) {
        if (!page.path("next").asText().isEmpty()) {
            err.println("Next page: --cursor " + page.path("next").asText());
            err.flush();
        }
    }

    @Command(
            name = "purge",
            description = {"Deletes the messages that no consumer holds.", UndeleteCommand.HINT})
    @Request(
            route = "POST /jms/{kinds}/{name}/purge",
            yes = "acceptLoss",
            unsent = "permanent",
            columns = "messages")
    static final class Purge extends SelectorCommand {
        @Option(
                names = "--permanent",
                description = "Frees the space at once. This cannot be undone.")
        boolean permanent;

        @Mixin Kind kinds = new Kind();

        @Mixin AcceptLoss yes = new AcceptLoss();

        @Option(
                names = "--dry-run",
                description = "Shows what would be deleted, and changes nothing.")
        boolean isDryRun;

        @Override
        protected Map<String, ?> computedFields() {
            return permanent && !isDryRun ? Map.of("permanent", true) : Map.of();
        }
    }

    @Command(name = "move", description = "Moves messages to another queue.")
    @Request(route = "POST /jms/queues/{name}/move", columns = "messages")
    static final class Move extends SelectorCommand {
        @Parameters(index = "1", paramLabel = "TARGET", description = "An existing queue.")
        String target = "";
    }

    @Command(name = "subscriptions", description = "Lists the subscriptions to JMS topics.")
    static final class Subscriptions extends ConsoleCommand {

        @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Only those of this topic.")
        private String topic = "";

        @Override
        public void run(ApiClient client) {
            print(
                    client.get(
                            topic.isEmpty()
                                    ? "/jms/subscriptions"
                                    : "/jms/topics/-/subscriptions?name="
                                            + ApiClient.encoded(topic)),
                    "id",
                    "topic",
                    "clientId",
                    "name",
                    "durable",
                    "depth",
                    "consumers",
                    "selector");
        }
    }

    @Command(
            name = "unsubscribe",
            description = {
                "Deletes a durable subscription and its messages.",
                UndeleteCommand.HINT
            })
    static final class Unsubscribe extends ConsoleCommand {
        @Parameters(paramLabel = "ID", description = "Subscription id, from 'jms subscriptions'.")
        long name;

        @Mixin AcceptLoss yes = new AcceptLoss();

        @Option(
                names = "--dry-run",
                description = "Shows what would be deleted, and changes nothing.")
        boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            JsonNode subscription =
                    client.get("/jms/subscriptions")
                            .valueStream()
                            .filter(each -> each.path("id").asLong() == name)
                            .findAny()
                            .orElseThrow(() ->
                                    new StartException(
                                            "There is no subscription "
                                                    + name
                                                    + "; see 'waystation jms"
                                                    + " subscriptions'"));
            if (isDryRun) {
                printOne(subscription, "topic", "name", "depth");
            } else {
                client.delete(yes.applyTo("/jms/subscriptions/" + name));
            }
            if (!isJson()) {
                String fullName =
                        subscription.path("topic").asText()
                                + "/"
                                + subscription.path("name").asText();
                UndeleteCommand.printOutcome(
                        spec(),
                        isDryRun,
                        "jms-subscription",
                        fullName,
                        subscription.path("depth").asLong() + " messages",
                        isDryRun ? "" : newestDeletion(client, fullName));
            }
        }

        /**
         * Returns the id of a name's newest deletion, or an empty string if it is unknown. The
         * subscriptions of different client ids can have the same name.
         */
        private static String newestDeletion(ApiClient client, String fullName) {
            try {
                return client.get("/deleted/jms_subscription")
                        .valueStream()
                        .filter(each -> each.path("name").asText().equals(fullName))
                        .map(each -> each.path("id").asText())
                        .findFirst()
                        .orElse("");
            } catch (ApiException e) {
                // The deletion has succeeded, so the command must not fail.
                return "";
            }
        }
    }

    @Command(name = "transactions", description = "Lists the XA branches in doubt.")
    @Request(
            route = "GET /jms/transactions",
            columns = {"xid", "state", "startedAtMs", "sends", "acknowledgements"})
    static final class Transactions extends RequestCommand {}

    @Command(
            name = "resolve",
            description = {
                "Decides an XA branch without its transaction manager.",
                "This cannot be undone."
            })
    @Request(route = "POST /jms/transactions/{name}/{decision}")
    static final class Resolve extends RequestCommand {
        /**
         * The heuristic outcome of an XA branch. The constants are lower case to match the command
         * line and the API.
         */
        enum Decision {
            commit,
            rollback,
            forget
        }

        @Parameters(index = "0", paramLabel = "XID", description = "Xid, from 'jms transactions'.")
        String name = "";

        @Parameters(index = "1", paramLabel = "DECISION", description = "${COMPLETION-CANDIDATES}.")
        Decision decision = Decision.forget;

        @Mixin Confirmation confirmation = new Confirmation();
    }
}
