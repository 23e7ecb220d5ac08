package io.waystation.system.drill;

import static io.waystation.system.drill.SwitchedCluster.FLOATING;
import static io.waystation.system.drill.SwitchedCluster.VERSIONS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.system.drill.SwitchedCluster.Failure;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Measures what RocketMQ's clients with default settings see while a master's node stays down, and
 * prints the rows of the table in {@code docs/reference/benchmarks.md}.
 *
 * <p>One failure hits all layouts at once, each with a topic and clients of its own. It is the
 * worst case: the clients have just refreshed their routes, from the name server of the node that
 * fails.
 */
@Tag("full")
@Tag("drills")
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a cluster of nodes")
final class ClientFailoverTest {
    private static final String GROUPS = "g1@n1+n2+n3,g2@n2+n3+n1,g3@n3+n1+n2,g4@n1+n3+n2";
    private static final List<String> MASTERS = List.of("n1", "n2", "n3", "n1");
    private static final long REFRESH_MS = 30_000;

    private enum Layout {
        ONE_GROUP("g1"),
        THREE_GROUPS("g1,g2,g3"),
        FLOATING_ADDRESS("g4");

        private final String groups;

        Layout(String groups) {
            this.groups = groups;
        }

        String topic(String version) {
            return name() + version.charAt(0);
        }
    }

    /**
     * What one topic's clients saw.
     *
     * @param failingMs the time from the failure to the last failed plain send
     */
    private record Result(Layout layout, int failed, long failingMs, long orderedPauseMs) {
        /** Returns the number of route refreshes for which ordered sends waited. */
        long refreshes() {
            return Math.round((double) orderedPauseMs / REFRESH_MS);
        }
    }

    @Test
    void killedProcess() throws Exception {
        for (Result result : measure(Failure.PROCESS_KILLED)) {
            boolean isAsStated =
                    switch (result.layout()) {
                        case ONE_GROUP -> result.failed() > 0 && result.refreshes() <= 1;
                        case THREE_GROUPS -> result.failed() == 0 && result.refreshes() <= 1;
                        case FLOATING_ADDRESS -> result.refreshes() == 0;
                    };
            assertTrue(isAsStated, result.toString());
        }
    }

    @Test
    void silentMachine() throws Exception {
        for (Result result : measure(Failure.POWER_LOST)) {
            boolean isAsStated =
                    switch (result.layout()) {
                        case ONE_GROUP, THREE_GROUPS ->
                                result.failed() > 0 && result.refreshes() <= 2;
                        case FLOATING_ADDRESS -> result.refreshes() == 0;
                    };
            assertTrue(isAsStated, result.toString());
        }
    }

    private static List<Result> measure(Failure failure) throws Exception {
        try (SwitchedCluster cluster = new SwitchedCluster(GROUPS)) {
            prepare(cluster);
            List<ProbeLog> clients = new ArrayList<>();
            for (String version : VERSIONS) {
                clients.addAll(
                        cluster.startClients(
                                version,
                                Stream.of(Layout.values())
                                        .map(layout -> layout.topic(version))
                                        .toList()));
            }
            long refreshMs =
                    clients.stream().mapToLong(ProbeLog::awaitStart).max().orElseThrow()
                            + REFRESH_MS;
            clients.getLast().awaitDelivery(refreshMs);
            assertEquals(MASTERS, masters(cluster), "an unplanned election moved a master");

            long startMs = System.currentTimeMillis();
            cluster.inject(failure, 1);
            cluster.awaitHolder(1);
            long electedMs = System.currentTimeMillis();
            List<Result> results = new ArrayList<>();
            for (Layout layout : Layout.values()) {
                for (ProbeLog client : clients) {
                    if (client.topic().startsWith(layout.name())) {
                        client.awaitDelivery(electedMs);
                        results.add(report(failure, layout, client, startMs));
                    }
                }
            }
            return results;
        }
    }

    private static void prepare(SwitchedCluster cluster) throws Exception {
        cluster.start();
        for (Layout layout : Layout.values()) {
            for (String version : VERSIONS) {
                cluster.command(
                        "topic create " + layout.topic(version) + " --groups " + layout.groups);
            }
        }
        List<String> elected = masters(cluster);
        for (int i = 0; i < MASTERS.size(); i++) {
            if (!elected.get(i).equals(MASTERS.get(i))) {
                cluster.command("broker-group hand-over g" + (i + 1) + " " + MASTERS.get(i));
            }
        }
        cluster.command("config set group.g4.floatingAddress=" + FLOATING);
        cluster.awaitHolder(0);
    }

    private static List<String> masters(SwitchedCluster cluster) throws Exception {
        return new ObjectMapper()
                .readTree(cluster.command("broker-group list --json"))
                .findValuesAsText("master");
    }

    private static Result report(Failure failure, Layout layout, ProbeLog client, long startMs)
            throws IOException {
        List<Long> failed = client.times("failed", startMs);
        Result result =
                new Result(
                        layout,
                        failed.size(),
                        failed.isEmpty() ? 0 : failed.getLast() - startMs,
                        client.longestGapMs("ordered-sent", startMs));
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %s | %d | %.1f s | %.1f s | %.1f s | %.1f s |%n",
                failure,
                layout,
                client.version(),
                result.failed(),
                result.failingMs() / 1e3,
                client.longestGapMs("sent", startMs) / 1e3,
                result.orderedPauseMs() / 1e3,
                client.longestGapMs("received", startMs) / 1e3);
        return result;
    }
}
