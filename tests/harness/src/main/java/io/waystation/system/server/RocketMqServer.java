package io.waystation.system.server;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.ServerProcess.Launch;
import io.waystation.system.server.ServerSettings.Flush;
import io.waystation.system.wire.RawConnection;
import io.waystation.system.wire.RawConnection.Response;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs an Apache RocketMQ 5.5.0 or 4.9.7 name server and broker. The broker's replication port
 * listens on all network interfaces regardless of the configuration. To avoid exposing it, run the
 * test in a network namespace that has only the loopback interface.
 */
final class RocketMqServer implements MessageServer {
    private static final String HOST = "127.0.0.1";

    /**
     * The startup timeout. It only guards against a hang, because a process exit is detected
     * immediately.
     */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    /** The JVM flags of RocketMQ's start scripts, except for the memory settings. */
    private static final List<String> JVM_FLAGS =
            List.of(
                    "-server",
                    "-XX:+UseG1GC",
                    "-XX:G1HeapRegionSize=16m",
                    "-XX:G1ReservePercent=25",
                    "-XX:InitiatingHeapOccupancyPercent=30",
                    "-XX:SoftRefLRUPolicyMSPerMB=0",
                    "-XX:-OmitStackTraceInFastThrow",
                    "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                    "--add-opens=java.base/java.nio=ALL-UNNAMED",
                    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                    "--add-opens=java.base/java.lang=ALL-UNNAMED",
                    "--add-opens=java.base/java.util=ALL-UNNAMED");

    private static final String EVERY_HOUR =
            IntStream.range(0, 24)
                    .mapToObj(hour -> String.format(Locale.ROOT, "%02d", hour))
                    .collect(Collectors.joining(";"));

    private static final int UPDATE_BROKER_CONFIG = 25;
    private static final int RETENTION_HOURS = 72;

    private final Path directory;
    private final ServerSettings settings;
    private final boolean isVersion4;
    private final int nameServerPort = FreePorts.allocate(5);

    /**
     * The broker's main port. The broker also listens on this port minus 2, and on this port plus 1
     * for replication.
     */
    private final int brokerPort = nameServerPort + 3;

    private @Nullable ServerProcess nameServer;
    private @Nullable ServerProcess broker;
    private boolean isPromoted;

    RocketMqServer(Path directory, ServerSettings settings) {
        this(directory, settings, false);
    }

    /** Version 4 needs Java 8 in {@code JAVA8_HOME}, and all its ports listen on all interfaces. */
    RocketMqServer(Path directory, ServerSettings settings, boolean isVersion4) {
        this.isVersion4 = isVersion4;
        this.directory = directory;
        this.settings = settings;
    }

    @Override
    public void start() {
        if (settings.extra().stream().noneMatch(line -> line.startsWith("namesrvAddr="))) {
            startNameServer();
        }
        startBroker();
    }

    /** Restarts a slave as the master, which is RocketMQ's manual failover. */
    void promote() {
        Objects.requireNonNull(broker).stop();
        isPromoted = true;
        startBroker();
    }

    private void startBroker() {
        write("broker.conf", brokerConfiguration());
        broker =
                launch(
                        "broker",
                        "org.apache.rocketmq.broker.BrokerStartup",
                        "The broker\\[.*boot success");
        broker.awaitReady(START_TIMEOUT);
    }

    /**
     * Starts the name server. This step is skipped if the settings specify an external name server.
     */
    private void startNameServer() {
        write("namesrv.conf", nameServerConfiguration());
        nameServer =
                launch(
                        "namesrv",
                        "org.apache.rocketmq.namesrv.NamesrvStartup",
                        "The Name Server boot success");
        nameServer.awaitReady(START_TIMEOUT);
    }

    @Override
    public void kill() {
        processes().forEach(ServerProcess::kill);
    }

    @Override
    public void stop() {
        processes().reversed().forEach(ServerProcess::stop);
    }

    @Override
    public void pause() {
        processes().forEach(process -> process.signal("STOP"));
    }

    @Override
    public void resume() {
        processes().forEach(process -> process.signal("CONT"));
    }

