package io.waystation.launcher;

import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.home.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Runs typical commands in one JVM, from which {@code store-classes.sh} creates the commands' class
 * archive.
 */
@Command(name = TrainingCommand.NAME, hidden = true)
final class TrainingCommand implements Callable<Integer> {
    static final String NAME = "train-class-archive";

    private static final List<String> COMMANDS =
            List.of("send training message", "receive training", "topic list", "cluster status");

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
        String home = "--home=" + GlobalOptions.of(spec).home().root();
        for (String command : COMMANDS) {
            int code =
                    Main.run(
                            Stream.concat(Stream.of(command.split(" ")), Stream.of(home))
                                    .toArray(String[]::new));
            if (code != ExitCode.OK) {
                return code;
            }
        }
        return ExitCode.OK;
    }
}
