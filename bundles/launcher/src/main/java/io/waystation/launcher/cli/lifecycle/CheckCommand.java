package io.waystation.launcher.cli.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;

import java.io.PrintWriter;

/** The {@code waystation cluster check} command. */
@Command(
        name = "check",
        description = {
            "Checks whether the cluster survives the loss of any node, of any zone and of a site,"
                    + " and whether it has recent backups.",
            "Exit code 1: it is a standalone node, it does not survive the loss of a node or zone,"
                + " a node or voter is down, or an alarm reports a fault. A single zone, a single"
                + " site or a missing backup is not a failure."
        })
@Request(route = "GET /cluster/check")
final class CheckCommand extends RequestCommand {
    @Override
    protected void show(JsonNode report) {
        if (isJson()) {
            print(report);
        } else {
            describe(report, out());
        }
        if (!report.path("passed").asBoolean()) {
            throw new StartException(explainFailure(report));
        }
    }

    private static String explainFailure(JsonNode report) {
        JsonNode findings = report.path("findings");
        if (findings.findValuesAsText("severity").contains("ERROR")
                || report.path("nodes").asInt() != 1) {
            return "The check failed. Each finding names its remedy.";
        }
        if (findings.findValuesAsText("kind").contains("SITE_WITNESS")) {
            return "The check cannot pass at a witness, which is always a single node. Run it at"
                    + " either site.";
        }
        return report.path("survivesSiteLoss").asBoolean()
                ? "The check fails only because this site has one node, whose loss needs a failover"
                        + " to the other site. It can pass with three nodes at this site."
                : "The check fails because the cluster has one node. It can pass with three nodes.";
    }

    static void describe(JsonNode report, PrintWriter out) {
        out.println("Survives the loss of any node: " + yesOrNo(report.path("survivesNodeLoss")));
        out.println("Survives the loss of any zone: " + yesOrNo(report.path("survivesZoneLoss")));
        describeSite(report, out);
        describeBackups(report, out);
        for (JsonNode finding : report.path("findings")) {
            out.printf(
                    "%-8s%s%n",
                    finding.path("severity").asText(), finding.path("message").asText());
        }
        out.flush();
    }

    /** Prints nothing for the preview of a repair, or for a witness. */
    private static void describeSite(JsonNode report, PrintWriter out) {
        boolean isAutomatic = report.path("automaticSiteFailover").asBoolean();
        String failover = isAutomatic ? "automatic" : "manual";
        String verdict =
                switch (report.path("siteLoss").asText()) {
                    case "NONE" ->
                            isAutomatic && !report.path("survivesSiteLoss").asBoolean()
                                    ? "no (no message is lost, but clients can fail at the other"
                                            + " site)"
                                    : yesOrNo(report.path("survivesSiteLoss"))
                                            + " (no message is lost; failover is "
                                            + failover
                                            + ")";
                    case "NEWEST_MESSAGES" ->
                            "no (the newest messages can be lost; failover is " + failover + ")";
                    case "UNPROTECTED" -> "no (a group has no current mirror)";
                    case "SINGLE_SITE" -> "no (there is no second site)";
                    case "UNKNOWN" -> "unknown";
                    default -> "";
                };
        if (!verdict.isEmpty()) {
            out.println("Survives the loss of a site: " + verdict);
        }
    }

    private static void describeBackups(JsonNode report, PrintWriter out) {
        String verdict =
                switch (report.path("backups").asText()) {
                    case "RECENT" -> "yes";
                    case "OLD", "MISSING" -> "no";
                    case "UNKNOWN" -> "unknown";
                    default -> "";
                };
        if (!verdict.isEmpty()) {
            out.println("Has a recent verified backup of every group: " + verdict);
        }
    }

    private static String yesOrNo(JsonNode value) {
        return value.asBoolean() ? "yes" : "no";
    }
}
