package io.waystation.jmstests.cluster;

import io.waystation.apiclient.ApiClient;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.ReplicaStatus;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A local cluster of node processes, run from the installation directory with default settings. The
 * nodes are killed on close or when the JVM exits. Not thread-safe.
 */
public final class TestCluster implements AutoCloseable {
    /**
     * The timeout for each cluster operation that a test waits for. It is long in order to tolerate
     * overloaded machines.
     */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    public static final Path INSTALLATION =
            Path.of(System.getProperty("waystation.installation")).normalize();

    private static final String GROUP = "g1";
    private static final Path PROGRAM = INSTALLATION.resolve("bin/waystation");

    private static @Nullable TestCluster shared;

    private final Path directory =
            Path.of("target", "clusters", UUID.randomUUID().toString()).toAbsolutePath();
    private final LocalCluster nodes;
    private final String password = UUID.randomUUID().toString();
    private boolean isClosed;

    /** Starts the nodes and waits until all replicas are in sync. */
    public TestCluster(int nodeCount, int groups, String strategy, boolean hasConsole) {
        this(
                new ClusterPlan(
                        nodeCount,
                        groups,
                        strategy,
                        hasConsole ? Map.of() : Map.of("node.roles", "nameserver,broker")));
    }

    /** Starts the nodes of a plan and waits until all replicas are in sync. */
    public TestCluster(ClusterPlan plan) {
        this(plan, unstarted -> {});
    }

    /**
     * Runs a preparation step, such as connecting the nodes through relays, and then starts the
     * nodes and waits until all replicas are in sync.
     */
    public TestCluster(ClusterPlan plan, Consumer<LocalCluster> preparation) {
        nodes = LocalCluster.create(directory, plan, PROGRAM, line -> {});
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        preparation.accept(nodes);
        nodes.start(TIMEOUT);
        nodes.awaitInSync(TIMEOUT);
    }

    /** Returns the single-node cluster that all tests in this JVM share. */
    public static synchronized TestCluster shared() {
        if (shared == null) {
            shared = new TestCluster(1, 1, ClusterPlan.SINGLE, false);
        }
        return shared;
    }

    public String url() {
        return "waystation://" + nodes.nameServers().replace(';', ',');
    }

    public LocalCluster nodes() {
        return nodes;
    }

    /**
     * Returns the master of the first broker group, to which JMS clients connect (the JMS home
     * group).
     */
    public ReplicaStatus master() {
        return nodes.awaitMasters(TIMEOUT).master(GROUP).orElseThrow();
    }

    /** Creates the console account that {@link #command} uses. */
    public void createAdministrator() throws IOException, InterruptedException {
        Path codeFile = firstHome().resolve("data/setup-code");
        // Wait for the console to write the setup code; it starts only after the broker is ready.
        // The test's timeout bounds this wait.
        while (!Files.exists(codeFile)) {
            Thread.sleep(50);
        }
        String code = Files.readString(codeFile).strip();
        String body =
                "{\"code\": \"%s\", \"name\": \"admin\", \"password\": \"%s\"}"
                        .formatted(code, password);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(consoleUrl() + "/api/v1/set-up"))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 300) {
                throw new AssertionError("Setup failed: " + response.body());
            }
        }
    }

    /** Signs in to a node's HTTP API as the administrator. */
    public ApiClient api(String node) {
        return ApiClient.of(nodes.consoleUrl(node).orElseThrow(), "admin", password, TIMEOUT);
    }

    private Path firstHome() {
        return nodes.home(nodes.plan().nodeNames().getFirst());
    }

    private String consoleUrl() throws IOException {
        return Files.readString(firstHome().resolve("log/output.log"))
                .replaceFirst("(?s).*READY [^\\n]*console=(\\S+).*", "$1");
    }

    /** Runs {@code bin/waystation} as the administrator and returns its output. */
    public String command(String... arguments) throws IOException, InterruptedException {
        return waystation(arguments, "--console", consoleUrl(), "--user", "admin");
    }

    /**
     * Runs {@code bin/waystation} with a node's home directory instead of a console account, and
     * returns its output.
     */
    public String commandOn(String node, String... arguments)
            throws IOException, InterruptedException {
        return waystation(arguments, "--home=" + directory.resolve(node));
    }

    private String waystation(String[] arguments, String... target)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(PROGRAM.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of(target));
        return run(command);
    }

    /** Runs a program, requires it to succeed and returns its output. */
    public String run(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "command", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("WAYSTATION_PASSWORD", password);
        Process process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
                throw new AssertionError(command + " failed:\n" + Files.readString(output));
            }
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            nodes.killAll();
            nodes.close();
        }
    }
}
