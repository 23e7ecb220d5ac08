package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/**
 * The {@code waystation rate-limit} command, whose earlier name is {@code quota}, and its
 * subcommands.
 */
@Command(
        name = "rate-limit",
        description =
                "Manages rate limits, which each broker group applies separately, and the lag"
                        + " thresholds of consumer groups.",
        subcommands = {
            QuotaCommand.ListAll.class,
            QuotaCommand.Put.class,
            QuotaCommand.Delete.class
        })
public final class QuotaCommand extends CommandGroup {

    /** The options that say whose quota is meant. */
    static final class Subject {
        @Option(
                names = "--sender",
                paramLabel = "ACCESS_KEY",
                required = true,
                description =
                        "The client user whose sends are limited, or '*' for all others together.")
        private @Nullable String sender;

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                required = true,
                description = "The consumer group.")
        private String group = "";

        Map<String, ?> fields() {
            return sender == null
                    ? Map.of("kind", "CONSUME", "name", group)
                    : Map.of("kind", "SEND", "name", sender);
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the rate limits, and what they have done. Rates are per broker"
                            + " group.")
    @Request(
            route = "GET /quotas",
            columns = {
                "kind",
                "name",
                "topic",
                "messagesPerSecond",
                "backlogMessages",
                "delaySeconds",
                "state",
                "delayed",
                "refused"
            })
    static final class ListAll extends RequestCommand {}

    @Command(
            name = "set",
            description = "Creates or replaces a rate limit. Omitted numbers are not in force.")
    @Request(
            route = "PUT /quotas",
            unsent = {"sender", "group"},
            columns = {
                "kind",
                "name",
                "topic",
                "messagesPerSecond",
                "backlogMessages",
                "delaySeconds"
            })
    static final class Put extends RequestCommand {
        @Parameters(
                paramLabel = "TOPIC",
                description =
                        "Name of the topic or, with --sender, JMS destination; '*' for all"
                                + " together.")
        String topic = "";

        @ArgGroup(multiplicity = "1")
        Subject subject = new Subject();

        @Option(
                names = "--rate",
                paramLabel = "NUMBER",
                description =
                        "Messages per second in each broker group. A topic in 3 broker groups gets"
                                + " up to 3 times as many.")
        int messagesPerSecond;

        @Option(
                names = "--backlog",
                paramLabel = "NUMBER",
                description = "Unconsumed messages at which an alarm is raised.")
        int backlogMessages;

        @Option(
                names = "--delay-seconds",
                paramLabel = "NUMBER",
                converter = DurationIn.Seconds.class,
                description = "Age of the oldest unconsumed message at which an alarm is raised.")
        int delaySeconds;

        @Override
        protected Map<String, ?> computedFields() {
            return subject.fields();
        }

        @Override
        protected void show(JsonNode quota) {
            super.show(quota);
            if (messagesPerSecond > 0 && !isJson()) {
                err().println("Each broker group allows this rate separately.");
                err().flush();
            }
        }
    }

    @Command(name = "delete", description = "Deletes a rate limit.")
    @Request(
            route = "DELETE /quotas",
            unsent = {"sender", "group"})
    static final class Delete extends RequestCommand {
        @Parameters(paramLabel = "TOPIC", description = "Name of the topic, or '*'.")
        String topic = "";

        @ArgGroup(multiplicity = "1")
        Subject subject = new Subject();

        @Override
        protected Map<String, ?> computedFields() {
            return subject.fields();
        }
    }
}
