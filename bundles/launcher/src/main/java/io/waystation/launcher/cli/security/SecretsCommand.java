package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The {@code waystation secrets} command, which manages the key of the stored secrets. */
@Command(
        name = "secrets",
        description =
                "Manages the key that encrypts stored secrets, and rotates the cluster secret.",
        subcommands = {
            SecretsCommand.Status.class,
            SecretsCommand.SetPassphrase.class,
            SecretsCommand.Unlock.class,
            SecretsCommand.RotateKey.class,
            SecretsCommand.RotateClusterSecret.class,
            SecretsCommand.Discard.class,
            SecretsCommand.Dismiss.class
        })
public final class SecretsCommand extends CommandGroup {

    /** Base class of commands whose response is the status. */
    abstract static class StatusCommand extends RequestCommand {
        @Override
        protected void show(JsonNode status) {
            SecretsCommand.show(this, status);
        }
    }

    @Command(name = "status", description = "Shows which nodes have the key.")
    @Request(route = "GET /secrets")
    static final class Status extends StatusCommand {}

    /** A command that sends the recovery passphrase. */
    abstract static class PassphraseCommand extends StatusCommand {
        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                required = true,
                description = "File whose first line is the recovery passphrase.")
        Path passphrase = Path.of("");
    }

    @Command(name = "set-passphrase", description = "Sets or replaces the recovery passphrase.")
    @Request(route = "PUT /secrets/passphrase", secret = "passphrase")
    static final class SetPassphrase extends PassphraseCommand {}

    @Command(
            name = "unlock",
            description = "Verifies the recovery passphrase, and gives the key to all nodes.")
    @Request(route = "POST /secrets/unlock", secret = "passphrase")
    static final class Unlock extends PassphraseCommand {}

    /** A command that starts a rotation, and waits for it. */
    abstract static class RotateCommand extends RequestCommand {
        @Option(
                names = "--exclude",
                paramLabel = "NODE",
                description =
                        "An unreachable node not to wait for. It loses the cluster secret, and"
                                + " needs a new join token. Repeatable.")
        @Nullable List<String> exclude;

        @Option(names = "--no-wait", description = "Returns once the operation has started.")
        boolean noWait;

        @Override
        public void run(ApiClient client) {
            JsonNode started = send(client);
            try (OperationWait wait = new OperationWait(this, client)) {
                printOne(
                        noWait ? started : wait.operation(started.path("id").asText()),
                        "id",
                        "type",
                        "state",
                        "step");
            }
        }
    }

    @Command(
            name = "rotate-key",
            description = "Encrypts the stored secrets with a new key, without downtime.")
    @Request(route = "POST /secrets/rotate-key", unsent = "noWait", secret = "passphrase")
    static final class RotateKey extends RotateCommand {
        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description =
                        "File whose first line is the recovery passphrase. Required if one is set.")
        @Nullable Path passphrase;
    }

    @Command(
            name = "rotate-cluster-secret",
            description =
                    "Replaces the cluster secret without downtime. All join tokens become invalid.")
    @Request(route = "POST /secrets/rotate-cluster-secret", unsent = "noWait")
    static final class RotateClusterSecret extends RotateCommand {}

    @Command(
            name = "discard",
            description = "Deletes the secrets whose key is lost. Messages and accounts are kept.")
    static final class Discard extends ConsoleCommand {
        @Option(names = "--yes", description = "Deletes them. Without it, nothing is changed.")
        private boolean yes;

        @Option(
                names = "--ignore-node",
                paramLabel = "NODE",
                description = "An unreachable node that is known not to have the key. Repeatable.")
        private List<String> ignored = new ArrayList<>();

        @Override
        public void run(ApiClient client) {
            if (yes) {
                show(this, client.post("/secrets/discard", Map.of("ignoreNodes", ignored)));
                return;
            }
            JsonNode plan = client.get("/secrets/discard");
            if (!plan.path("obstacles").isEmpty()) {
                throw new StartException(plan.path("obstacles").path(0).asText());
            }
            printOne(plan, "entries", "silentNodes");
            err().println(
                            "Nothing is changed. Silent nodes may still have the key. To delete the"
                                    + " entries, add --yes.");
            err().flush();
        }
    }

    @Command(
            name = "dismiss",
            description = "Ends the alarm about the features that stay off after 'discard'.")
    @Request(route = "POST /secrets/dismiss")
    static final class Dismiss extends StatusCommand {}

    private static void show(ConsoleCommand command, JsonNode status) {
        if (command.isJson()) {
            command.print(status);
            return;
        }
        long setMs = status.path("passphraseSetMs").asLong();
        if (!status.path("enabled").asBoolean()) {
            command.out().println("Secrets are not encrypted until the upgrade is finalized.");
        } else if (setMs == 0) {
            command.out().println("No recovery passphrase is set.");
        } else {
            command.out()
                    .println(
                            "The recovery passphrase was set at "
                                    + Instant.ofEpochMilli(setMs)
                                    + ".");
        }
        List<String> discarded = new ArrayList<>();
        status.path("discarded").forEach(feature -> discarded.add(feature.asText()));
        if (!discarded.isEmpty()) {
            command.out()
                    .println(
                            "These features have lost their secrets; set them up again: "
                                    + String.join(", ", discarded));
        }
        command.print(status.path("nodes"), "node", "state", "problem");
    }
}
