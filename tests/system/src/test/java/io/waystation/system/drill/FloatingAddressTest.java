package io.waystation.system.drill;

import static io.waystation.system.drill.SwitchedNetwork.address;

import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tests that RocketMQ clients with default settings reach the new master through a floating IP
 * address while the old master remains unavailable. Prints how long each client was interrupted.
 * {@code -Ddrill.strategy} selects the replication strategy.
 */
@Tag("full")
@Tag("drills")
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a cluster of nodes")
final class FloatingAddressTest {
    private static final String FLOATING = "192.0.2.100";
    private static final List<Integer> HOSTS = List.of(1, 2, 3);
    private static final List<String> VERSIONS = List.of("4.9.8", "5.5.0");
    private static final String PROGRAM =
            Locations.installation().resolve("bin/waystation").toString();

    private final Path directory = ServerKind.WAYSTATION.newDirectory();
    private final Map<Integer, Process> nodes = new HashMap<>();

    private enum Failure {
        PROCESS_KILLED,
        POWER_LOST,
        PARTITIONED_FROM_PEERS
    }

    @Test
    void clientsFollowTheMaster() throws Exception {
        Prerequisites.require(
                CommandLine.supportsNetworkNamespace()
                        && new ProcessBuilder("sh", "-c", "command -v arping").start().waitFor()
                                == 0,
                "needs ip, arping and network namespaces");
        try (SwitchedNetwork network = new SwitchedNetwork(HOSTS.size())) {
            for (int host : HOSTS) {
                startNode(network, host);
            }
            awaitHealthy(network);
            for (String version : VERSIONS) {
                command(network, "topic create " + topic(version));
            }
            command(network, "config set group.g1.floatingAddress=" + FLOATING);
            awaitHolder(network, 0);
            for (String version : VERSIONS) {
                startClient(network, version);
            }
            for (Failure failure : Failure.values()) {
                awaitHealthy(network);
                // Let the clients run for 10 s first, because RocketMQ consumers commit their first
                // offsets only after that time.
                awaitDelivery(System.currentTimeMillis() + 10_000);
                measure(network, failure);
            }
        }
    }

    private void measure(SwitchedNetwork network, Failure failure) throws Exception {
        int master = awaitHolder(network, 0);
        long startMs = System.currentTimeMillis();
        if (failure == Failure.PARTITIONED_FROM_PEERS) {
            network.run(master, join(host -> "ip route add blackhole " + address(host), ";"));
        } else {
            if (failure == Failure.POWER_LOST) {
                network.run(0, "ip link set port" + master + " nomaster");
            }
            nodes.get(master).destroyForcibly().waitFor();
        }

        awaitHolder(network, master);
        awaitDelivery(System.currentTimeMillis());

        for (String version : VERSIONS) {
            System.out.printf(
                    "%s, client %s: producer %d ms, consumer %d ms%n",
                    failure,
                    version,
                    longestGapMs(version, "sent", startMs),
                    longestGapMs(version, "received", startMs));
        }
        awaitAllClientsOnFloatingAddress(network);
        network.run(0, "ip link set port" + master + " master eth0");
        if (failure != Failure.PARTITIONED_FROM_PEERS) {
            startNode(network, master);
        }
    }

    /**
     * Delivery does not imply this: a consumer that refreshed its route during the election reads
     * from a slave until its next refresh.
     */
    private static void awaitAllClientsOnFloatingAddress(SwitchedNetwork network) {
        await().until(
                        () -> network.run(0, "ss -Htn state established").lines().toList(),
                        connections ->
                                connections.stream().filter(line -> line.contains(FLOATING)).count()
                                        >= 2L * VERSIONS.size());
    }

    /**
     * Waits until exactly one host has the floating IP address and that host is not {@code former}.
     * Returns that host's number.
     */
    private static int awaitHolder(SwitchedNetwork network, int former) {
        return await().until(
                        () -> holders(network),
                        hosts -> hosts.size() == 1 && !hosts.contains(former))
                .getFirst();
    }

