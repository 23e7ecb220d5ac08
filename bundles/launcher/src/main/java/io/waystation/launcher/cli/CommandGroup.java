package io.waystation.launcher.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.List;

/** Base class of commands that only group subcommands. */
public abstract class CommandGroup implements Runnable {

    @Spec private @Nullable CommandSpec spec;

    @Override
    public final void run() {
        if (spec != null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "Missing subcommand, one of: "
                            + String.join(", ", spec.subcommands().keySet()));
        }
    }

    /**
     * Builds the model of a command. If it is a group, and the arguments go on to name one of its
     * subcommands, the model leaves out the others, which take most of the time to build.
     *
     * @param arguments the command line from the command's name on
     */
    public static CommandLine select(Class<?> type, List<String> arguments) {
        Command command = type.getAnnotation(Command.class);
        if (CommandGroup.class.isAssignableFrom(type) && arguments.size() > 1) {
            for (Class<?> subcommand : command.subcommands()) {
                if (subcommand.getAnnotation(Command.class).name().equals(arguments.get(1))) {
                    return new CommandLine(CommandSpec.create().name(command.name()))
                            .addSubcommand(
                                    select(subcommand, arguments.subList(1, arguments.size())));
                }
            }
        }
        return new CommandLine(type);
    }
}
