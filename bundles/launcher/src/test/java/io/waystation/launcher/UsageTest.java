package io.waystation.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcher.cli.HelpCommand;
import io.waystation.launcher.home.Build;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

class UsageTest {
    @Test
    void everySummaryEndsWithItsSentence() {
        CommandLine root = new CommandLine(new Main());
        HelpCommand.joinSentences(root);
        assertCompleteSummaries(root);
    }

    private static void assertCompleteSummaries(CommandLine command) {
        String[] lines = command.getCommandSpec().usageMessage().description();
        assertTrue(lines.length == 1 || lines[0].endsWith("."), lines[0]);
        command.getSubcommands().values().forEach(UsageTest::assertCompleteSummaries);
    }

    @Test
    void aCommandLoadedAloneHasTheSameHelpAsInTheFullModel() {
        for (String command : new CommandLine(new Main()).getSubcommands().keySet()) {
            // An option before the command name makes the launcher load all commands.
            assertEquals(run(0, "--home", "unused", command, "--help"), run(0, command, "--help"));
        }
    }

    @Test
    void completionCoversTheOtherCommands() {
        assertTrue(run(0, "completion").contains("local-cluster"));
    }

    @Test
    void printsTheVersion() {
        assertTrue(run(0, "--version").startsWith("waystation " + Build.read().version()));
    }

    @Test
    void namesAMissingKeysFileInOneLine(@TempDir Path directory) {
        String keys = directory.resolve("keys").toString();
        assertEquals(
                "waystation: Cannot read --keys: " + keys + ": no such file or directory\n",
                run(1, "topic", "list", "--nameserver", "127.0.0.1:0", "--keys", keys));
    }

    @Test
    void anEmptyJobIdDoesNotCancelEverything() {
        String error = run(2, "jms", "cancel", "ORDERS", "--job", "", "--yes");
        assertTrue(error.contains("The job id is empty"), error);
    }

    private static String run(int exitCode, String... arguments) {
        StringWriter output = new StringWriter();
        assertEquals(
                exitCode,
                Main.execute(new PrintWriter(output), new PrintWriter(output), arguments),
                output::toString);
        return output.toString();
    }
}
