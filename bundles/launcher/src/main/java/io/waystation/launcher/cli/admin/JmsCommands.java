package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.undelete.UndeleteCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The {@code waystation jms} command and its subcommands. */
@Command(
        name = "jms",
        description =
                "Manages JMS queues, topics, policies, subscriptions and in-doubt transactions.",
        subcommands = {
            JmsCommands.List.class,
            JmsDestinationCommands.Show.class,
            JmsDestinationCommands.Settings.class,
            JmsDestinationCommands.Consumers.class,
            JmsDestinationCommands.Send.class,
            JmsCommands.Put.class,
            JmsCommands.PreviewLink.class,
            JmsCommands.Delete.class,
            JmsCommands.Browse.class,
            JmsCommands.Purge.class,
            JmsCommands.Move.class,
            JmsCommands.Retry.class,
            JmsPolicyCommands.List.class,
            JmsPolicyCommands.Put.class,
            JmsPolicyCommands.Delete.class,
            JmsPolicyCommands.Match.class,
            JmsCommands.Subscriptions.class,
            JmsCommands.Unsubscribe.class,
            JmsCommands.Transactions.class,
            JmsCommands.Resolve.class
        })
public final class JmsCommands extends CommandGroup {
    private static final String QUEUES = "/jms/queues";

    static String path(String collection, String name, String action) {
        return collection + "/-" + action + "?name=" + ApiClient.encoded(name);
    }

    /** The option that selects topics instead of queues. */
    static final class Kind {
        @Option(names = "--topic", description = "Applies to JMS topics instead of queues.")
        private boolean isTopic;

        String collection() {
            return isTopic ? "/jms/topics" : QUEUES;
        }
    }

    /** The {@code --yes} option, which destructive commands require. */
    static final class Confirmation {
        @Option(names = "--yes", required = true, description = "Confirms the command.")
        boolean isGiven;
    }

    /** Base class of commands that operate on one destination. */
    abstract static class DestinationCommand extends ConsoleCommand {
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
    static final class List extends ConsoleCommand {
        @Mixin Kind kind = new Kind();

        @Override
        public void run(ApiClient client) {
            print(
                    client.get(kind.collection()),
                    "name",
                    "depth",
                    "bytes",
                    "delivering",
                    "scheduled",
                    "consumers",
                    "rocketmqTopic");
        }
    }

    @Command(name = "put", description = "Creates a destination or changes its settings.")
    static final class Put extends DestinationCommand {
        @Mixin Kind kind = new Kind();

        @Parameters(
                index = "1..*",
                paramLabel = "SETTING=VALUE",
                description =
                        "messagesMax, bytesMax, deliveriesMax, redeliveryDelayMs, rocketmqTopic. An"
                            + " empty value removes the setting. rocketmqTopic grants access; see"
                            + " 'jms preview-link'.")
        private Map<String, String> settings = Map.of();

        @Override
        public void run(ApiClient client) {
            Map<String, Object> request = new HashMap<>();
            Set<String> reset = new TreeSet<>();
            settings.forEach(
                    (setting, value) -> {
                        if (value.isEmpty() && !setting.equals("rocketmqTopic")) {
                            reset.add(setting);
                        } else {
                            request.put(setting, value);
                        }
                    });
            if (!reset.isEmpty()) {
                request.put("reset", reset);
            }
            printOne(
                    client.put(path(kind.collection(), name, ""), request),
                    "name",
                    "messagesMax",
                    "bytesMax",
                    "deliveriesMax",
                    "redeliveryDelayMs",
                    "rocketmqTopic");
        }
    }

    @Command(
            name = "preview-link",
            description =
                    "Lists the client users who gain access through a link to a RocketMQ topic.")
    static final class PreviewLink extends DestinationCommand {
        @Mixin Kind kind = new Kind();

        @Parameters(index = "1", paramLabel = "TOPIC", description = "Name of the RocketMQ topic.")
        private String topic = "";

