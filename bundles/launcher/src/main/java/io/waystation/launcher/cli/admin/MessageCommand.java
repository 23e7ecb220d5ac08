package io.waystation.launcher.cli.admin;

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

@Command(
        name = "message",
        description = "Single messages: show one, find some, take a delayed one back.",
        subcommands = {
            MessageCommand.Show.class,
            MessageCommand.Find.class,
            MessageCommand.Recall.class
        })
public final class MessageCommand extends CommandGroup {

    @Command(name = "show", description = "A message by the broker's id.")
    static final class Show extends ClusterCommand {

        @Parameters(paramLabel = "BROKER-ID")
        private String id = "";

        @Override
        public void run(Waystation client) {
            ReceivedMessage message = client.admin().message(id);
            if (json()) {
                out().println(MessageText.json(message));
            } else {
                MessageText.facts(message)
                        .forEach(
                                (name, value) ->
                                        out().printf("%-10s%s%n", name, Terminal.oneLine(value)));
            }
            out().flush();
        }
    }

    @Command(
            name = "recall",
            description = {
                "Takes a delayed message back that waits for its time.",
                "Exit code 1: it does not wait any more."
            })
    static final class Recall extends ClusterCommand {

        @Parameters(paramLabel = "RECALL-HANDLE", description = "As 'send --delay' printed it.")
        private String handle = "";

        @Override
        public void run(Waystation client) {
            try (Producer producer = client.producer(ProducerOptions.group("waystation-send"))) {
                producer.recall(handle);
            }
        }
    }

    @Command(name = "find", description = "Messages of a topic by a key or their sender's id.")
    static final class Find extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC")
        private String topic = "";

        @ArgGroup(multiplicity = "1")
        private By by = new By();

        @Option(
                names = "--count",
                paramLabel = "NUMBER",
                defaultValue = "32",
                description = "The most to show (${DEFAULT-VALUE}).")
        private int count;

        private static final class By {
            @Option(names = "--key", required = true, paramLabel = "KEY", description = "A key.")
            private @Nullable String key;

            @Option(names = "--id", required = true, paramLabel = "ID", description = "An id.")
            private @Nullable String id;
        }

        @Override
        public void run(Waystation client) {
            Admin admin = client.admin();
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
