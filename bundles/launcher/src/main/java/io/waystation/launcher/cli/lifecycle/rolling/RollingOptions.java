package io.waystation.launcher.cli.lifecycle.rolling;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The options and the flow of the commands that restart the nodes one at a time. */
public final class RollingOptions {
    @Option(
            names = "--allow-downtime",
            description = "Proceeds even if a restart interrupts the service.")
    private boolean allowDowntime;

    @Option(
            names = "--node-timeout",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            defaultValue = "300",
            description = "How long a node may take to restart and catch up (${DEFAULT-VALUE}).")
    private int nodeTimeoutSeconds;

    @Option(
            names = "--dry-run",
            description = "Changes nothing; exits with 1 if the restart would be refused.")
    private boolean isDryRun;

    /**
     * One kind of rolling restart.
     *
     * @param path the route, whose GET previews the restart and whose POST starts it
     * @param flags further parameters of both requests
     * @param interrupted the beginning of the error that lists the nodes that were not restarted
     * @param show prints the plan
     */
    public record Restart(
            String path, Map<String, Boolean> flags, String interrupted, Consumer<JsonNode> show) {}

    /**
     * Previews the restart with {@code --dry-run}, and otherwise runs it and follows its progress.
     *
     * @param finish runs after the last node has restarted
     */
    public void run(
            ConsoleCommand command, ApiClient client, Restart restart, Consumer<ApiClient> finish) {
        if (isDryRun) {
            String query =
                    restart.flags().entrySet().stream()
                            .map(flag -> flag.getKey() + "=" + flag.getValue())
                            .collect(Collectors.joining("&"));
            JsonNode plan = client.get(restart.path() + (query.isEmpty() ? "" : "?" + query));
            restart.show().accept(plan);
            check(plan);
            return;
        }
        Map<String, Object> request = new HashMap<>(restart.flags());
        request.put("allowDowntime", allowDowntime);
        request.put("nodeTimeoutSeconds", nodeTimeoutSeconds);
        JsonNode plan = client.post(restart.path(), request);
        try (OperationWait wait =
                new OperationWait(command, client)
                        .every(Duration.ofSeconds(1))
                        .tolerating(Duration.ofSeconds(nodeTimeoutSeconds))) {
            JsonNode status =
                    wait.until(
                            session -> session.get(restart.path()),
                            each -> hasEnded(each, plan),
                            each -> List.of(each.at("/progress/message").asText()));
            if (!status.path("pending").isEmpty()) {
                throw new StartException(restart.interrupted() + join(status.path("pending")));
            }
            restart.show().accept(status);
            finish.accept(wait.session());
        }
    }

    /** Throws if the cluster would refuse a previewed plan. */
    private void check(JsonNode plan) {
        if (!plan.path("problems").isEmpty()) {
            throw new StartException(join(plan.path("problems")));
        }
        if (!allowDowntime && !plan.path("interrupting").isEmpty()) {
            throw new StartException(
                    "Restarting these nodes interrupts the service and needs --allow-downtime: "
                            + join(plan.path("interrupting")));
        }
    }

    private static boolean hasEnded(JsonNode status, JsonNode started) {
        String phase = status.at("/progress/phase").asText();
        if (phase.equals("RUNNING")) {
            return false;
        }
        if (phase.equals("FAILED")
                && status.at("/progress/timeMs").asLong()
                        >= started.at("/progress/timeMs").asLong()) {
            throw new StartException(status.at("/progress/message").asText());
        }
        if (!status.path("problems").isEmpty()) {
            throw new OperationWait.Unknown(
                    "The cluster did not recover. " + join(status.path("problems")));
        }
        return true;
    }

    private static String join(JsonNode texts) {
        return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(" "));
    }
}
