package io.waystation.launcher.cli.topology;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Base class of commands that change the cluster topology. Each uses one API path: GET previews the
 * change, and POST applies it.
 */
abstract class PlannedCommand extends ConsoleCommand {
    @Option(
            names = "--dry-run",
            description =
                    "Shows the steps without changing anything. Exits with 1 if the change would be"
                            + " refused.")
    boolean isDryRun;

    /** Previews or applies the change, and prints its steps. */
    final void execute(ApiClient client, String path, Map<String, Object> request) {
        JsonNode plan = isDryRun ? client.get(path + query(request)) : client.post(path, request);
        PrintWriter out = out();
        if (isJson()) {
            out.println(plan);
        } else if (plan.path("steps").isEmpty()) {
            out.println("Nothing to do.");
        } else {
            plan.path("steps").forEach(step -> out.println(step.path("text").asText()));
        }
        out.flush();
        if (!plan.path("obstacles").isEmpty()) {
            throw new StartException(
                    plan.path("obstacles")
                            .valueStream()
                            .map(JsonNode::asText)
                            .collect(Collectors.joining("; ")));
        }
    }

    private static String query(Map<String, Object> request) {
        return request.entrySet().stream()
                .map(field -> field.getKey() + "=" + ApiClient.encoded(text(field.getValue())))
                .collect(Collectors.joining("&", "?", ""));
    }

    private static String text(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }
}
