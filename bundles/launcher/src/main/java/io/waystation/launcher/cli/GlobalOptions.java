package io.waystation.launcher.cli;

import io.waystation.launcher.home.Home;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.Objects;

/** What the top-level command provides to all subcommands. */
public interface GlobalOptions {

    /** Returns the options of the command line to which a command's {@code @Spec} belongs. */
    static GlobalOptions of(@Nullable CommandSpec spec) {
        return (GlobalOptions) Objects.requireNonNull(spec).root().userObject();
    }

    /** Returns the home directory that {@code --home} or the environment selects. */
    Home home();

    /** Returns whether the output goes to a pipe or file, which gets message bodies unchanged. */
    boolean isPiped();
}
