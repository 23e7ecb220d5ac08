package io.waystation.system.server;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.ServerProcess.Launch;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The node under test, run from the installation directory with its own home directory. */
final class WaystationServer implements MessageServer {

    /**
     * The startup timeout. It only guards against a hang, because a process exit is detected
     * immediately.
     */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration EXPIRY_TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern READY =
            Pattern.compile(
                    "^READY node=\\S+ nameserver=\\S+:\\d+( broker=(?<group>[^@\\s]+)@\\S+:\\d+)?");

    /**
     * Extends the shutdown timeout (in seconds), so that a slow disk does not fail a graceful stop.
     */
    private static final String STOP_TIMEOUT_FLAG = "-Dwaystation.stop.limit=150";

    /** The settings keys of the ports that these tests do not use. */
    private static final List<String> UNUSED_PORT_KEYS =
            List.of("transport.port", "hazelcast.port", "console.port");

    private final Path directory;
    private final ServerSettings settings;
    private @Nullable ServerProcess process;
    private final int nameServerPort = FreePorts.allocate(4);

    /**
     * The broker port. The offset of 3 leaves a free port for RocketMQ's VIP channel, which uses
     * the broker port minus 2.
     */
    private final int brokerPort = nameServerPort + 3;

    private String group = "";

    WaystationServer(Path directory, ServerSettings settings) {
        this.directory = directory;
        this.settings = settings;
    }

    @Override
    public void start() {
        ServerProcess started = ServerProcess.start(launch());
        process = started;
        Matcher ready = started.awaitReady(START_TIMEOUT);
        // A witness runs no broker.
        group = Objects.requireNonNullElse(ready.group("group"), "");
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
            int exitCode = process.stop();
            if (exitCode != 0) {
                throw new IllegalStateException(
                        "stopped with exit code " + exitCode + "\n" + process.tail());
            }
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

    /**
     * Returns immediately, because Waystation writes a consumer offset to its log before any client
     * can read that offset.
     */
    @Override
    public void awaitOffsetsPersisted() {}

    /**
     * Waits until size-based retention has deleted the old messages. The size limit comes from
     * {@link ServerSettings#withSmallFiles()}.
     */
    @Override
    public void expire(BooleanSupplier isDone) {
        Awaitility.await().atMost(EXPIRY_TIMEOUT).until(isDone::getAsBoolean);
    }

    @Override
    public String nameServer() {
        return "127.0.0.1:" + nameServerPort;
    }

    @Override
    public String brokerName() {
        return group;
    }

    @Override
    public String brokerAddress() {
        return "127.0.0.1:" + brokerPort;
    }

    @Override
    public List<Long> pids() {
        return process == null ? List.of() : process.pids();
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public String logTail() {
        return process == null ? "(never started)" : process.tail();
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
        command.addAll(List.of(program.toString(), "run", "--home", directory.toString()));
        set(command, "nameserver.port", Integer.toString(nameServerPort));
        set(command, "broker.port", Integer.toString(brokerPort));
        UNUSED_PORT_KEYS.forEach(port -> set(command, port, "0"));
        set(command, "store.flush", settings.flush().name().toLowerCase(Locale.ROOT));
        set(command, "broker.autoCreateTopic", Boolean.toString(settings.autoCreateTopic()));

        if (settings.smallFiles()) {
            set(command, "store.segment.bytes", "1048576");
            set(command, "store.lmdb.bytes", "262144");
            set(command, "broker.retention.bytes", "2097152");
        }
        for (String extra : settings.extra()) {
            command.addAll(List.of("-D", extra));
        }
        return new Launch("waystation", command, environment(), directory, READY);
    }

    private Map<String, String> environment() {
        List<String> flags = new ArrayList<>(settings.jvmFlags());
        flags.add(STOP_TIMEOUT_FLAG);
        return Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "_JAVA_OPTIONS",
                String.join(" ", flags));
    }

    private static void set(List<String> command, String key, String value) {
        command.addAll(List.of("-D", key + "=" + value));
    }
}
