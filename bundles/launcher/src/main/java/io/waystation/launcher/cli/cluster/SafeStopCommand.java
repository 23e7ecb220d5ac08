package io.waystation.launcher.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.node.HostNames;
import io.waystation.launcher.text.ControlCharacters;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** The {@code waystation node await-safe-stop} command. */
@Command(
        name = "await-safe-stop",
        description = {
            "Waits until this node can stop: no other node is down, catching up or stopping.",
            "Also ends if all nodes wait like this, or if the cluster has no use of this node."
        })
final class SafeStopCommand extends ConsoleCommand {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration FAILING_MAX = Duration.ofMinutes(1);
    private static final Duration UNRESOLVED_MAX = Duration.ofMinutes(1);

    @Option(
            names = "--while-resolves",
            paramLabel = "HOST",
            description =
                    "Also ends once this name has not resolved for a minute, as after an"
                            + " uninstallation.")
    private String host = "";

    @Override
    public void run(ApiClient client) {
        HostNames.shortenCache();
        long resolvedNs = System.nanoTime();
        String reported = "";
        while (System.nanoTime() - resolvedNs < UNRESOLVED_MAX.toNanos()) {
            JsonNode permit = request(client);
            if (permit.path("granted").asBoolean()) {
                out().println("The node can stop.");
                out().flush();
                return;
            }
            String nodes =
                    permit.path("waitingFor")
                            .valueStream()
                            .map(JsonNode::asText)
                            .collect(Collectors.joining(", "));
            if (!nodes.isEmpty() && !nodes.equals(reported)) {
                reported = nodes;
                err().println(
                                "Waiting to stop until these nodes are back and in sync: "
                                        + ControlCharacters.escape(nodes));
                err().flush();
            }
            // Two nodes that ask at the same moment are both refused.
            LockSupport.parkNanos(
                    INTERVAL.toNanos() + ThreadLocalRandom.current().nextLong(INTERVAL.toNanos()));
            if (host.isEmpty() || resolves()) {
                resolvedNs = System.nanoTime();
            }
        }
        out().println(
                        "The node can stop, because "
                                + ControlCharacters.escape(host)
                                + " no longer resolves.");
        out().flush();
    }

    /**
     * A failure ends the command, and a script then usually stops the node. So one is not enough.
     */
    private static JsonNode request(ApiClient client) {
        long startNs = System.nanoTime();
        while (true) {
            try {
                return client.post("/stop-permit", Map.of());
            } catch (ApiException e) {
                if (!e.isUnavailable() || System.nanoTime() - startNs > FAILING_MAX.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        }
    }

    private boolean resolves() {
        try {
            return InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
