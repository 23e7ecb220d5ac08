package io.waystation.launcher.cli.messaging;

import io.waystation.client.Admin;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.MessageText;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.text.Terminal;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;

/** The {@code waystation message} command and its subcommands. */
@Command(
        name = "message",
        description = "Shows, finds, traces and recalls individual messages.",
        subcommands = {
            MessageCommand.Show.class,
            MessageCommand.Find.class,
            TraceCommand.class,
            MessageCommand.Recall.class
        })
public final class MessageCommand extends CommandGroup {

    @Command(name = "show", description = "Shows the message with a broker-assigned id.")
    static final class Show extends ClusterCommand {

        @Parameters(paramLabel = "BROKER-ID", description = "Broker-assigned message id.")
        private String id = "";

        @Override
        public void run(Waystation client) {
            ReceivedMessage message = admin(client).message(id);
            if (json()) {
                out().println(MessageText.json(message));
            } else {
                MessageText.fields(message)
                        .forEach((name, value) ->
                                out().printf("%-10s%s%n", name, Terminal.oneLine(value)));
            }
            out().flush();
        }
    }

    @Command(
            name = "recall",
            description = {
                "Cancels a delayed message.",
                "Exits with 1 if it is no longer pending."
            })
    static final class Recall extends ClusterCommand {

        @Parameters(
                paramLabel = "RECALL-HANDLE",
                description = "Recall handle, from 'send --delay'.")
        private String handle = "";

        @Override
        public void run(Waystation client) {
            try (Producer producer = client.producer(ProducerOptions.group("waystation-send"))) {
                producer.recall(handle);
            }
        }
    }

    @Command(
            name = "find",
            description = "Finds a topic's messages by key or by producer-assigned id.")
    static final class Find extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        private String topic = "";

        @ArgGroup(multiplicity = "1")
        private By by = new By();

        @Option(
                names = "--count",
                paramLabel = "NUMBER",
                defaultValue = "32",
                description = "Maximum number of messages (${DEFAULT-VALUE}).")
        private int count;

        private static final class By {
            @Option(
                    names = "--key",
                    required = true,
                    paramLabel = "KEY",
                    description = "Message key.")
            private @Nullable String key;

            @Option(
                    names = "--id",
                    required = true,
                    paramLabel = "ID",
                    description = "Producer-assigned message id.")
            private @Nullable String id;
        }

        @Override
        public void run(Waystation client) {
            Admin admin = admin(client);
            Table table = new Table("queueId", "offset", "stored", "id", "brokerId", "body");
            String key = by.key;
            String id = by.id;
            var found =
                    key != null
                            ? admin.messagesByKey(topic, key, count)
                            : admin.messagesById(topic, id == null ? "" : id);
            for (ReceivedMessage message : found) {
                table.row(
                        message.queue().queueId(),
                        message.offset(),
                        Instant.ofEpochMilli(message.storedAtMs()).toString(),
                        message.id(),
                        message.brokerMessageId(),
                        message.text());
            }
            print(table);
        }
    }
}
