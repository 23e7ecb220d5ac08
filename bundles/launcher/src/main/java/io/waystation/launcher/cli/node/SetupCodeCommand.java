package io.waystation.launcher.cli.node;

import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.home.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The {@code waystation setup-code} command. */
@Command(
        name = "setup-code",
        description = {
            "Prints the one-time code for creating the first console user.",
            "Exits with 1 if a user already exists or the console has never run."
        })
public final class SetupCodeCommand implements Callable<Integer> {

    /**
     * The name of the file with the setup code, which is needed to create the first console user.
     * The console writes the file to the data directory, and only the node's OS user can read it.
     */
    public static final String FILE_NAME = "setup-code";

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        Path file = GlobalOptions.of(spec).home().requireAccess().data().resolve(FILE_NAME);
        try {
            System.out.println(Files.readString(file).strip());
            return ExitCode.OK;
        } catch (NoSuchFileException e) {
            System.err.println(
                    "There is no code in "
                            + file
                            + ": a console user already exists, or the console has never run");
            return ExitCode.FAILED;
        }
    }
}
