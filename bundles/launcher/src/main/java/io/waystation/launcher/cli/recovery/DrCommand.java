package io.waystation.launcher.cli.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.spi.settings.SettingText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/** The {@code waystation dr} command and its subcommands. */
@Command(
        name = "dr",
        description =
                "Pairs two sites, changes their link, and moves the primary role between them.",
        subcommands = {
            DrCommand.Pair.class,
            DrCommand.Join.class,
            DrChangeCommands.Progress.class,
            DrChangeCommands.Token.class,
            DrCommand.Status.class,
            DrChangeCommands.Settings.class,
            DrChangeCommands.Set.class,
            DrChangeCommands.Cancel.class,
            DrChangeCommands.RotateKey.class,
            DrChangeCommands.ConfirmCa.class,
            DrChangeCommands.ContinueAlone.class,
            DrChangeCommands.Unpair.class,
            DrChangeCommands.Promote.class,
            DrCommand.Switchover.class,
            DrCommand.Failover.class,
            DrCommand.Reseed.class
        })
public final class DrCommand extends CommandGroup {
    @Command(
            name = "status",
            description = "Shows each group's primary, link state and lag (-1: unknown).")
    @Request(route = "GET /dr")
    static final class Status extends RequestCommand {
        @Override
        protected void show(JsonNode links) {
            printStatus(this, links);
        }
    }

    private static void printStatus(ConsoleCommand command, JsonNode links) {
        command.print(
                links,
                "group",
                "primary",
                "mirror",
                "epoch",
                "state",
                "lagMessages",
                "lagBytes",
                "lagSeconds",
                "detail");
        if (!command.isJson() && !command.isPiped() && !links.isEmpty()) {
            command.out().println();
            command.print(links, "group", "mode", "modeInForce", "failoverLoss", "failoverDetail");
        }
    }

    /**
     * Base class of commands that require {@code --yes}. Without it, they only show the status of
     * the link between the sites.
     */
    abstract static class Confirmed extends ConsoleCommand {
        @Option(
                names = "--yes",
                description = "Confirms the change; without it, only the status is shown.")
        private boolean isConfirmed;

        final void requireConfirmation(ApiClient client, Supplier<String> consequence) {
            if (!isConfirmed) {
                printStatus(this, client.get("/dr"));
                throw new StartException(
                        "Nothing was changed. " + consequence.get() + " Add --yes to continue.");
            }
        }
    }

    /** Base class of commands that move the primary role to another site. */
    abstract static class Move extends Confirmed {
        @Option(
                names = "--to",
                paramLabel = "SITE",
                required = true,
                description = "The new primary site.")
        private String site = "";

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description = "One broker group instead of all.")
        private String group = "";

        final String query() {
            return "?to=" + ApiClient.encoded(site) + "&group=" + ApiClient.encoded(group);
        }

