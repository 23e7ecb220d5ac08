package io.waystation.simulation.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcher.Main;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the commands in the manual and the READMEs exist, with their options. */
final class ManualCommandsTest {
    private static final Path ROOT = Path.of("../..");

    /** A command in a code span or at the start of a line, up to a pipe, comment or redirection. */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:`|^ *(?:\\$ )?)(?:sudo )?waystation ([a-z][^`|#<>)\\n]*)");

    private static final Pattern QUOTED = Pattern.compile("'[^']*'?|\"[^\"]*\"?");
    private static final Pattern OPTION = Pattern.compile("--[a-z-]+");
    private static final Pattern WORD = Pattern.compile("[a-z-]+");

    private final CommandLine root = new CommandLine(new Main());

    @Test
    void everyCommandAndOptionExists() throws IOException {
        List<String> problems = new ArrayList<>();
        int commands = 0;
        for (Path page : pages()) {
            for (MatchResult command : COMMAND.matcher(Files.readString(page)).results().toList()) {
                commands++;
                unknownWords(command.group(1))
                        .forEach(word ->
                                problems.add(word + " in " + page + ": " + command.group()));
            }
        }
        assertTrue(commands > 100, "The pattern finds only " + commands + " commands");
        assertEquals("", String.join("\n", problems));
    }

    @Test
    void findsAnUnknownCommandOrOption() {
        assertEquals(List.of(), unknownWords("topic create orders --queues 4"));
        assertEquals(List.of("craete"), unknownWords("topic craete orders"));
        assertEquals(List.of("--qeues"), unknownWords("topic create orders --qeues=4"));
    }

    private List<String> unknownWords(String line) {
        String unquoted = QUOTED.matcher(line).replaceAll("X");
        CommandLine command = root;
        for (String word : unquoted.strip().split(" +", -1)) {
            CommandLine child = command.getSubcommands().get(word);
            if (child != null) {
                command = child;
            } else if (takesOnlySubcommands(command)
                    && WORD.matcher(word).matches()
                    && !word.startsWith("-")) {
                return List.of(word);
            } else {
                break;
            }
        }
        CommandLine named = command;
        return OPTION.matcher(unquoted)
                .results()
                .map(MatchResult::group)
                .filter(option -> !accepts(named, option))
                .toList();
    }

    private static boolean takesOnlySubcommands(CommandLine command) {
        return !command.getSubcommands().isEmpty()
                && command.getCommandSpec().positionalParameters().isEmpty();
    }

    private static boolean accepts(CommandLine command, String option) {
        return command.getCommandSpec().optionsMap().containsKey(option)
                || command.getCommandSpec().negatedOptionsMap().containsKey(option);
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> manual = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of("README.md", "README.zh-CN.md").map(ROOT::resolve),
                            manual.filter(file -> file.toString().endsWith(".md")))
                    .toList();
        }
    }
}