    private static List<Integer> holders(SwitchedNetwork network) throws Exception {
        List<Integer> holders = new ArrayList<>();
        for (int host : HOSTS) {
            if (network.run(host, "ip address").contains(FLOATING)) {
                holders.add(host);
            }
        }
        return holders;
    }

    /**
     * Waits until a send is acknowledged after {@code afterMs}, and until the consumer has received
     * all messages acknowledged by then.
     */
    private void awaitDelivery(long afterMs) {
        for (String version : VERSIONS) {
            Map<String, Long> sent =
                    await().until(
                                    () -> events(version, "sent"),
                                    all -> all.values().stream().anyMatch(ms -> ms > afterMs));
            await().until(() -> events(version, "received").keySet().containsAll(sent.keySet()));
        }
    }

    private long longestGapMs(String version, String event, long startMs) throws IOException {
        long longest = 0;
        long previous = startMs;
        for (long ms :
                events(version, event).values().stream()
                        .filter(ms -> ms > startMs)
                        .sorted()
                        .toList()) {
            longest = Math.max(longest, ms - previous);
            previous = ms;
        }
        return longest;
    }

    private Map<String, Long> events(String version, String event) throws IOException {
        return Files.readAllLines(directory.resolve(version + ".log")).stream()
                .filter(line -> line.matches(event + " \\d+ \\d{13}"))
                .map(line -> line.split(" ", -1))
                .collect(
                        Collectors.toMap(
                                words -> words[1], words -> Long.parseLong(words[2]), Math::min));
    }

    private void startNode(SwitchedNetwork network, int host) throws IOException {
        Path home = directory.resolve("n" + host);
        Files.write(
                Files.createDirectories(home.resolve("etc")).resolve("waystation.properties"),
                List.of(
                        "node.id = n" + host,
                        "node.roles = nameserver,broker",
                        "bind.address = 0.0.0.0",
                        "advertised.address = " + address(host),
                        "console.insecure = true",
                        "cluster.secret = floating-address-test",
                        "cluster.nodes = "
                                + join(each -> "n" + each + "@" + address(each) + ":10913", ","),
                        "nameserver.list = " + join(each -> address(each) + ":9876", ","),
                        "hazelcast.list = " + join(each -> address(each) + ":5701", ","),
                        "hazelcast.port = 5701",
                        "broker.groups = g1@n1+n2+n3",
                        "broker.strategy = " + System.getProperty("drill.strategy", "sync")));
        nodes.put(
                host,
                network.start(host, home.resolve("output.log"), PROGRAM, "run", "--home=" + home));
    }

    private void startClient(SwitchedNetwork network, String version) throws IOException {
        String classPath =
                Locations.ownClasses()
                        + ":"
                        + Locations.rocketMqJars(version).getFirst().resolveSibling("*");
        network.start(
                0,
                directory.resolve(version + ".log"),
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + directory.resolve(version),
                "-cp",
                classPath,
                "io.waystation.system.driver.FailoverProbe",
                join(host -> address(host) + ":9876", ";"),
                topic(version));
    }

    private static String topic(String version) {
        return "T" + version.charAt(0);
    }

    /** Waits until {@code cluster check} passes. */
    private void awaitHealthy(SwitchedNetwork network) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(5))
                .untilAsserted(() -> command(network, "cluster check"));
    }

    /**
     * Runs a {@code waystation} command on the first node, without retries. The command must
     * succeed.
     */
    private void command(SwitchedNetwork network, String arguments) throws Exception {
        network.run(
                1, "'%s' %s --home='%s'".formatted(PROGRAM, arguments, directory.resolve("n1")));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(500));
    }

    private static String join(Function<Integer, String> part, String separator) {
        return HOSTS.stream().map(part).collect(Collectors.joining(separator));
    }
}
