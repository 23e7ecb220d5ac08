package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.drill.api.ApiClient;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.text.Terminal;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * A command that goes through a node's console, with the permissions and into the audit log of
 * whoever calls it. Exit code 1: it was refused or did not come about.
 */
public abstract class ConsoleCommand implements Callable<Integer> {

    @Mixin private ConsoleOptions console = new ConsoleOptions();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "Request timeout (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Option(names = "--json", description = "Prints the API's JSON response instead of a table.")
    private boolean json;

    @Spec private @Nullable CommandSpec spec;

    /** What the command does. */
    public abstract void run(ApiClient client);

    @Override
    public final Integer call() throws IOException {
        Logging.mute();
        try (ApiClient client = connect()) {
            run(client);
        }
        return ExitCode.OK;
    }

    /** Signs in once more. */
    public final ApiClient connect() throws IOException {
        if (timeoutSeconds < 1) {
            throw new ParameterException(spec().commandLine(), "--timeout must be positive");
        }
        return console.connect(limit());
    }

    /**
     * Shows what came: as it is, or as a table.
     *
     * @param columns fields of each object
     */
    public final void print(JsonNode objects, String... columns) {
        if (json) {
            out().println(objects);
        } else {
            Table table = new Table(columns);
            for (JsonNode object : objects) {
                List<Object> row = new ArrayList<>();
                for (String column : columns) {
                    row.add(text(object.path(column)));
                }
                table.row(row.toArray());
            }
            out().print(table.text());
        }
        out().flush();
    }

    /** The same for a single object. */
    public final void printOne(JsonNode object, String... columns) {
        print(JsonNodeFactory.instance.arrayNode().add(object), columns);
    }

    private static String text(JsonNode value) {
        if (!value.isContainerNode()) {
            return value.asText().isEmpty() ? "-" : value.asText();
        }
        List<String> parts = new ArrayList<>();
        value.properties()
                .forEach(part -> parts.add(part.getKey() + "=" + part.getValue().asText()));
        value.elements().forEachRemaining(part -> parts.add(part.asText()));
        return parts.isEmpty() ? "-" : String.join("+", parts);
    }

    /** For each answer. */
    public final Duration limit() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    public final boolean isJson() {
        return json;
    }

    public final PrintWriter out() {
        return Terminal.guard(spec().commandLine().getOut());
    }

    /** For what is told on the way. */
    public final PrintWriter err() {
        return spec().commandLine().getErr();
    }

    private CommandSpec spec() {
        CommandSpec set = spec;
        if (set == null) {
            throw new IllegalStateException("not called by the command line");
        }
        return set;
    }
}
