package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.text.Terminal;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;
import java.time.ZoneOffset;

/** The {@code waystation message trace} command. */
@Command(
        name = "trace",
        description = {
            "Shows the send, the store and each delivery of a message, and its state in each"
                    + " consumer group.",
            "Exits with 1 if no message is found."
        })
@Request(route = "GET /traces/{name}")
final class TraceCommand extends RequestCommand {

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    String name = "";

    @ArgGroup(multiplicity = "1")
    By by = new By();

    static final class By {
        @Option(
                names = "--key",
                required = true,
                paramLabel = "KEY",
                description = "Message key; the newest 16 messages are traced.")
        String key = "";

        @Option(
                names = "--id",
                required = true,
                paramLabel = "ID",
                description = "Producer-assigned or broker-assigned message id.")
        String id = "";
    }

    @Override
    protected void show(JsonNode result) {
        if (isJson()) {
            out().println(result);
        } else {
            result.path("messages").forEach(this::printTrace);
        }
        out().flush();
        for (JsonNode gap : result.path("gaps")) {
            err().println("waystation: warning: " + Terminal.oneLine(gap.path("message").asText()));
        }
        err().flush();
        if (result.path("messages").isEmpty()) {
            throw new StartException("No message with this id or key was found in topic " + name);
        }
    }

    private void printTrace(JsonNode trace) {
        out().printf(
                        "Message %s in topic %s%n",
                        Terminal.oneLine(text(trace, "id")),
                        Terminal.oneLine(text(trace, "topic")));
        if (!trace.path("isStored").asBoolean()) {
            out().println(
                            "It is in no queue: it is scheduled, uncommitted, was not accepted, or"
                                    + " has expired.");
        }
        if (!trace.path("isSendTraced").asBoolean()) {
            out().println(
                            "No trace record of the send: tracing was off in the producer, or its"
                                    + " records have not arrived.");
        }
        Table events =
                new Table("time", "event", "group", "host", "attempt", "ms", "result", "position");
        for (JsonNode event : trace.path("events")) {
            events.row(
                    "%1$tFT%1$tT.%1$tLZ"
                            .formatted(
                                    Instant.ofEpochMilli(event.path("atMs").asLong())
                                            .atZone(ZoneOffset.UTC)),
                    text(event, "kind"),
                    text(event, "group"),
                    text(event, "host"),
                    event.path("attempt").asInt() == 0 ? "-" : text(event, "attempt"),
                    event.path("durationMs").asLong() < 0 ? "-" : text(event, "durationMs"),
                    text(event, "result"),
                    text(event, "position"));
        }
        out().println();
        out().println(events.text());
        if (!trace.path("groups").isEmpty()) {
            Table groups = new Table("group", "state", "note");
            trace.path("groups")
                    .forEach(group ->
                            groups.row(text(group, "group"), text(group, "state"), note(group)));
            out().println(groups.text());
        }
    }

    private static String note(JsonNode group) {
        String untraced = "no trace record: tracing was off, or the records have not arrived";
        return switch (group.path("state").asText()) {
            case "FILTERED_OUT" ->
                    "filtered out by the latest subscription: " + text(group, "subscription");
            case "PENDING" -> "the offset has not passed the message";
            case "PASSED" -> "the offset has passed the message; " + untraced;
            default -> group.path("isTraced").asBoolean() ? "-" : untraced;
        };
    }

    private static String text(JsonNode object, String field) {
        String text = object.path(field).asText();
        return text.isEmpty() ? "-" : text;
    }
}
