package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The {@code waystation cluster repair} command. */
@Command(
        name = "repair",
        description = {
            "Makes the cluster resilient with the nodes that it has.",
            "Chooses voters, adds replicas, sets minInSync and minZones, and balances the masters."
        })
final class RepairCommand extends ConsoleCommand {
    private static final String PATH = "/cluster/repair";

    @Option(
            names = "--below-min-zones",
            paramLabel = "CHOICE",
            description =
                    "With two zones: the surviving one keeps writing (degrade) or not (refuse).")
    private String belowMinZones = "";

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "3600",
            description = "How long to wait for new replicas to catch up (${DEFAULT-VALUE}).")
    private int waitSeconds;

    @Option(names = "--dry-run", description = "Shows the changes and their outcome only.")
    private boolean isDryRun;

    @Override
    public void run(ApiClient client) {
        JsonNode plan = client.get(PATH + "?belowMinZones=" + ApiClient.encoded(belowMinZones));
        print(isJson() ? plan : plan.path("steps"), "group", "setting", "before", "after");
        if (!plan.path("obstacle").asText().isEmpty()) {
            throw new StartException(plan.path("obstacle").asText());
        }
        if (!isDryRun) {
            apply(client);
        }
        if (!isJson()) {
            CheckCommand.describe(
                    isDryRun ? plan.path("outcome") : client.get("/cluster/check"), out());
        }
    }

    private void apply(ApiClient client) {
        long startNs = System.nanoTime();
        while (!client.post(PATH, Map.of("belowMinZones", belowMinZones)).path("steps").isEmpty()) {
            if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(waitSeconds)) {
                throw new StartException(
                        "The repair is not complete. Run the command again to continue it.");
            }
            err().println("Waiting for replicas and voters to catch up");
            err().flush();
        }
    }
}
