package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;

import java.io.PrintWriter;

/** The {@code waystation cluster check} command. */
@Command(
        name = "check",
        description = {
            "Checks whether the cluster survives the loss of any node and of any zone.",
            "Exit code 1: it does not, a node or voter is down, or an alarm reports a fault. A"
                    + " single zone is not a failure."
        })
final class CheckCommand extends ConsoleCommand {
    @Override
    public void run(ApiClient client) {
        JsonNode report = client.get("/cluster/check");
        if (isJson()) {
            print(report);
        } else {
            describe(report, out());
        }
        if (!report.path("passed").asBoolean()) {
            throw new StartException("The check failed. Each finding names its remedy.");
        }
    }

    static void describe(JsonNode report, PrintWriter out) {
        out.println("Survives the loss of any node: " + yesOrNo(report.path("survivesNodeLoss")));
        out.println("Survives the loss of any zone: " + yesOrNo(report.path("survivesZoneLoss")));
        for (JsonNode finding : report.path("findings")) {
            out.printf(
                    "%-8s%s%n",
                    finding.path("severity").asText(), finding.path("message").asText());
        }
        out.flush();
    }

    private static String yesOrNo(JsonNode value) {
        return value.asBoolean() ? "yes" : "no";
    }
}
