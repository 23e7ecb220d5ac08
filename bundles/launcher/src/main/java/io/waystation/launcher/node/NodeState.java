package io.waystation.launcher.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The state that a running node publishes for {@code status} and {@code stop}. It is stored in the
 * data directory from startup until a clean shutdown. Only {@link NodeLock} determines whether the
 * node is running.
 *
 * @param pid the process id
 * @param started the start time of the process
 * @param version the Waystation version
 * @param phase the lifecycle phase
 * @param roles the endpoint of each role by role name, in the order of the READY line; empty before
 *     READY
 */
public record NodeState(
        long pid,
        Instant started,
        String version,
        String node,
        Phase phase,
        Map<String, String> roles) {

    public enum Phase {
        STARTING,
        READY,
        STOPPING
    }

    /**
     * Tolerance for comparing process start times. The OS derives them from the wall clock, which
     * may be adjusted between two readings.
     */
    private static final Duration START_TIME_TOLERANCE = Duration.ofSeconds(2);

    private static final String ROLE_PREFIX = "role.";

    public static Path file(Home home) {
        return home.data().resolve("node.state");
    }

    public NodeState with(Phase next, Map<String, String> endpoints) {
        return new NodeState(pid, started, version, node, next, endpoints);
    }

    /** Replaces the state file atomically. */
    public void write(Home home) throws IOException {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("pid", Long.toString(pid));
        lines.put("started", started.toString());
        lines.put("version", version);
        lines.put("node", node);
        lines.put("phase", phase.name());
        roles.forEach((role, endpoint) -> lines.put(ROLE_PREFIX + role, endpoint));
        StringBuilder text = new StringBuilder();
        lines.forEach((key, value) -> text.append(key).append(" = ").append(value).append('\n'));
        DurableFiles.replace(file(home), text.toString());
    }

    public static void delete(Home home) throws IOException {
        Files.deleteIfExists(file(home));
    }

    /** Reads the state file. Returns empty if it is missing or cannot be parsed. */
    public static Optional<NodeState> read(Home home) throws IOException {
        if (!Files.exists(file(home))) {
            return Optional.empty();
        }
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> roles = new LinkedHashMap<>();
        for (SettingsFile.Entry entry : SettingsFile.read(file(home)).entries()) {
            if (entry.key().startsWith(ROLE_PREFIX)) {
                roles.put(entry.key().substring(ROLE_PREFIX.length()), entry.value());
            } else {
                values.put(entry.key(), entry.value());
            }
        }
        try {
            return Optional.of(
                    new NodeState(
                            Long.parseLong(values.getOrDefault("pid", "")),
                            Instant.parse(values.getOrDefault("started", "")),
                            values.getOrDefault("version", "?"),
                            values.getOrDefault("node", "?"),
                            Phase.valueOf(values.getOrDefault("phase", "")),
                            roles));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the process that wrote this state, or empty if it has exited or its pid was reused.
     */
    public Optional<ProcessHandle> process() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isSameProcess);
    }

    private boolean isSameProcess(ProcessHandle process) {
        return process.info()
                .startInstant()
                .map(start ->
                        Duration.between(start, started).abs().compareTo(START_TIME_TOLERANCE) <= 0)
                .orElse(true);
    }

    /**
     * Returns the start time of this process. It uses the same OS source as {@link #process()}, so
     * that the two values are comparable.
     */
    public static Instant startOfThisProcess() {
        return ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    }
}
