package io.waystation.launcher.cli.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.Map;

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
            converter = DurationIn.Seconds.class,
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
        try (OperationWait wait = new OperationWait(this, client)) {
            if (!isDryRun) {
                apply(wait.atMost(Duration.ofSeconds(waitSeconds)));
            }
            if (!isJson()) {
                CheckCommand.describe(
                        isDryRun ? plan.path("outcome") : wait.session().get("/cluster/check"),
                        out());
            }
        }
    }

    private void apply(OperationWait wait) {
        JsonNode plan = wait.session().post(PATH, Map.of("belowMinZones", belowMinZones));
        if (!plan.path("steps").isEmpty()) {
            JsonNode _ = wait.operation(plan.path("operation").asText());
        }
    }
}
