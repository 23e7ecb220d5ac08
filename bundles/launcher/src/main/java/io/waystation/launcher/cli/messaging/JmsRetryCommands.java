package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.Request;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.PrintWriter;
import java.util.function.BiConsumer;

/** The commands that retry JMS dead letters. */
final class JmsRetryCommands {

    private JmsRetryCommands() {}

    @Command(
            name = "retry",
            description = "Returns dead letters to their original queue or subscription.")
    @Request(route = "POST /jms/queues/{name}/retry", columns = "messages")
    static final class Retry extends JmsCommands.SelectorCommand {
        @Override
        protected void show(JsonNode result) {
            super.show(result);
            explain(result, err());
        }
    }

    @Command(
            name = "retry-dead-letters",
            description = "Returns the dead letters that came from a destination to it.")
    @Request(route = "POST /jms/{kinds}/{name}/retry-dead-letters", columns = "messages")
    static final class RetryDeadLetters extends JmsCommands.DestinationCommand {
        @Mixin JmsCommands.Kind kinds = new JmsCommands.Kind();

        @Override
        protected void show(JsonNode result) {
            super.show(result);
            explain(result, err());
        }
    }

    private static void explain(JsonNode result, PrintWriter err) {
        BiConsumer<String, String> report =
                (field, cause) -> {
                    if (result.path(field).asLong() > 0) {
                        err.println(
                                "Not retried, because "
                                        + cause
                                        + ": "
                                        + result.path(field).asLong());
                    }
                };
        report.accept("originDeleted", "their queue or subscription has been deleted");
        report.accept("withoutOrigin", "they were sent directly to this queue");
        report.accept("duplicates", "they are duplicates, which need 'jms retry --selector'");
        err.flush();
    }
}
