package io.waystation.launcher.cli;

import io.waystation.launcher.home.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.util.List;
import java.util.concurrent.Callable;

/** The {@code waystation help} command. */
@Command(name = "help", description = "Lists the commands, or shows the help for one.")
public final class HelpCommand implements Callable<Integer> {

    @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "Name of the command.")
    private List<String> path = List.of();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
        if (spec == null) {
            throw new IllegalStateException("not called by the command line");
        }
        CommandLine chosen = spec.commandLine().getParent();
        for (String command : path) {
            chosen = chosen.getSubcommands().get(command);
            if (chosen == null) {
                throw new ParameterException(spec.commandLine(), "No such command: " + command);
            }
        }
        chosen.usage(System.out);
        return ExitCode.OK;
    }

    /**
     * Removes line breaks within sentences from the descriptions of a command and its subcommands.
     * Picocli shows only the first line as the summary, so that line must be a complete sentence.
     */
    public static void joinSentences(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.description(
                String.join("\n", usage.description())
                        .replaceAll("(?<=[^.\n])\n(?=\\S)", " ")
                        .split("\n"));
        command.getSubcommands().values().forEach(HelpCommand::joinSentences);
    }
}
