package io.waystation.simulation.reference;

import io.waystation.launcher.Main;
import io.waystation.launcher.cli.HelpCommand;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code docs/reference/cli.md}, an index of the commands. */
final class CliPage {
    private CliPage() {}

    static String text() {
        CommandLine root = new CommandLine(new Main());
        HelpCommand.joinSentences(root);
        Markdown page = new Markdown();
        page.block(
                """
                # Command index

                This page lists the commands. `waystation help` describes each one with its arguments, options and defaults:

                    waystation help topic create

                [Run a node](../tasks/operations.md#command-authentication) explains how a command finds its node and signs in.
                """);
        page.block(Markdown.text(String.join("\n", root.getCommandSpec().usageMessage().footer())));
        page.table(
                children(root.getCommandSpec()).map(CliPage::row).toList(),
                "Command",
                "Purpose",
                "Subcommands");
        return page.toString();
    }

    private static List<String> row(CommandSpec command) {
        return List.of(
                Markdown.code(command.name()),
                Markdown.text(command.usageMessage().description()[0]),
                subcommands(command).map(Markdown::code).collect(Collectors.joining(", ")));
    }

    /** Returns the words that can follow a command, such as {@code broker put}. */
    private static Stream<String> subcommands(CommandSpec command) {
        return children(command).flatMap(CliPage::namesOf);
    }

    private static Stream<String> namesOf(CommandSpec command) {
        return command.subcommands().isEmpty()
                ? Stream.of(command.name())
                : subcommands(command).map(name -> command.name() + " " + name);
    }

    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden());
    }
}
