package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.text.ControlCharacters;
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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Base class of commands that call a node's HTTP API. Calls use the caller's permissions and are
 * audited under the caller's name. The exit code is 1 if the request is rejected or fails.
 */
public abstract class ConsoleCommand implements Callable<Integer> {
    private static final Set<String> EPOCH_COLUMNS =
            Set.of(
                    "createdMs",
                    "startedMs",
                    "lastUsedMs",
                    "expiresMs",
                    "untilMs",
                    "dueAtMs",
                    "storedAtMs",
                    "firstAtMs",
                    "lastAtMs");

    @Mixin private ConsoleOptions console = new ConsoleOptions();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            defaultValue = "60",
            description = "Request timeout (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Option(names = "--json", description = "Prints the API's JSON response instead of a table.")
    private boolean json;

    @Spec private @Nullable CommandSpec spec;

    /** Runs the command with a signed-in client. */
    public abstract void run(ApiClient client);

    @Override
    public final Integer call() throws IOException {
        Logging.mute();
        try (ApiClient client = connect()) {
            run(client);
            if (!client.unknownBrokerGroups().isEmpty()) {
                String omission = Commands.omission(client.unknownBrokerGroups());
                err().println("waystation: warning: " + ControlCharacters.escape(omission));
                err().flush();
            }
        }
        return ExitCode.OK;
    }

    /** Signs in to the node's HTTP API and returns a new client. */
    public final ApiClient connect() throws IOException {
        if (timeoutSeconds < 1) {
            throw new ParameterException(spec().commandLine(), "--timeout must be positive");
        }
        return console.connect(timeout());
    }

    /**
     * Prints an array of objects as a table, or unchanged with {@code --json}.
     *
     * @param columns the fields to show for each object
     */
    public final void print(JsonNode objects, String... columns) {
        if (json) {
            out().println(objects);
        } else {
            Table table = new Table(Stream.of(columns).map(this::heading).toArray(String[]::new));
            for (JsonNode object : objects) {
                List<Object> row = new ArrayList<>();
                for (String column : columns) {
                    row.add(cell(column, object.path(column)));
                }
                table.row(row.toArray());
            }
            out().print(table.text());
        }
        out().flush();
    }

    /** Prints a single object as a one-row table, or as a one-element array with {@code --json}. */
    public final void printOne(JsonNode object, String... columns) {
        print(JsonNodeFactory.instance.arrayNode().add(object), columns);
    }

    /** Scripts get the API's numbers instead. */
    private boolean isShownAsTime(String column) {
        return EPOCH_COLUMNS.contains(column) && !isPiped();
    }

    private String heading(String column) {
        return isShownAsTime(column) ? column.replaceFirst("Ms$", "") : column;
    }

    private String cell(String column, JsonNode value) {
        return isShownAsTime(column) ? Table.time(value, "-") : text(value);
    }

    private String text(JsonNode value) {
        if (!value.isContainerNode()) {
            return value.asText().isEmpty() ? "-" : value.asText();
        }
        List<String> parts = new ArrayList<>();
        if (value.isObject()) {
            value.properties()
                    .forEach(part -> parts.add(part.getKey() + "=" + part.getValue().asText()));
        } else {
            value.forEach(part -> parts.add(part.asText()));
        }
        // A value such as PUB|SUB is hard to tell from the next key after a plus sign.
        String separator = value.isObject() && !isPiped() ? ", " : "+";
        return parts.isEmpty() ? "-" : String.join(separator, parts);
    }

    /** Returns the timeout for each request. */
    public final Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    /** Returns whether the output goes to a pipe or file, whose format scripts rely on. */
    public final boolean isPiped() {
        return GlobalOptions.of(spec).isPiped();
    }

    public final boolean isJson() {
        return json;
    }

    public final PrintWriter out() {
        return Terminal.guard(spec().commandLine().getOut());
    }

    /** Returns the writer for progress messages and warnings. */
    public final PrintWriter err() {
        return spec().commandLine().getErr();
    }

    /** Returns the model of this command, which holds its parsed arguments. */
    protected final CommandSpec spec() {
        CommandSpec set = spec;
        if (set == null) {
            throw new IllegalStateException("not called by the command line");
        }
        return set;
    }
}
