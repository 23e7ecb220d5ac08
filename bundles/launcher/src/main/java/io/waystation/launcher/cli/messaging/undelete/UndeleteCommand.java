package io.waystation.launcher.cli.messaging.undelete;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.text.ControlCharacters;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code waystation undelete} command. */
@Command(
        name = "undelete",
        description = {
            "Restores a topic, consumer group or JMS object within 24 hours of its deletion or"
                    + " purge.",
            "Without NAME, lists what can be undeleted. If the name is in use again, the messages"
                    + " of both are kept, and consumers return to their offsets at the time of the"
                    + " deletion."
        })
public final class UndeleteCommand extends ConsoleCommand {

    /** The help text of the commands whose effect this one undoes. */
    public static final String HINT = "'waystation undelete' can undo this for 24 hours.";

    private static final List<String> KINDS =
            List.of("topic", "group", "jms-queue", "jms-topic", "jms-subscription");

    @Parameters(
            index = "0",
            paramLabel = "KIND",
            description = "topic, group, jms-queue, jms-topic or jms-subscription.")
    private String kind = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "Name, as the list shows it.")
    private @Nullable String name;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "One of several deletions of the name. Default: the newest.")
    private String id = "";

    /**
     * Says what a command deletes, and how to undo that.
     *
     * @param contents what the object holds, such as {@code 3 messages}
     */
    public static void printOutcome(
            CommandSpec command, boolean isDryRun, String kind, String name, String contents) {
        printOutcome(command, isDryRun, kind, name, contents, "");
    }

    /**
     * Says what a command deletes, and how to undo exactly that deletion.
     *
     * @param id the deletion; empty for the newest one of the name
     */
    public static void printOutcome(
            CommandSpec command,
            boolean isDryRun,
            String kind,
            String name,
            String contents,
            String id) {
        PrintWriter err = command.commandLine().getErr();
        String object = ControlCharacters.escape(kind + " " + name) + " with " + contents;
        if (isDryRun) {
            err.println("Nothing was changed. This would delete the " + object + ".");
        } else {
            // A name server does not tell where its cluster's console is.
            boolean isRemote = given(command, "--nameserver").isPresent();
            err.println(
                    "Deleted the "
                            + object
                            + ". To undo this within 24 hours, run"
                            + (isRemote ? " on a node of that cluster:" : ":"));
            String options =
                    (id.isEmpty() ? "" : " --id " + quoted(id))
                            + (isRemote ? "" : targetOptions(command));
            String arguments =
                    name.startsWith("-")
                            ? options + " -- " + quoted(name)
                            : " " + quoted(name) + options;
            err.println("  waystation undelete " + kind + ControlCharacters.escape(arguments));
        }
        err.flush();
    }

    /**
     * Returns the options that have selected the command's cluster and user, as they were typed.
     */
    private static String targetOptions(CommandSpec command) {
        return Stream.of("--home", "--console", "--console-ca", "--user")
                .flatMap(option ->
                        given(command, option)
                                .map(value -> " " + option + " " + quoted(value))
                                .stream())
                .collect(Collectors.joining());
    }

    /** Returns the value of an option, which may also precede the command's name. */
    private static Optional<String> given(CommandSpec command, String option) {
        return Stream.iterate(command.commandLine(), Objects::nonNull, CommandLine::getParent)
                .map(line -> line.getParseResult().matchedOption(option))
                .filter(Objects::nonNull)
                .map(matched -> matched.originalStringValues().getLast())
                .findFirst();
    }

    private static String quoted(String word) {
        return word.matches("[\\w.%/:@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    @Override
    public void run(ApiClient client) {
        if (!KINDS.contains(kind)) {
            throw new StartException("KIND must be one of " + String.join(", ", KINDS));
        }
        String path = "/deleted/" + kind.replace('-', '_');
        if (name != null) {
            report(client.post(path + "/undelete", Map.of("name", name, "id", id)));
        } else if (id.isEmpty()) {
            list(client.get(path));
        } else {
            throw new StartException("--id requires NAME");
        }
    }

    private void list(JsonNode deletions) {
        if (!isJson()) {
            for (JsonNode each : deletions) {
                ((ObjectNode) each)
                        .put("deleted", Table.time(each.path("deletedAtMs"), ""))
                        .put("expires", Table.time(each.path("expiresAtMs"), ""));
            }
        }
        print(
                deletions,
                "name",
                "deleted",
                "expires",
                "messages",
                "nameInUse",
                "state",
                "id",
                "problem",
                "purge");
    }

    private void report(JsonNode result) {
        printOne(result, "name", "messages", "state", "problem");
        if (result.path("state").asText().equals("RESTORING")) {
            err().println(
                            "The brokers continue; 'waystation undelete "
                                    + kind
                                    + "' lists the name until they are done.");
        }
        String link = result.path("rocketmqTopic").asText();
        if (!link.isEmpty()) {
            err().println(
                            "The link to topic "
                                    + link
                                    + " is not restored; set rocketmqTopic with 'waystation jms"
                                    + " put'.");
        }
        err().flush();
    }
}
