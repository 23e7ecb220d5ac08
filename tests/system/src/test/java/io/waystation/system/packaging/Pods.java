package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.system.server.ContainerNetwork;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * Runs the installed tree as a kubelet would run the image: with its command and variables, and
 * with an address, DNS records and mounts for each pod. Pods are named by their host names.
 */
final class Pods implements AutoCloseable {
    private final Path directory = ServerKind.WAYSTATION.newDirectory();
    private final ContainerNetwork network;
    private final Map<String, Process> running = new TreeMap<>();

    Pods(List<String> names) throws Exception {
        network = new ContainerNetwork(directory, names);
        for (String name : names) {
            network.register(name);
        }
    }

    ContainerNetwork network() {
        return network;
    }

    Path directory() {
        return directory;
    }

    Path home(String name) {
        return directory.resolve(name);
    }

    /**
     * Starts a node.
     *
     * @param mounts the directories to mount read-only, by their path in the pod
     */
    void startNode(String name, Map<String, String> variables, Map<String, Path> mounts)
            throws IOException {
        JsonNode image =
                new ObjectMapper()
                        .readTree(
                                Locations.root()
                                        .resolve("installer/src/package/image/config.json")
                                        .toFile());
        List<String> command = new ArrayList<>(List.of("env"));
        image.path("Env")
                .valueStream()
                .map(JsonNode::asText)
                .filter(each -> each.startsWith("WAYSTATION_DEFAULT_"))
                .forEach(command::add);
        variables.forEach((variable, value) -> command.add(variable + "=" + value));
        command.add("waystation");
        image.path("Cmd").forEach(argument -> command.add(argument.asText()));
        start(name, mounts, command);
    }

    /** Starts a pod's process, which must keep running until it is killed. */
    void start(String name, Map<String, Path> mounts, List<String> command) throws IOException {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "unshare",
                                "--mount",
                                "sh",
                                "-ec",
                                enter(name, mounts) + "exec \"$@\"",
                                "pod"));
        line.addAll(command);
        running.put(
                name,
                network.start(name, directory.resolve(name + ".out"), line.toArray(String[]::new)));
    }

    void kill(String name) throws InterruptedException {
        running.remove(name).destroyForcibly().waitFor();
    }

    void killAll() throws InterruptedException {
        for (String name : List.copyOf(running.keySet())) {
            kill(name);
        }
    }

    /** Runs a script beside a pod's process, and returns its output. It must succeed. */
    String exec(String name, String script) throws Exception {
        Path file =
                Files.writeString(
                        Files.createTempFile(directory, "exec", ".sh"),
                        enter(name, Map.of()) + script);
        return network.run(name, "unshare --mount sh -e " + file).strip();
    }

    boolean areHealthy(List<String> nodes) throws Exception {
        for (String name : nodes) {
            if (!exec(name, "waystation health > /dev/null 2>&1 && echo healthy || true")
                    .equals("healthy")) {
                return false;
            }
        }
        return true;
    }

    private String enter(String name, Map<String, Path> mounts) {
        StringBuilder script =
                new StringBuilder(
                        """
                        export JAVA_HOME=%s PATH=%s/bin:$PATH WAYSTATION_HOME=%s
                        mount --bind %s /etc/hosts
                        mount -t tmpfs none /run
                        cd %s
                        """
                                .formatted(
                                        System.getProperty("java.home"),
                                        Locations.installation(),
                                        home(name),
                                        network.hostsFile(),
                                        directory));
        mounts.forEach((path, source) ->
                script.append(
                        "mkdir -p %1$s; mount --bind -o ro %2$s %1$s\n".formatted(path, source)));
        return script.toString();
    }

    /** Waits for a condition, and fails if a pod exits meanwhile. */
    void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(6))
                .pollInterval(Duration.ofSeconds(2))
                .failFast(() ->
                        running.forEach(
                                (name, pod) -> assertTrue(pod.isAlive(), () -> output(name))))
                .until(condition);
    }

    /** Returns what a pod has printed since its last start. */
    String output(String name) {
        try {
            return Files.readString(directory.resolve(name + ".out"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        network.close();
    }
}
