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
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The node under test, run from the installed tree on a home folder of its own. */
final class WaystationServer implements MessageServer {

    /** Against hanging alone: one that has ended instead is seen at once. */
    private static final Duration START_LIMIT = Duration.ofMinutes(10);

    private static final Duration EXPIRY_LIMIT = Duration.ofMinutes(2);

    private static final Pattern READY =
            Pattern.compile(
                    "^READY node=\\S+ nameserver=\\S+:\\d+ broker=(?<group>[^@\\s]+)@\\S+:\\d+");

    /** Seconds, so that a slow disk does not make a clean stop fail. */
    private static final String PATIENT_STOP = "-Dwaystation.stop.limit=150";

    /** Roles whose ports these tests do not use. */
    private static final List<String> OTHER_PORTS =
            List.of("transport.port", "hazelcast.port", "console.port");

    private final Path folder;
    private final ServerSettings settings;
    private @Nullable ServerProcess process;
    private final int nameServerPort = FreePorts.row(4);

    /** Leaves room for the VIP port, two below. */
    private final int brokerPort = nameServerPort + 3;

    private String group = "";

    WaystationServer(Path folder, ServerSettings settings) {
        this.folder = folder;
        this.settings = settings;
    }

    @Override
    public void start() {
        ServerProcess started = ServerProcess.start(launch());
        process = started;
        Matcher ready = started.awaitReady(START_LIMIT);
        group = ready.group("group");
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

    /** Nothing to wait for: an offset that can be read is in the log. */
    @Override
    public void settle() {}

    /** Waits for the size limit of {@link ServerSettings#withSmallFiles()} to take effect. */
    @Override
    public void expire(BooleanSupplier enough) {
        Awaitility.await().atMost(EXPIRY_LIMIT).until(enough::getAsBoolean);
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
    public Path folder() {
        return folder;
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
        command.addAll(List.of(program.toString(), "run", "--home", folder.toString()));
        set(command, "nameserver.port", Integer.toString(nameServerPort));
        set(command, "broker.port", Integer.toString(brokerPort));
        OTHER_PORTS.forEach(port -> set(command, port, "0"));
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
        return new Launch("waystation", command, environment(), folder, READY);
    }

    private Map<String, String> environment() {
        List<String> flags = new ArrayList<>(settings.jvmFlags());
        flags.add(PATIENT_STOP);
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