    /** Waits until the broker has rewritten the offset file, which it flushes periodically. */
    @Override
    public void awaitOffsetsPersisted() {
        Path offsets = directory.resolve("store/config/consumerOffset.json");
        FileTime before = modified(offsets);
        Awaitility.await()
                .atMost(AWAIT_TIMEOUT)
                .until(() -> modified(offsets).compareTo(before) > 0);
        FileTime once = modified(offsets);
        Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> modified(offsets).compareTo(once) > 0);
    }

    @Override
    public void expire(BooleanSupplier isDone) {
        setRetentionHours(0);
        Awaitility.await().atMost(AWAIT_TIMEOUT).ignoreExceptions().until(isDone::getAsBoolean);
        setRetentionHours(RETENTION_HOURS);
    }

    @Override
    public String nameServer() {
        return HOST + ":" + nameServerPort;
    }

    @Override
    public String brokerName() {
        return "broker-a";
    }

    @Override
    public String brokerAddress() {
        return HOST + ":" + brokerPort;
    }

    @Override
    public List<Long> pids() {
        return processes().stream().flatMap(process -> process.pids().stream()).toList();
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public String logTail() {
        return processes().stream().map(ServerProcess::tail).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        kill();
    }

    private void setRetentionHours(int hours) {
        try (RawConnection connection = RawConnection.open(brokerAddress())) {
            Response response =
                    connection.call(
                            UPDATE_BROKER_CONFIG, Map.of(), "fileReservedTime=" + hours + "\n");
            if (response.code() != 0) {
                throw new IllegalStateException(response.toString());
            }
        }
    }

    private List<ServerProcess> processes() {
        List<ServerProcess> all = new ArrayList<>();
        if (nameServer != null) {
            all.add(nameServer);
        }
        if (broker != null) {
            all.add(broker);
        }
        return all;
    }

    private ServerProcess launch(String name, String mainClass, String ready) {
        List<String> command = new ArrayList<>();
        command.add(
                Path.of(
                                isVersion4
                                        ? System.getenv("JAVA8_HOME")
                                        : System.getProperty("java.home"),
                                "bin",
                                "java")
                        .toString());
        command.addAll(memoryFlags(name));
        command.addAll(isVersion4 ? List.of() : JVM_FLAGS);
        command.addAll(settings.jvmFlags());
        command.add("-Duser.home=" + directory);
        command.add("-cp");
        command.add(
                classPath().stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator)));
        command.addAll(List.of(mainClass, "-c", directory.resolve(name + ".conf").toString()));
        return ServerProcess.start(
                new Launch(
                        name,
                        command,
                        Map.of("ROCKETMQ_HOME", directory.toString()),
                        directory,
                        Pattern.compile(ready)));
    }

    private List<Path> classPath() {
        if (!isVersion4) {
            return Locations.rocketMqJars("5.5.0");
        }
        return Stream.concat(
                        Stream.of(
                                Locations.root()
                                        .resolve("tests/system/rocketmq-4.9.8/target/server/*")),
                        Locations.rocketMqJars("4.9.8").stream()
                                .filter(jar ->
                                        !jar.getFileName().toString().startsWith("rocketmq-")))
                .toList();
    }

    private List<String> memoryFlags(String name) {
        if (!settings.shipped()) {
            return List.of("-Xms256m", "-Xmx1g", "-XX:MaxDirectMemorySize=512m");
        }
        return name.equals("namesrv")
                ? List.of("-Xms512m", "-Xmx512m")
                : List.of("-Xms2g", "-Xmx2g", "-XX:MaxDirectMemorySize=2g");
    }

    private List<String> nameServerConfiguration() {
        return List.of(
                "listenPort=" + nameServerPort,
                "bindAddress=" + HOST,
                "kvConfigPath=" + directory.resolve("kvConfig.json"),
                "configStorePath=" + directory.resolve("namesrv.properties"));
    }

    private List<String> brokerConfiguration() {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "brokerClusterName=DefaultCluster",
                                "brokerName=" + brokerName(),
                                "brokerId=0",
                                "brokerRole=ASYNC_MASTER",
                                "namesrvAddr=" + nameServer(),
                                "brokerIP1=" + HOST,
                                "brokerIP2=" + HOST,
                                "bindAddress=" + HOST,
                                "listenPort=" + brokerPort,
                                "haListenPort=" + (brokerPort + 1),
                                "storePathRootDir=" + directory.resolve("store"),
                                "storePathCommitLog=" + directory.resolve("store/commitlog"),
                                "autoCreateTopicEnable=" + settings.autoCreateTopic(),
                                "flushDiskType="
                                        + (settings.flush() == Flush.SYNC
                                                ? "SYNC_FLUSH"
                                                : "ASYNC_FLUSH")));
        if (!settings.shipped()) {
            lines.add("mappedFileSizeCommitLog=" + (settings.smallFiles() ? 1 << 20 : 64 << 20));
            lines.add("flushConsumerOffsetInterval=200");
            // Prevents the broker from rejecting sends as overloaded on a slow test machine.
            lines.add("waitTimeMillsInSendQueue=3000");
        }
        if (settings.smallFiles()) {
            lines.add("cleanResourceInterval=200");
            lines.add("deleteWhen=" + EVERY_HOUR);
        }
        lines.addAll(settings.extra());
        if (isPromoted) {
            lines.addAll(List.of("brokerId=0", "brokerRole=ASYNC_MASTER"));
        }
        return lines;
    }

    void write(String name, List<String> lines) {
        try {
            Files.createDirectories(directory.resolve("conf"));
            Files.write(directory.resolve(name), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileTime modified(Path file) {
        try {
            return Files.exists(file) ? Files.getLastModifiedTime(file) : FileTime.fromMillis(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
