package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The {@code waystation cluster upgrade} command. A node coordinates the upgrade, and this command
 * polls its progress.
 */
@Command(
        name = "upgrade",
        description = {
            "Restarts the nodes, one at a time, into the release that is installed on them.",
            "Stops at the first node that does not recover (exit code 1). Run it again to continue."
        })
final class RollingUpgradeCommand extends ConsoleCommand {
    private static final String PATH = "/cluster/upgrade";
    private static final long POLL_NS = TimeUnit.SECONDS.toNanos(1);

    @Option(names = "--all", description = "Also restarts nodes that are up to date.")
    private boolean all;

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
            names = "--finalize",
            description = "Raises the feature level afterwards. This rules out a downgrade.")
    private boolean isFinalizing;

    @Option(
            names = "--dry-run",
            description = "Changes nothing; exits with 1 if the upgrade would be refused.")
    private boolean isDryRun;

    /**
     * The client used for polling. Reset to null after a failed request, because sessions end when
     * the coordinating node restarts.
     */
    private @Nullable ApiClient session;

    @Override
    public void run(ApiClient client) {
        if (isDryRun) {
            preview(client.get(PATH + "?all=" + all));
            return;
        }
        JsonNode plan =
                client.post(
                        PATH,
                        Map.of(
                                "all",
                                all,
                                "allowDowntime",
                                allowDowntime,
                                "nodeTimeoutSeconds",
                                nodeTimeoutSeconds));
        try {
            show(follow(plan));
            finish(Objects.requireNonNull(session));
        } finally {
            disconnect();
        }
    }

    private void preview(JsonNode plan) {
        show(plan);
        if (!plan.path("problems").isEmpty()) {
            throw new StartException(join(plan.path("problems")));
        }
        if (!allowDowntime && !plan.path("interrupting").isEmpty()) {
            throw new StartException(
                    "Restarting these nodes interrupts the service and needs --allow-downtime: "
                            + join(plan.path("interrupting")));
        }
    }

    private JsonNode follow(JsonNode plan) {
        String step = "";
        String problem = "";
        long coordinatedNs = System.nanoTime();
        while (System.nanoTime() - coordinatedNs < TimeUnit.SECONDS.toNanos(nodeTimeoutSeconds)) {
            LockSupport.parkNanos(POLL_NS);
            JsonNode status;
            try {
                session = session == null ? connect() : session;
                status = session.get(PATH);
            } catch (IOException | StartException | ApiException restarting) {
                problem = String.valueOf(restarting.getMessage());
                disconnect();
                continue;
            }
            String message = status.at("/progress/message").asText();
            String phase = status.at("/progress/phase").asText();
            boolean isOfThisRun =
                    status.at("/progress/timeMs").asLong() >= plan.at("/progress/timeMs").asLong();
            if (phase.equals("RUNNING")) {
                coordinatedNs = System.nanoTime();
                if (!message.equals(step)) {
                    printProgress(message);
                }
                step = message;
            } else if (phase.equals("FAILED") && isOfThisRun) {
                throw new StartException(message);
            } else if (!status.path("problems").isEmpty()) {
                problem = join(status.path("problems"));
            } else if (status.path("pending").isEmpty()) {
                return status;
            } else {
                throw new StartException(
                        "The upgrade was interrupted. Run it again to restart "
                                + join(status.path("pending")));
            }
        }
        throw new StartException(
                "The cluster did not recover within %d s. %s"
                        .formatted(nodeTimeoutSeconds, problem));
    }

    private void finish(ApiClient client) {
        JsonNode levels =
                isFinalizing
                        ? client.post("/cluster/finalize-upgrade", Map.of())
                        : client.get("/cluster");
        int level = levels.path("featureLevel").asInt();
        printProgress("The cluster is at feature level " + level + ".");
        if (level < levels.path("supportedLevel").asInt()) {
            printProgress(
                    "A downgrade is possible until you run 'waystation cluster finalize-upgrade'.");
        }
    }

    private void disconnect() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    private void show(JsonNode plan) {
        print(isJson() ? plan : plan.path("nodes"), "node", "running", "installed");
    }

    private void printProgress(String line) {
        err().println(line);
        err().flush();
    }

    private static String join(JsonNode texts) {
        return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(" "));
    }
}
