package io.waystation.launcher.node;

import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.spi.file.DurableFiles;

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
 * What a running node tells {@code status} and {@code stop}: a small file in its data folder, there
 * from start to clean stop. Whether the node runs is decided by {@link NodeLock}, never by this
 * file.
 *
 * @param pid process id
 * @param started when the process started
 * @param version of the appliance
 * @param phase what it is doing
 * @param roles word of the role to its endpoint, in the order of the READY line; empty before READY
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
     * The system derives start times from the wall clock, which may be corrected by as much in
     * between.
     */
    private static final Duration CLOCK_STEP = Duration.ofSeconds(2);

    private static final String ROLE_PREFIX = "role.";

    public static Path file(Home home) {
        return home.data().resolve("node.state");
    }

    public NodeState with(Phase next, Map<String, String> endpoints) {
        return new NodeState(pid, started, version, node, next, endpoints);
    }

    /** Replaces the file in one step, so that a reader never sees half of it. */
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

    /** Empty when there is no file, or none that a node of this version has written. */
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

    /** The process that wrote this, if it still is the one with that id. */
    public Optional<ProcessHandle> process() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isSameProcess);
    }

    private boolean isSameProcess(ProcessHandle process) {
        return process.info()
                .startInstant()
                .map(start -> Duration.between(start, started).abs().compareTo(CLOCK_STEP) <= 0)
                .orElse(true);
    }

    /** When this process started, as {@link #process()} will compare it. */
    public static Instant startOfThisProcess() {
        return ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    }
}
