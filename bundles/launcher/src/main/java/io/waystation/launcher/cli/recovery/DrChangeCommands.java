package io.waystation.launcher.cli.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/** The {@code waystation dr} subcommands that follow a pairing and change both sites. */
final class DrChangeCommands {
    private DrChangeCommands() {}

    /** Prints a preview, and fails if the change is not possible. */
    static void printPlan(ConsoleCommand command, JsonNode plan) {
        printSteps(command, plan, plan);
        List<String> obstacles =
                plan.path("obstacles").valueStream().map(JsonNode::asText).toList();
        if (!obstacles.isEmpty()) {
            throw new StartException(String.join("; ", obstacles));
        }
    }

    private static void printSteps(ConsoleCommand command, JsonNode response, JsonNode plan) {
        if (command.isJson()) {
            command.out().println(response);
        } else {
            plan.path("steps").forEach(step -> command.out().println(step.path("text").asText()));
        }
        command.out().flush();
    }

    private static void printResult(ConsoleCommand command, JsonNode result) {
        String token = result.path("token").asText();
        if (token.isEmpty() || command.isJson()) {
            printSteps(command, result, result.path("plan"));
        } else {
            // Only the token goes to standard output, so that it can be redirected to a file.
            result.at("/plan/steps")
                    .forEach(step -> command.err().println(step.path("text").asText()));
            command.out().println(token);
            command.out().flush();
        }
        String waitingFor = result.path("waitingFor").asText();
        if (!token.isEmpty()) {
            command.err()
                    .println(
                            "Next, run 'waystation dr join --as-witness' with this token at the"
                                    + " witness.");
        } else if (!waitingFor.isEmpty()) {
            command.err()
                    .println(
                            "Waiting for "
                                    + waitingFor
                                    + ". The nodes complete the change by themselves; see"
                                    + " 'waystation dr settings'.");
        } else if (result.at("/plan/steps").isEmpty()) {
            command.err().println("There was nothing to change.");
        }
    }

    @Command(name = "progress", description = "Shows the steps of the pairing, up to mirroring.")
    static final class Progress extends ConsoleCommand {
        @Option(
                names = "--wait",
                description = "Waits until all steps are done, and fails after --timeout.")
        private boolean waits;

        @Override
        public void run(ApiClient client) {
            JsonNode progress = client.get("/dr/progress");
            if (waits) {
                try (OperationWait wait = new OperationWait(this, client).atMost(timeout())) {
                    progress =
                            wait.until(
                                    session -> session.get("/dr/progress"),
                                    each ->
                                            each.path("steps").isEmpty()
                                                    || each.path("complete").asBoolean(),
                                    _ -> List.of());
                }
            }
            if (progress.path("steps").isEmpty()) {
                throw new StartException(
                        "No pairing has begun here. Run 'waystation dr pair', or ask a node of"
                                + " either site.");
            }
            print(
                    isJson() ? progress : progress.path("steps"),
                    "kind",
                    "subject",
                    "status",
                    "detail");
            if (waits && !progress.path("complete").asBoolean()) {
                throw new StartException(
                        "The pairing is not complete yet. It continues; see the steps that are not"
                                + " DONE.");
            }
        }
    }

    @Command(
            name = "token",
            description =
                    "Replaces an unused pairing token, or prints a token for the witness. Requires"
                            + " an administrator.")
    @Request(route = "POST /dr/token", text = "token")
    static final class Token extends RequestCommand {}

    @Command(
            name = "settings",
            description = "Shows the site settings in force, and the change in progress.")
    @Request(route = "GET /dr/settings")
    static final class Settings extends RequestCommand {
        @Override
        protected void show(JsonNode overview) {
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            overview.path("settings")
                    .properties()
                    .forEach(each ->
                            rows.addObject()
                                    .put("key", each.getKey())
                                    .set("value", each.getValue()));
            print(isJson() ? overview : rows, "key", "value");
            String waitingFor = overview.path("waitingFor").asText();
            if (!waitingFor.isEmpty()) {
                err().println(
                                "In progress: "
                                        + overview.path("change").asText()
                                        + ", waiting for "
                                        + waitingFor
                                        + ".");
            }
        }
    }

    @Command(name = "set", description = "Changes settings at both sites, without a restart.")
    @Request(route = "POST /dr/settings", previewRoute = "POST /dr/settings/preview")
    static final class Set extends RequestCommand {
        @Parameters(
                paramLabel = "KEY=VALUE",
                arity = "1..*",
                description =
                        "For example mode=sync; 'dr.' is optional. KEY= restores the default.")
        Map<String, String> values = Map.of();

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description = "Sets mode or mirrorLoss for one broker group.")
        String group = "";

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        boolean isDryRun;

        @Option(names = "--yes", description = "Has no effect: this command needs no confirmation.")
        boolean unusedConfirmation;

        @Override
        protected void show(JsonNode response) {
            if (isDryRun) {
                printPlan(this, response);
            } else {
                printResult(this, response);
            }
        }
    }

    @Command(
            name = "cancel",
            description = "Cancels a key rotation, or a change that has had no effect yet.")
    @Request(route = "POST /dr/cancel")
    static final class Cancel extends RequestCommand {

        @Override
        protected void show(JsonNode response) {
            err().println("The change is cancelled.");
        }
    }

    /** Base class of commands that only show their preview unless {@code --yes} is given. */
    abstract static class Previewed extends RequestCommand {
        @Option(
                names = "--yes",
                description = "Confirms the change; without it, only the preview is shown.")
        boolean isConfirmed;

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        boolean isDryRun;

        @Override
        public boolean isPreview() {
            return isDryRun || !isConfirmed;
        }

        @Override
        protected void show(JsonNode response) {
            if (!isPreview()) {
                printResult(this, response);
                return;
            }
            printPlan(this, response);
            if (!isDryRun) {
                throw new StartException("Nothing was changed. Add --yes to continue.");
            }
        }
    }

    @Command(
            name = "rotate-key",
            description = "Replaces the link's key at both sites and the witness.")
    @Request(route = "POST /dr/rotate-key")
    static final class RotateKey extends Previewed {}

    @Command(
            name = "confirm-ca",
            description =
                    "Confirms that clients trust the new CA of a site that lost its former one.")
    @Request(route = "POST /dr/confirm-ca")
    static final class ConfirmCa extends Previewed {}

    @Command(
            name = "continue-alone",
            description =
                    "Makes this site the primary after the other site and the witness are lost.")
    @Request(route = "POST /dr/continue-alone", unsent = "lostSite")
    static final class ContinueAlone extends Previewed {
        @Option(
                names = "--lost",
                paramLabel = "SITE",
                description =
                        "The other site. Naming it confirms that it and the witness are down.")
        String lostSite = "";

        @Override
        protected Map<String, ?> computedFields() {
            return isPreview() ? Map.of() : Map.of("lostSite", lostSite);
        }
    }

    @Command(
            name = "unpair",
            description =
                    "Separates the sites, cancels a pairing or resets a witness. Deletes no data.")
    @Request(route = "POST /dr/unpair")
    static final class Unpair extends Previewed {
        @Option(
                names = "--force",
                description =
                        "Unpairs this site even if the other, which cannot take part, is the"
                                + " primary of a group.")
        boolean force;
    }

    @Command(
            name = "promote",
            description =
                    "Makes the read-only copies of groups that are no longer mirrored writable.")
    @Request(route = "POST /dr/promote")
    static final class Promote extends Previewed {
        @Option(names = "--group", paramLabel = "GROUP", description = "Promotes only this group.")
        String group = "";
    }
}
