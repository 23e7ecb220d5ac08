package io.waystation.launcher.cli.rolling;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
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

    /** Like {@link #run}, but first upgrades the nodes that need an {@link UpgradeDrain}. */
    public void upgrade(
            ConsoleCommand command,
            ApiClient client,
            Restart restart,
            Consumer<RollingProgress> finish) {
        UpgradeDrain drain =
                new UpgradeDrain(command, restart.path(), Duration.ofSeconds(nodeTimeoutSeconds));
        if (isDryRun || nodeTimeoutSeconds < 1 || !drain.run(client)) {
            run(command, client, restart, finish);
            return;
        }
        try (ApiClient session = command.connect()) {
            run(command, session, restart, finish);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Previews the restart with {@code --dry-run}, and otherwise runs it and follows its progress.
     *
     * @param finish runs after the last node has restarted
     */
    public void run(
            ConsoleCommand command,
            ApiClient client,
            Restart restart,
            Consumer<RollingProgress> finish) {
        if (isDryRun) {
            String query =
                    restart.flags().entrySet().stream()
                            .map(flag -> flag.getKey() + "=" + flag.getValue())
                            .collect(Collectors.joining("&"));
            JsonNode plan = client.get(restart.path() + (query.isEmpty() ? "" : "?" + query));
            restart.show().accept(plan);
            RollingProgress.check(plan, allowDowntime);
            return;
        }
        Map<String, Object> request = new HashMap<>(restart.flags());
        request.put("allowDowntime", allowDowntime);
        request.put("nodeTimeoutSeconds", nodeTimeoutSeconds);
        JsonNode plan = client.post(restart.path(), request);
        try (RollingProgress progress =
                new RollingProgress(command, restart.path(), nodeTimeoutSeconds)) {
            restart.show().accept(progress.follow(plan, restart.interrupted()));
            finish.accept(progress);
        }
    }
}
