package io.waystation.launcher.cli.node;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ClientAddressLines;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.Json;
import io.waystation.launcher.cli.LocalApi;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.home.StopFiles;
import io.waystation.launcher.node.HealthFile;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcher.osgi.ClientWait;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The {@code waystation status} command. */
@Command(
        name = "status",
        description = {
            "Shows the state of the local node, and the addresses for clients.",
            "Exits with 1 if it is not running."
        })
public final class StatusCommand implements Callable<Integer> {

    private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(10);

    @Spec private @Nullable CommandSpec spec;

    @Option(names = "--json", description = "Prints a JSON object instead of a table.")
    private boolean json;

    @Option(
            names = "--clients",
            negatable = true,
            description =
                    "Signs in to the node, and shows the cluster's address for each kind of client."
                            + " This is the default, except with --json.")
    private @Nullable Boolean showsClients;

    @Override
    public Integer call() throws Exception {
        Home home = GlobalOptions.of(spec).home().requireAccess();
        boolean running = NodeLock.isHeld(home);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("running", running);
        if (running) {
            Optional<NodeState> state = NodeState.read(home);
            fields.put(
                    "state",
                    state.map(NodeState::phase).map(StatusCommand::label).orElse("starting"));
            state.ifPresent(known -> describe(known, fields));
            long waitSeconds = new StopFiles(home).remainingSeconds();
            if (waitSeconds > 0) {
                fields.put("waiting", ClientWait.describe(waitSeconds));
            }
            String problem = HealthFile.read(home);
            if (!problem.isEmpty()) {
                fields.replace("state", "ready", "degraded");
                fields.put("problem", problem);
            }
            if ("ready".equals(fields.get("state"))
                    && Objects.requireNonNullElse(showsClients, !json)) {
                addClients(home, fields);
            }
        } else {
            fields.put("state", "stopped");
        }
        fields.put("home", home.root().toString());
        System.out.println(json ? Json.of(fields) : table(fields));
        return running ? ExitCode.OK : ExitCode.FAILED;
    }

    /** The node's own state is still shown if its API does not respond. */
    private void addClients(Home home, Map<String, Object> fields) {
        Logging.mute();
        try (ApiClient client = LocalApi.connect(home, CLIENTS_TIMEOUT)) {
            JsonNode addresses = client.get(ClientAddressLines.PATH);
            fields.putAll(json ? Map.of("clients", addresses) : ClientAddressLines.of(addresses));
        } catch (IOException | ApiException | StartException e) {
            fields.put(json ? "clientsError" : "clients", "unknown: " + e.getMessage());
        }
    }

    private static void describe(NodeState state, Map<String, Object> fields) {
        fields.put("node", state.node());
        fields.put("pid", state.pid());
        fields.put("version", state.version());
        fields.put("started", state.started().truncatedTo(ChronoUnit.SECONDS).toString());
        fields.put("upSeconds", Duration.between(state.started(), Instant.now()).toSeconds());
        fields.putAll(state.roles());
    }

    private static String label(NodeState.Phase phase) {
        return phase.name().toLowerCase(Locale.ROOT);
    }

    private static String table(Map<String, Object> fields) {
        StringBuilder text = new StringBuilder();
        fields.forEach((key, value) -> {
            if (!key.equals("running")) {
                text.append(text.isEmpty() ? "" : System.lineSeparator())
                        .append(String.format("%-12s%s", key, value));
            }
        });
        return text.toString();
    }
}
