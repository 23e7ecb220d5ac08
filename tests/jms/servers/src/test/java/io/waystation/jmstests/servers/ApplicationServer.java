package io.waystation.jmstests.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.waystation.drill.cluster.Awaiter;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.Locations;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * A server process that listens only on the loopback address. It has the configuration from the
 * manual, and the test's database. Not thread-safe.
 */
abstract class ApplicationServer implements AutoCloseable {
    private static final Path MANUAL = Path.of("../../../docs/tasks/jms.md");
    private static final Path BEANS = Path.of("src/test/java/io/waystation/jmstests/servers/shop");

    final Path directory;
    final int debugPort = FreePorts.allocate(1);
    private final String flavour;
    private Process process;
    private Path log;
    private int starts;

    ApplicationServer(Path directory, String flavour) {
        this.directory = directory;
        this.flavour = flavour;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Installs the adapter and writes the configuration. */
    abstract void configure(String brokerUrl, String databaseUrl) throws Exception;

    /** Returns the command that runs the server in the foreground with these JVM options. */
    abstract ProcessBuilder command(String jvmOptions) throws IOException;

    /** Returns the directory from which the server deploys applications. */
    abstract Path deployments();

    /** Rewrites the source of a bean for this server. */
    abstract String port(String source);

    /** Returns the code block under a heading of the manual, with the test's broker in it. */
    static String manual(String heading, String brokerUrl) throws IOException {
        Matcher block =
                Pattern.compile("(?s)\n### " + heading + "\n.*?```\\w*\n(.*?)```")
                        .matcher(Files.readString(MANUAL));
        assertTrue(block.find(), "The manual has no configuration for " + heading);
        assertTrue(block.group(1).contains("\"waystation://host:9876,host2:9876\""));
        return block.group(1).replace("waystation://host:9876,host2:9876", brokerUrl);
    }

    final Path adapter() {
        return Locations.installation()
                .resolve(
                        "clients/waystation-ra-%s-%s.rar"
                                .formatted(flavour, System.getProperty("waystation.version")));
    }

    /** Returns the server's installation, which Maven has unpacked. */
    static Path distribution(String name) throws IOException {
        Path unpacked = Path.of("target", name).toAbsolutePath();
        assertTrue(Files.isDirectory(unpacked), "Run Maven with -Dsuite=servers to fetch " + name);
        try (Stream<Path> versions = Files.list(unpacked)) {
            return versions.max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    static Path jarOf(String className) throws ClassNotFoundException, URISyntaxException {
        return Path.of(
                Class.forName(className)
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
    }

    /** Compiles beans against this server's API and deploys them as one module. */
    final void deploy(String module, String... beans) throws Exception {
        Path build = Files.createDirectories(directory.resolve("build/" + module));
        Path classes = build.resolve("classes");
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--release",
                                "11",
                                "-proc:none",
                                "-d",
                                classes.toString(),
                                "-cp",
                                jarOf(flavour + ".ejb.MessageDriven").toString()));
        for (String bean : beans) {
            String source = port(Files.readString(BEANS.resolve(bean + ".java")));
            arguments.add(Files.writeString(build.resolve(bean + ".java"), source).toString());
        }
        runTool("javac", arguments.toArray(String[]::new));
        // WildFly injects a JMSContext only in a module that declares CDI.
        Files.writeString(
                Files.createDirectory(classes.resolve("META-INF")).resolve("beans.xml"), "");
        Path jar = build.resolve(module + ".jar");
        runTool("jar", "cf", jar.toString(), "-C", classes.toString(), ".");
        Files.move(jar, deployments().resolve(jar.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void runTool(String name, String... arguments) {
        assertEquals(
                0,
                ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments));
    }

    final void start() throws IOException {
        launch(
                command(
                        "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
                            + " -Djava.net.preferIPv4Stack=true"
                            + " -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
                                + debugPort));
    }

    /** Runs one of the server's tools and requires it to succeed. */
    final void run(ProcessBuilder tool) throws IOException, InterruptedException {
        launch(tool);
        assertTrue(process.waitFor(TestCluster.LIMIT) && process.exitValue() == 0, this::output);
    }

    private void launch(ProcessBuilder builder) throws IOException {
        log = directory.resolve("output-" + ++starts + ".log");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        process =
                builder.directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
    }

    /** Returns what the server has logged since its last start. */
    final String output() {
        try {
            return Files.readString(log, ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    final void awaitOutput(String regex) {
        Pattern expected = Pattern.compile(regex);
        new Awaiter(System.out::println)
                .await(
                        TestCluster.LIMIT,
                        () -> {
                            assertTrue(process.isAlive(), "The server has exited; see " + log);
                            return expected.matcher(output()).find()
                                    ? ""
                                    : "'" + regex + "' in " + log;
                        });
    }

    /** Ends the server with SIGKILL. */
    final void kill() {
        if (process != null) {
            List<ProcessHandle> all =
                    Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
            // Kill the JVM before its script, which then collects its exit status.
            for (ProcessHandle each : all.reversed()) {
                each.destroyForcibly();
                each.onExit().orTimeout(TestCluster.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            }
        }
    }

    @Override
    public final void close() {
        kill();
    }
}
