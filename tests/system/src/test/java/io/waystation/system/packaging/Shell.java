package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs bash scripts, each of which stops at its first failing command.
 *
 * @param prefix the command prefix that runs a script on the target machine, such as inside a
 *     container
 */
record Shell(List<String> prefix) {
    static final Shell HOST = new Shell(List.of());

    /**
     * Runs a script and returns its standard output and standard error. The arguments are available
     * to the script as $1, $2 and so on.
     */
    String run(String script, Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(
                List.of(
                        "bash",
                        "-eu",
                        "-c",
                        "trap 'echo \"failed: $BASH_COMMAND\" >&2' ERR\n" + script,
                        "bash"));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        Path output = Files.createTempFile("waystation-shell", ".txt");
        Process process =
                new ProcessBuilder(command)
                        .directory(Locations.root().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            process.getOutputStream().close();
            boolean succeeded = process.waitFor(20, TimeUnit.MINUTES) && process.exitValue() == 0;
            String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
            assertTrue(succeeded, () -> text + "\n--- script\n" + script);
            return text;
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            Files.delete(output);
        }
    }

    /** Skips the test unless these programs, separated by spaces, are installed. */
    void require(String programs) throws IOException, InterruptedException {
        String missing =
                run("for p in $1; do command -v $p > /dev/null || echo $p; done", programs);
        Prerequisites.require(missing.isEmpty(), "the package tests need " + missing);
    }

    Shell within(String... command) {
        return new Shell(Stream.concat(prefix.stream(), Stream.of(command)).toList());
    }
}