        final void move(ApiClient client, String path, Supplier<String> consequence) {
            requireConfirmation(client, consequence);
            JsonNode report = client.post(path, Map.of("to", site, "group", group));
            print(report, "group", "primary", "epoch", "changed", "position");
            ArrayNode digests = JsonNodeFactory.instance.arrayNode();
            report.forEach(moved -> moved.path("digests").forEach(digests::add));
            if (!isJson() && !digests.isEmpty()) {
                out().println();
                print(digests, "group", "site", "position", "queues", "offsets", "state");
            }
        }
    }

    @Command(
            name = "switchover",
            description =
                    "Moves the primary role to the other site without loss, and reverses the link.")
    static final class Switchover extends Move {
        @Override
        public void run(ApiClient client) {
            move(
                    client,
                    "/dr/switchover",
                    () -> "A switchover pauses writes until the mirror has caught up.");
        }
    }

    @Command(
            name = "failover",
            description =
                    "Makes a site the primary after the other one is lost. Without --yes, previews"
                            + " the loss.")
    static final class Failover extends Move {
        @Override
        public void run(ApiClient client) {
            move(client, "/dr/failover", () -> preview(client));
        }

        private String preview(ApiClient client) {
            StringBuilder text = new StringBuilder("Make sure that the other site is down.");
            for (JsonNode group : client.get("/dr/failover" + query())) {
                text.append(" Group ").append(group.path("group").asText()).append(": ");
                text.append(group.path("detail").asText());
            }
            return text.toString();
        }
    }

    @Command(
            name = "reseed",
            description =
                    "Replaces a blocked mirror with a snapshot of the primary; its old data is"
                            + " quarantined.")
    static final class Reseed extends Confirmed {
        @Option(
                names = "--site",
                paramLabel = "SITE",
                required = true,
                description = "The mirror site.")
        private String site = "";

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                required = true,
                description = "The broker group.")
        private String group = "";

        @Override
        public void run(ApiClient client) {
            requireConfirmation(
                    client, () -> "The mirror cannot take over until the snapshot is installed.");
            JsonNode _ = client.post("/dr/reseed", Map.of("site", site, "group", group));
            printStatus(this, client.get("/dr"));
        }
    }

    @Command(
            name = "pair",
            description =
                    "Configures this cluster as the primary site and prints the secret token for"
                            + " the mirror. Requires an administrator.")
    @Request(route = "POST /dr/pair", text = "token")
    static final class Pair extends RequestCommand {
        @Option(
                names = "--site",
                paramLabel = "SITE",
                required = true,
                description = "The permanent name of this site.")
        String site = "";

        @Option(
                names = "--mirror",
                paramLabel = "SITE",
                required = true,
                description = "The permanent name of the mirror site.")
        String mirror = "";

        @Option(
                names = "--mirror-nodes",
                paramLabel = "HOST:PORT,...",
                description =
                        "The dr.port of each mirror node, if not the address that it reports.")
        String mirrorNodes = "";

        @Option(
                names = "--groups",
                paramLabel = "GROUP,...",
                description = "The groups to mirror instead of all.")
        String groups = "";

        @Option(
                names = "--witness",
                paramLabel = "HOST:PORT",
                description = "The witness, for automatic failover.")
        String witness = "";

        @Option(
                names = "--mode",
                paramLabel = "async|sync",
                description = "The value of dr.mode. The default is sync with --witness.")
        String mode = "";

        @Option(
                names = "--mirror-loss",
                paramLabel = "refuse|continue",
                description = "The value of dr.mirrorLoss.")
        String mirrorLoss = "";

        @Override
        protected void show(JsonNode created) {
            super.show(created);
            err().println("Next, run 'waystation dr join' with this token at the mirror site.");
        }
    }

    @Command(
            name = "join",
            description = "Configures this cluster as the mirror site. Requires an administrator.")
    static final class Join extends ConsoleCommand {
        @Parameters(paramLabel = "FILE", description = "File with the token from 'dr pair'.")
        private Path file = Path.of("");

        @Option(
                names = "--as-witness",
                description = "Configures this node as the witness instead.")
        private boolean asWitness;

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        private boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            try {
                Map<String, ?> body =
                        Map.of("token", SettingText.read(file), "asWitness", asWitness);
                if (isDryRun) {
                    DrChangeCommands.printPlan(this, client.post("/dr/join/preview", body));
                    return;
                }
                JsonNode joined = client.post("/dr/join", body);
                if (isJson() || isPiped()) {
                    printOne(joined, "site");
                } else {
                    out().println(
                                    asWitness
                                            ? "Joined as the witness."
                                            : "Joined as the mirror site "
                                                    + joined.path("site").asText()
                                                    + ".");
                    out().flush();
                }
                err().println("Next, run 'waystation dr progress --wait' at either site.");
            } catch (IOException e) {
                throw new StartException("Cannot read the token: " + FileErrors.describe(e), e);
            }
        }
    }
}
