package io.waystation.launcher.cli.messaging;

import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.messaging.JmsCommands.Confirmation;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;

/** The subcommands of {@code waystation jms} for the routes between destinations. */
final class JmsRouteCommands {

    private JmsRouteCommands() {}

    /** Base class of commands that operate on one route. */
    abstract static class RouteCommand extends RequestCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the route.")
        String name = "";
    }

    @Command(name = "routes", description = "Lists the routes between destinations.")
    @Request(
            route = "GET /jms/routes",
            columns = {"name", "mode", "from", "to", "selector"})
    static final class Routes extends RequestCommand {}

    @Command(
            name = "put-route",
            description = "Creates or replaces a route, which grants access to its destinations.")
    @Request(
            route = "PUT /jms/routes/{name}",
            previewRoute = "POST /jms/routes/{name}/preview",
            columns = {"name", "mode", "from", "to", "selector"},
            previewColumns = {"accessControl", "permitted", "sendToTargets", "readSource"})
    static final class Put extends RouteCommand {
        @Parameters(
                index = "1",
                paramLabel = "MODE",
                description = "forward, or copy if the message also stays in its destination.")
        String mode = "";

        @Parameters(
                index = "2",
                paramLabel = "FROM",
                description = "queue://NAME or topic://NAME. The name can be a pattern, in quotes.")
        String from = "";

        @Parameters(
                index = "3..*",
                arity = "1..*",
                paramLabel = "TO",
                description =
                        "queue://NAME or topic://NAME; or the queues of a virtual topic, such as"
                                + " 'queue://Consumer.*.{name}'.")
        List<String> to = List.of();

        @Option(
                names = "--selector",
                paramLabel = "SELECTOR",
                description = "Only messages that match this JMS selector.")
        String selector = "";

        @Option(
                names = "--dry-run",
                description = "Checks the route, and lists the client users who gain access.")
        boolean isDryRun;
    }

    @Command(name = "delete-route", description = "Deletes a route. Its destinations stay.")
    @Request(route = "DELETE /jms/routes/{name}")
    static final class Delete extends RouteCommand {
        @Mixin Confirmation confirmation = new Confirmation();
    }
}