        @Override
        public void run(ApiClient client) {
            printOne(
                    client.get(
                            path(kind.collection(), name, "/link")
                                    + "&rocketmqTopic="
                                    + ApiClient.encoded(topic)),
                    "accessControl",
                    "permitted",
                    "sendToTopic",
                    "readTopic",
                    "sendToDestination",
                    "readDestination");
        }
    }

    @Command(
            name = "delete",
            description = {"Deletes a destination and its messages.", UndeleteCommand.HINT})
    static final class Delete extends DestinationCommand {
        @Mixin Kind kind = new Kind();
        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public void run(ApiClient client) {
            client.delete(path(kind.collection(), name, ""));
        }
    }

    @Command(name = "browse", description = "Shows a page of a queue without consuming it.")
    static final class Browse extends SelectorCommand {
        @Option(
                names = "--cursor",
                paramLabel = "CURSOR",
                description = "Cursor printed by the previous page.")
        private long cursor;

        @Option(
                names = "--details",
                description = "Shows every header and property of each message.")
        private boolean showsDetails;

        @Override
        public void run(ApiClient client) {
            JsonNode page =
                    client.get(
                            path(QUEUES, name, "/messages")
                                    + "&cursor="
                                    + cursor
                                    + "&selector="
                                    + ApiClient.encoded(selector));
            if (showsDetails && !isJson()) {
                print(
                        JmsDestinationCommands.details(page.path("messages")),
                        "message",
                        "name",
                        "type",
                        "value");
            } else {
                print(
                        page.path("messages"),
                        "id",
                        "destination",
                        "priority",
                        "bodyBytes",
                        "preview");
            }
            if (!page.path("next").asText().isEmpty()) {
                err().println("Next page: --cursor " + page.path("next").asText());
                err().flush();
            }
        }
    }

    @Command(
            name = "purge",
            description = {
                "Deletes the messages that no consumer holds.",
                "This cannot be undone."
            })
    static final class Purge extends SelectorCommand {
        @Mixin Kind kind = new Kind();
        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public void run(ApiClient client) {
            printOne(
                    client.post(
                            path(kind.collection(), name, "/purge"), Map.of("selector", selector)),
                    "messages");
        }
    }

    @Command(name = "move", description = "Moves messages to another queue.")
    static final class Move extends SelectorCommand {
        @Parameters(index = "1", paramLabel = "TARGET", description = "An existing queue.")
        private String target = "";

        @Override
        public void run(ApiClient client) {
            printOne(
                    client.post(
                            path(QUEUES, name, "/move"),
                            Map.of("selector", selector, "target", target)),
                    "messages");
        }
    }

    @Command(
            name = "retry",
            description = "Returns dead letters to their original queue or subscription.")
    static final class Retry extends SelectorCommand {
        @Override
        public void run(ApiClient client) {
            printOne(
                    client.post(path(QUEUES, name, "/retry"), Map.of("selector", selector)),
                    "messages");
        }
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
                                    : path("/jms/topics", topic, "/subscriptions")),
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
        private long id;

        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public void run(ApiClient client) {
            client.delete("/jms/subscriptions/" + id);
        }
    }

    @Command(name = "transactions", description = "Lists the XA branches in doubt.")
    static final class Transactions extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            print(
                    client.get("/jms/transactions"),
                    "xid",
                    "state",
                    "startedAtMs",
                    "sends",
                    "acknowledgements");
        }
    }

    @Command(
            name = "resolve",
            description = {
                "Decides an XA branch without its transaction manager.",
                "This cannot be undone."
            })
    static final class Resolve extends ConsoleCommand {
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
        private String xid = "";

        @Parameters(index = "1", paramLabel = "DECISION", description = "${COMPLETION-CANDIDATES}.")
        private Decision decision = Decision.forget;

        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public void run(ApiClient client) {
            client.post(path("/jms/transactions", xid, "/" + decision), Map.of());
        }
    }
}
