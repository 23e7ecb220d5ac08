package io.waystation.launcher.cli.bridge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** The {@code waystation bridge} command and its subcommands. */
@Command(
        name = "bridge",
        description =
                "Bridges queues and topics with another JMS broker. Requires the plugin"
                        + " migration-jms.",
        subcommands = {
            RemoteBrokerCommand.class,
            BridgeCommand.Create.class,
            BridgeCommand.Status.class,
            BridgeCommand.Queues.class,
            BridgeCommand.Start.class,
            BridgeCommand.Pause.class,
            BridgeCommand.Resume.class,
            BridgeCommand.Retry.class,
            BridgeCommand.Delete.class
        })
public final class BridgeCommand extends CommandGroup {

    /** Base class of commands that print bridges, and fail unless all of them work. */
    abstract static class StatusCommand extends RequestCommand {
        private static final Set<String> HEALTHY = Set.of("RUNNING", "PAUSED", "STANDBY");

        @Override
        protected final void show(JsonNode response) {
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            for (JsonNode status : response.isArray() ? response : List.of(response)) {
                ObjectNode row = status.deepCopy();
                rows.add(isJson() ? row : row.setAll((ObjectNode) status.path("bridge")));
            }
            print(
                    rows,
                    "name",
                    "direction",
                    "kind",
                    "destination",
                    "broker",
                    "state",
                    "node",
                    "depth",
                    "rate",
                    "moved",
                    "setAside",
                    "queues",
                    "scheduled");
            rows.valueStream()
                    .filter(row -> !isJson() && HEALTHY.contains(row.path("state").asText()))
                    .filter(row -> !row.path("problem").asText().isEmpty())
                    .forEach(row ->
                            out().println(
                                            row.path("name").asText()
                                                    + ": "
                                                    + row.path("problem").asText()));
            List<String> problems =
                    rows.valueStream()
                            .filter(row -> !HEALTHY.contains(row.path("state").asText()))
                            .map(StatusCommand::describe)
                            .toList();
            if (!problems.isEmpty()) {
                throw new StartException(String.join("\n", problems));
            }
        }

        private static String describe(JsonNode row) {
            String state = row.path("state").asText();
            return "Bridge %s is %s%s. %s"
                    .formatted(
                            row.at("/bridge/name").asText(),
                            state,
                            state.equals("STOPPED") ? "" : " and keeps trying",
                            row.path("problem").asText())
                    .strip();
        }
    }

    /** Base class of commands that change one bridge. */
    abstract static class ChangeCommand extends StatusCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the bridge.")
        String name = "";
    }

    @Command(
            name = "create",
            description = {
                "Creates and starts a bridge. Requires an administrator.",
                "If it cannot connect, it keeps trying, and the exit code is 1."
            })
    @Request(route = "POST /bridges", unsent = "isTopic")
    static final class Create extends ChangeCommand {
        @Parameters(
                index = "1",
                paramLabel = "DESTINATION",
                description =
                        "Queue or topic in Waystation, or a pattern of queues such as 'ORDERS.>'.")
        String destination = "";

        @Option(
                names = "--broker",
                required = true,
                paramLabel = "BROKER",
                description = "Name of the remote broker.")
        String broker = "";

        @Option(
                names = "--direction",
                required = true,
                paramLabel = "DIRECTION",
                description = "INBOUND from the remote broker, or OUTBOUND to it.")
        String direction = "";

        @Option(names = "--topic", description = "Bridges a topic instead of a queue.")
        boolean isTopic;

        @Option(
                names = "--remote-name",
                paramLabel = "NAME",
                description = "The destination's name at the remote broker, if it differs.")
        @Nullable String remoteDestination;

        @Override
        protected Map<String, ?> computedFields() {
            return Map.of("kind", isTopic ? "TOPIC" : "QUEUE");
        }
    }

    @Command(
            name = "status",
            description =
                    "Lists the bridges; -1 is unknown. Exits with 1 unless each is running, paused"
                            + " or on standby.")
    @Request(route = "GET /bridges")
    static final class Status extends StatusCommand {}

    @Command(name = "queues", description = "Lists the queues of a bridge; -1 is unknown.")
    @Request(route = "GET /bridges/{name}/queues")
    static final class Queues extends RequestCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the bridge.")
        String name = "";

        @Override
        protected void show(JsonNode response) {
            print(response, "queue", "depth", "scheduled", "moved", "problem");
        }
    }

    @Command(
            name = "start",
            description =
                    "Starts a bridge that a restore or a promotion has stopped. Requires an"
                            + " administrator.")
    @Request(route = "POST /bridges/{name}/start")
    static final class Start extends ChangeCommand {}

    @Command(name = "pause", description = "Pauses a bridge. It still forwards replies.")
    @Request(route = "POST /bridges/{name}/pause")
    static final class Pause extends ChangeCommand {}

    @Command(name = "resume", description = "Resumes a paused bridge.")
    @Request(route = "POST /bridges/{name}/resume")
    static final class Resume extends ChangeCommand {}

    @Command(
            name = "retry",
            description = "Tries again to move the messages that a bridge has set aside.")
    @Request(route = "POST /bridges/{name}/retry")
    static final class Retry extends ChangeCommand {}

    @Command(
            name = "delete",
            description =
                    "Deletes a bridge, but not the bridged destinations. It is refused while"
                            + " anything remains to be moved. Requires an administrator.")
    @Request(route = "DELETE /bridges/{name}")
    static final class Delete extends RequestCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the bridge.")
        String name = "";

        @Option(
                names = "--force",
                description =
                        "Discards outstanding replies and the messages in its subscription, and"
                                + " leaves those that are set aside or remain at its source. If the"
                                + " remote broker is unreachable, a subscription there remains.")
        boolean force;
    }
}
