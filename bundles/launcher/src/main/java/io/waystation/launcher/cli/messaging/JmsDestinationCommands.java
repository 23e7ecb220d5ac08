package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.messaging.JmsCommands.DestinationCommand;
import io.waystation.launcher.cli.messaging.JmsCommands.Kind;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;

/** The subcommands of {@code waystation jms} that inspect and test one destination. */
final class JmsDestinationCommands {

    private JmsDestinationCommands() {}

    /** Returns one row for each header, property and body of the messages. */
    static JsonNode details(JsonNode messages) {
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < messages.size(); i++) {
            JsonNode message = messages.get(i);
            int number = i + 1;
            BiFunction<String, String, ObjectNode> row =
                    (name, type) ->
                            rows.addObject()
                                    .put("message", number)
                                    .put("name", name)
                                    .put("type", type);
            message.path("headers")
                    .forEachEntry((name, value) -> row.apply(name, "header").set("value", value));
            message.path("properties")
                    .forEachEntry((name, value) ->
                            row.apply(name, message.path("propertyTypes").path(name).asText())
                                    .set("value", value));
            row.apply("body", message.path("bodyType").asText())
                    .set("value", message.path("preview"));
        }
        return rows;
    }

    @Command(name = "show", description = "Shows a destination's figures; -1 means unknown.")
    @Request(route = "GET /jms/{kinds}/{name}")
    static final class Show extends DestinationCommand {

        @Mixin Kind kinds = new Kind();

        @Override
        protected void show(JsonNode figures) {
            List<String> columns =
                    new ArrayList<>(
                            List.of(
                                    "name",
                                    "depth",
                                    "oldestAgeMs",
                                    "enqueuedPerSecond",
                                    "dequeuedPerSecond",
                                    "consumers",
                                    "deadLettered",
                                    "expired",
                                    "enqueued",
                                    "dequeued"));
            if (!isJson() && !isPiped() && figures instanceof ObjectNode object) {
                roundRate(object, "enqueuedPerSecond");
                roundRate(object, "dequeuedPerSecond");
                columns.addAll(List.of("dropped", "evicted", "repeats"));
            }
            printOne(figures, columns.toArray(String[]::new));
        }

        private static void roundRate(ObjectNode figures, String field) {
            double rate = figures.path(field).asDouble(-1);
            figures.put(field, rate < 0 ? "-1" : String.format(Locale.ROOT, "%.1f", rate));
        }
    }

    @Command(
            name = "settings",
            description = "Shows a destination's effective settings and their sources.")
    @Request(
            route = "GET /jms/{kinds}/{name}/settings",
            columns = {"setting", "value", "source", "pattern"})
    static final class Settings extends DestinationCommand {

        @Mixin Kind kinds = new Kind();
    }

    @Command(name = "consumers", description = "Lists a destination's consumers.")
    @Request(
            route = "GET /jms/{kinds}/{name}/consumers",
            rows = "consumers",
            columns = {
                "connection",
                "clientId",
                "user",
                "address",
                "subscription",
                "unacknowledged",
                "exclusive",
                "standby",
                "selector"
            })
    static final class Consumers extends DestinationCommand {

        @Mixin Kind kinds = new Kind();

        @Override
        protected void show(JsonNode listing) {
            super.show(listing);
            JsonNode consumers = listing.path("consumers");

            if (consumers.size() < listing.path("total").asInt()) {
                err().println(
                                "Only "
                                        + consumers.size()
                                        + " of "
                                        + listing.path("total")
                                        + " consumers are listed.");
                err().flush();
            }
        }
    }

    @Command(
            name = "send",
            description =
                    "Sends a text message to a queue, which may be new, or to an existing topic.")
    @Request(route = "POST /jms/{kinds}/{name}/messages", columns = "id")
    static final class Send extends DestinationCommand {

        @Mixin Kind kinds = new Kind();

        @Parameters(index = "1", paramLabel = "TEXT", description = "Body of the message.")
        String body = "";

        @Option(
                names = "--property",
                paramLabel = "NAME[:TYPE]=VALUE",
                description =
                        "A property. TYPE is string (the default), int, long, double or boolean.")
        Map<String, String> properties = new LinkedHashMap<>();

        @Option(names = "--correlation-id", paramLabel = "ID", description = "JMSCorrelationID.")
        String correlationId = "";

        @Option(names = "--type", paramLabel = "TYPE", description = "JMSType.")
        String type = "";

        @Option(names = "--reply-to", paramLabel = "QUEUE", description = "JMSReplyTo.")
        String replyTo = "";

        @Option(
                names = "--priority",
                paramLabel = "0-9",
                defaultValue = "4",
                description = "JMSPriority (${DEFAULT-VALUE}).")
        int priority;

        @Option(
                names = "--time-to-live",
                paramLabel = "MS",
                converter = DurationIn.Milliseconds.class,
                description = "Time after which the message expires; by default it does not.")
        long timeToLiveMs;
    }
}
