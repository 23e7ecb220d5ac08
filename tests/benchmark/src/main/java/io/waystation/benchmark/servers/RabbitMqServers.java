package io.waystation.benchmark.servers;

import io.waystation.benchmark.load.Waits;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** RabbitMQ's nodes from the {@code PATH}, with quorum queues that the first node leads. */
final class RabbitMqServers implements Servers {
    private static final String DECLARE =
            """
            {_, _} = rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"%s">>), true, false,
                [{<<"x-queue-type">>, longstr, <<"quorum">>}], none, <<"guest">>), ok.
            """;

    private final Path home = Locations.servers().resolve("rabbitmq-" + UUID.randomUUID());
    private final List<ServerProcess> processes = new ArrayList<>();
    private final int nodes;

    /** The AMQP ports begin here. Those between the nodes follow, and then the port mapper's. */
    private final int port;

    private final Map<String, String> environment;

    RabbitMqServers(int nodes) {
        if (Stream.of(System.getenv("PATH").split(":", -1))
                .noneMatch(entry -> Files.isExecutable(Path.of(entry, "rabbitmq-server")))) {
            throw new IllegalStateException(
                    "rabbitmq-server is not on the PATH. Install RabbitMQ 4, for example from"
                            + " conda-forge.");
        }
        this.nodes = nodes;
        port = FreePorts.allocate(2 * nodes + 1);
        environment =
                Map.of(
                        "HOME", home.toString(),
                        "ERL_EPMD_ADDRESS", "127.0.0.1",
                        "ERL_EPMD_PORT", Integer.toString(port + 2 * nodes));
    }

    private static String name(int node) {
        return "n" + node + "@localhost";
    }

    @Override
    public void start(List<String> topics) throws IOException {
        Path cookie = Files.createDirectories(home).resolve(".erlang.cookie");
        Files.writeString(cookie, UUID.randomUUID().toString());
        Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
        // The nodes would start Erlang's port mapper as a daemon, which would outlive them.
        launch("epmd", environment, "epmd running", "epmd", "-d").awaitReady(Waits.LIMIT);
        List<ServerProcess> started = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            started.add(launch("n" + node, configure(node), "completed with", "rabbitmq-server"));
        }
        started.forEach(node -> node.awaitReady(Waits.LIMIT));
        control("await_online_nodes", Integer.toString(nodes));
    }

    private ServerProcess launch(
            String name, Map<String, String> variables, String ready, String... command) {
        processes.add(
                ServerProcess.start(
                        new ServerProcess.Launch(
                                name, List.of(command), variables, home, Pattern.compile(ready))));
        return processes.getLast();
    }

    /** Writes a node's settings, and returns its environment. */
    private Map<String, String> configure(int node) throws IOException {
        Path directory = Files.createDirectories(home.resolve("n" + node));
        List<String> settings = new ArrayList<>();
        settings.add("listeners.tcp.1 = 127.0.0.1:" + (port + node));
        settings.add("distribution.listener.interface = 127.0.0.1");
        settings.add("cluster_formation.peer_discovery_backend = classic_config");
        for (int i = 0; i < nodes; i++) {
            settings.add("cluster_formation.classic_config.nodes." + (i + 1) + " = " + name(i));
        }
        Path file = Files.write(directory.resolve("rabbitmq.conf"), settings);
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("RABBITMQ_NODENAME", name(node));
        variables.put("RABBITMQ_DIST_PORT", Integer.toString(port + nodes + node));
        variables.put("RABBITMQ_CONFIG_FILE", file.toString());
        variables.put("RABBITMQ_MNESIA_BASE", directory.resolve("data").toString());
        variables.put("RABBITMQ_LOG_BASE", directory.toString());
        variables.put("RABBITMQ_ENABLED_PLUGINS_FILE", directory.resolve("plugins").toString());
        return variables;
    }

    private void control(String command, String argument) throws IOException {
        var builder = new ProcessBuilder("rabbitmqctl", "-n", name(0), command, argument);
        builder.environment().putAll(environment);
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("rabbitmqctl " + command + " has failed: " + output);
        }
    }

    @Override
    public String queue(String name) {
        try {
            control("eval", DECLARE.formatted(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "/queues/" + name;
    }

    @Override
    public String address(String protocol) {
        return "127.0.0.1:" + port;
    }

    /** Returns the virtual machines, without their short-lived helper processes. */
    @Override
    public List<Long> pids() {
        return processes.stream()
                .flatMap(process -> process.pids().stream())
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(process -> process.info().command().orElse("").endsWith("beam.smp"))
                .map(ProcessHandle::pid)
                .toList();
    }

    @Override
    public void close() {
        processes.reversed().forEach(ServerProcess::kill);
        Directories.delete(home);
    }
}
