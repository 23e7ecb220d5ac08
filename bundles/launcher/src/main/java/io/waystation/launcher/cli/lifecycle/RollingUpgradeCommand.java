package io.waystation.launcher.cli.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.lifecycle.rolling.RollingOptions;
import io.waystation.launcher.cli.lifecycle.rolling.RollingOptions.Restart;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.text.ControlCharacters;
import io.waystation.spi.cluster.FeatureLevel;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Map;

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

    @Option(names = "--all", description = "Also restarts nodes that are up to date.")
    private boolean all;

    @Mixin private RollingOptions rolling = new RollingOptions();

    @Option(
            names = "--finalize",
            description = "Raises the feature level afterwards. This rules out a downgrade.")
    private boolean isFinalizing;

    @Mixin private FinalizeOptions choices = new FinalizeOptions();

    @Override
    public void run(ApiClient client) {
        if (!isFinalizing && choices.isGiven()) {
            throw new StartException("--choose needs --finalize.");
        }
        // List the choices before any node restarts, which includes the dry run.
        List<String> unanswered = choices.unanswered(client, rollableStatus(client));
        if (isFinalizing && !unanswered.isEmpty()) {
            throw new StartException(String.join("\n", unanswered));
        }
        unanswered.forEach(err()::println);
        err().flush();
        checkPlugins(client);
        String interrupted = "The upgrade was interrupted. Run it again to restart ";
        rolling.run(
                this,
                client,
                new Restart(PATH, Map.of("all", all), interrupted, this::show),
                this::finish);
    }

    private void checkPlugins(ApiClient client) {
        List<UpgradePlugins.Loaded> added = UpgradePlugins.added(client.get("/cluster-plugins"));
        // Without --all, only the nodes whose release changes are pending.
        if (added.isEmpty() || client.get(PATH).path("pending").isEmpty()) {
            return;
        }
        List<String> refusals =
                new UpgradePlugins(Installation.find(), GlobalOptions.of(spec()).home().plugins())
                        .refusals(added, line -> err().println(ControlCharacters.escape(line)));
        err().flush();
        if (!refusals.isEmpty()) {
            throw new StartException(String.join("\n", refusals));
        }
    }

    /** Returns {@code GET /cluster}, unless the cluster is too old for a rolling upgrade. */
    private static JsonNode rollableStatus(ApiClient client) {
        JsonNode status;
        try {
            status = client.get("/cluster");
        } catch (ApiException e) {
            throw e.isNotFound() ? tooOld("this cluster runs an earlier release") : e;
        }
        int base = FeatureLevel.BASE.number();
        for (JsonNode node : status.path("nodes")) {
            if (node.path("reachable").asBoolean() && node.path("supportedLevel").asInt() < base) {
                throw tooOld("node " + node.path("node").asText() + " runs an earlier release");
            }
        }
        int level = status.path("featureLevel").asInt();
        if (level < base) {
            throw tooOld("this cluster is at feature level " + level);
        }
        return status;
    }

    private static StartException tooOld(String cause) {
        return new StartException(
                "A rolling upgrade starts from the last release, finalized at feature level %s, but %s. %s"
                        .formatted(FeatureLevel.BASE, cause, FeatureLevel.WAYS_FORWARD));
    }

    private void finish(ApiClient client) {
        JsonNode levels =
                isFinalizing ? choices.finalizeUpgrade(client, List.of()) : client.get("/cluster");
        int level = levels.path("featureLevel").asInt();
        err().println("The cluster is at feature level " + level + ".");
        if (level < levels.path("supportedLevel").asInt()) {
            err().println(
                            "A downgrade is possible until you run 'waystation cluster"
                                    + " finalize-upgrade'.");
        }
        err().flush();
    }

    private void show(JsonNode plan) {
        print(isJson() ? plan : plan.path("nodes"), "node", "running", "installed");
    }
}
