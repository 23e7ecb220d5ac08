package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Three nodes with the Compose file's variables, and with settings files of their own. {@code
 * -Dpods.rounds} sets the number of address exchanges.
 */
@Tag("full")
@Tag("cluster")
final class PodClusterTest {
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final int ROUNDS = Integer.getInteger("pods.rounds", 1);
    private static final Duration DNS_DELAY = Duration.ofSeconds(30);

    /** Prints the broker groups and the alarms, as the pod's own node sees them. */
    private static final String READ_STATE =
            """
            call() { curl --silent --fail --insecure --noproxy '*' --max-time 15 "$@"; }
            api=https://127.0.0.1:8180/api/v1
            key=$(cat "$WAYSTATION_HOME/data/local-key")
            token=$(call $api/session -d "{\\"localKey\\":\\"$key\\"}" |
                sed -n 's/.*"token" *: *"\\([^"]*\\)".*/\\1/p')
            groups=$(call -H "Authorization: Bearer $token" $api/broker-groups) &&
                alarms=$(call -H "Authorization: Bearer $token" $api/alarms) &&
                echo "{\\"groups\\":$groups,\\"alarms\\":$alarms}" || echo {}
            """;

    @Test
    void podsMayStartLateAndReturnWithEachOthersAddresses() throws Exception {
        try (Pods pods = new Pods(NAMES)) {
            for (String name : NAMES) {
                Path etc = Files.createDirectories(pods.home(name).resolve("etc"));
                Files.writeString(
                        etc.resolve("waystation.properties"),
                        "advertised.address = " + name + "\n");
            }
            start(pods, "n1");
            pods.await(() -> pods.output("n1").contains("Waiting for the other nodes"));
            start(pods, "n2");
            start(pods, "n3");
            pods.await(() -> pods.areHealthy(NAMES));
            pods.exec("n3", "waystation send orders first");

            for (int round = 1; round <= ROUNDS; round++) {
                exchangeAddresses(pods);
                awaitRecovery(pods, round);
            }
            assertEquals("first", pods.exec("n2", "waystation receive orders"));
        }
    }

    /** Restarts all pods with each other's addresses, and corrects DNS late. */
    private static void exchangeAddresses(Pods pods) throws Exception {
        pods.killAll();
        pods.network().exchangeAddresses();
        for (String name : NAMES) {
            start(pods, name);
        }
        long dueNs = System.nanoTime() + DNS_DELAY.toNanos();
        for (String name : NAMES) {
            // The set-up is the last part of a start that meets the outdated records.
            pods.await(() -> pods.output(name).contains("to lead to this node"));
        }
        pods.await(() -> {
            // Monitoring makes the nodes connect to each other by the outdated records.
            for (String name : NAMES) {
                pods.exec(name, READ_STATE);
            }
            return System.nanoTime() - dueNs > 0;
        });
        pods.network().updateRecords();
    }

    private static void awaitRecovery(Pods pods, int round) {
        long startNs = System.nanoTime();
        Map<String, JsonNode> states = new TreeMap<>();
        try {
            pods.await(() -> {
                for (String name : NAMES) {
                    states.put(name, new ObjectMapper().readTree(pods.exec(name, READ_STATE)));
                }
                return states.values().stream().allMatch(PodClusterTest::isRecovered)
                        && pods.areHealthy(NAMES);
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("Round " + round + " did not recover: " + states, e);
        }
        System.out.printf(
                "Round %d recovered %d s after DNS was corrected, at a load average of %.1f%n",
                round,
                Duration.ofNanos(System.nanoTime() - startNs).toSeconds(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    private static boolean isRecovered(JsonNode state) {
        List<String> roles = state.path("groups").findValuesAsText("state");
        List<String> alarms = state.path("alarms").findValuesAsText("name");
        return roles.stream().sorted().toList().equals(List.of("MASTER", "SLAVE", "SLAVE"))
                && !alarms.contains("NODE_SILENT")
                && !alarms.contains("NO_MASTER");
    }

    /** The third node has its settings in a read-only directory, as from a ConfigMap. */
    private static void start(Pods pods, String name) throws IOException {
        Path etc = pods.home(name).resolve("etc");
        pods.startNode(
                name,
                Map.of(
                        "WAYSTATION_NODE_ID", name,
                        "WAYSTATION_ADMIN_PASSWORD", "choose a password",
                        "WAYSTATION_CLUSTER_SECRET", "0123456789abcdef",
                        "WAYSTATION_CLUSTER_NODES", "n1@n1:10913,n2@n2:10913,n3@n3:10913",
                        "WAYSTATION_NAMESERVER_LIST", "n1:9876,n2:9876,n3:9876",
                        "WAYSTATION_BROKER_GROUPS", "g1@n1+n2+n3",
                        "WAYSTATION_BROKER_STRATEGY", "sync"),
                name.equals("n3") ? Map.of(etc.toString(), etc) : Map.of());
    }
}
