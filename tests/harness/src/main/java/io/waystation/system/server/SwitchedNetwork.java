package io.waystation.system.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates hosts as network namespaces on one Ethernet bridge, with no route to other networks.
 * The bridge is on host 0, and host {@code n} is attached to the bridge port {@code portN}. Closing
 * the network kills the processes that were started in it.
 */
public final class SwitchedNetwork implements AutoCloseable {
    private final List<Process> hosts = new ArrayList<>();
    private final List<Process> started = new ArrayList<>();

    public SwitchedNetwork(int machines) throws Exception {
        hold(List.of("unshare", "--map-root-user", "--net"));
        run(0, "ip link add name eth0 address 02:00:00:00:00:01 type bridge");
        for (int host = 1; host <= machines; host++) {
            hold(on(0, "unshare", "--net"));
            run(
                    0,
                    "ip link add name port%d up master eth0 type veth peer name eth0 netns %d"
                            .formatted(host, hosts.get(host).pid()));
        }
        for (int host = 0; host <= machines; host++) {
            run(
                    host,
                    "ip link set lo up; ip link set eth0 up; ip address add %s/24 dev eth0"
                            .formatted(address(host)));
        }
    }

    public static String address(int host) {
        return "192.0.2." + (10 + host);
    }

    /** Runs a shell script on a host and returns its output. The script must succeed. */
    public String run(int host, String script) throws Exception {
        Process process = builder(on(host, "sh", "-ec", script)).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), script + ": " + output);
        return output;
    }

    public Process start(int host, Path output, String... command) throws IOException {
        // As in a local cluster, each process has its own session, and so its own share of the CPU.
        List<String> line = on(host, "setsid");
        line.addAll(List.of(command));
        started.add(builder(line).redirectOutput(output.toFile()).start());
        return started.getLast();
    }

    private void hold(List<String> unshare) throws IOException {
        List<String> command = new ArrayList<>(unshare);
        command.addAll(List.of("sh", "-c", "echo ready; exec cat"));
        hosts.add(builder(command).start());
        assertEquals("ready", hosts.getLast().inputReader().readLine());
    }

    List<String> on(int host, String... command) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--target=" + hosts.get(host).pid(),
                                "--user",
                                "--net",
                                "--preserve-credentials"));
        line.addAll(List.of(command));
        return line;
    }

    private static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    @Override
    public void close() {
        started.forEach(Process::destroyForcibly);
        hosts.forEach(Process::destroyForcibly);
    }
}
