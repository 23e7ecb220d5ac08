package io.waystation.system.server;

import io.waystation.system.server.ServerProcess.Launch;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/** The node under test, as a process that {@code bin/waystation} starts. */
final class ProcessServer extends WaystationServer {

    private final ServerSettings settings;
    private @Nullable ServerProcess process;

    ProcessServer(Path directory, ServerSettings settings) {
        super(directory, settings);
        this.settings = settings;
    }

    @Override
    Matcher startAndAwaitReady() {
        ServerProcess started = ServerProcess.start(launch());
        process = started;
        return started.awaitReady(START_TIMEOUT);
    }

    @Override
    public void kill() {
        if (process != null) {
            process.kill();
        }
    }

    @Override
    public void stop() {
        if (process != null) {
            requireSuccess(process.stop());
        }
    }

    @Override
    public void pause() {
        if (process != null) {
            process.signal("STOP");
        }
    }

    @Override
    public void resume() {
        if (process != null) {
            process.signal("CONT");
        }
    }

    @Override
    public List<Long> pids() {
        return process == null ? List.of() : process.pids();
    }

    @Override
    public void close() {
        kill();
    }

    private Launch launch() {
        Path program = Locations.installation().resolve("bin/waystation");
        if (!Files.isExecutable(program)) {
            throw new IllegalStateException(
                    program + " is missing: build it first (mvn -q package -DskipTests)");
        }
        List<String> command = new ArrayList<>(settings.commandPrefix());
        command.addAll(List.of(program.toString(), "run", "--home", directory().toString()));
        // A command prefix may give the node a disk of its own.
        Map<String, String> all =
                new HashMap<>(
                        settings.commandPrefix().isEmpty()
                                ? SharedDisk.settings(directory())
                                : Map.of());
        all.putAll(overrides());
        all.forEach((key, value) -> command.addAll(List.of("-D", key + "=" + value)));
        return new Launch(NAME, command, environment(), directory(), READY);
    }

    private Map<String, String> environment() {
        return Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "_JAVA_OPTIONS",
                String.join(" ", settings.jvmFlags()));
    }
}
