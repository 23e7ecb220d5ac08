package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.AcceptLoss;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.messaging.undelete.UndeleteCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

import java.util.Map;

/** The commands that list and cancel scheduled JMS messages. */
final class JmsScheduleCommands {
    private JmsScheduleCommands() {}

    /** Base class of commands that select scheduled messages. */
    abstract static class ScheduleCommand extends RequestCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NAME",
                description = "Only the messages that wait in this destination.")
        String name = "";

        @Option(names = "--topic", description = "The destination is a JMS topic.")
        boolean isTopic;

        @Option(
                names = "--selector",
                paramLabel = "SELECTOR",
                description = "Only messages that match this JMS selector.")
        String selector = "";

        String kind() {
            return isTopic ? "TOPIC" : "QUEUE";
        }
    }

    @Command(name = "scheduled", description = "Shows a page of the scheduled messages.")
    @Request(
            route = "GET /jms/scheduled",
            unsent = "isTopic",
            rows = "messages",
            columns = {"jobId", "dueAtMs", "destination", "bodyBytes", "preview"})
    static final class Scheduled extends ScheduleCommand {
        @Option(
                names = "--cursor",
                paramLabel = "CURSOR",
                description = "Cursor printed by the previous page.")
        String cursor = "";

        @Override
        protected Map<String, ?> computedFields() {
            return Map.of("kind", kind());
        }

        @Override
        protected void show(JsonNode page) {
            super.show(page);
            JmsCommands.printCursor(page, err());
        }
    }

    /** A script's unset variable must not select every message. */
    static final class JobId implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.isBlank()) {
                throw new TypeConversionException("The job id is empty");
            }
            return text;
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancels one scheduled message, or those of a destination.",
                UndeleteCommand.HINT
            })
    @Request(
            route = "POST /jms/scheduled/cancel",
            yes = "acceptLoss",
            unsent = {"isTopic", "permanent"},
            columns = "messages")
    static final class Cancel extends ScheduleCommand {
        @Option(
                names = "--job",
                paramLabel = "ID",
                converter = JobId.class,
                description = "Only the message with this job id, from 'jms scheduled'.")
        String jobId = "";

        @Option(
                names = "--permanent",
                description = "Frees the space at once. This cannot be undone.")
        boolean permanent;

        @Mixin AcceptLoss yes = new AcceptLoss();

        @Option(
                names = "--dry-run",
                description = "Shows what would be cancelled, and changes nothing.")
        boolean isDryRun;

        @Override
        protected Map<String, ?> computedFields() {
            return permanent && !isDryRun
                    ? Map.of("kind", kind(), "permanent", true)
                    : Map.of("kind", kind());
        }
    }
}
