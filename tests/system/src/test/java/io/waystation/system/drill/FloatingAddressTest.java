package io.waystation.system.drill;

import static io.waystation.system.drill.SwitchedCluster.FLOATING;
import static io.waystation.system.drill.SwitchedCluster.VERSIONS;
import static io.waystation.system.drill.SwitchedCluster.await;

import io.waystation.system.drill.SwitchedCluster.Failure;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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
    private final List<ProbeLog> clients = new ArrayList<>();

    @Test
    void clientsFollowTheMaster() throws Exception {
        try (SwitchedCluster cluster = new SwitchedCluster("g1@n1+n2+n3")) {
            cluster.start();
            cluster.command("config set group.g1.floatingAddress=" + FLOATING);
            cluster.awaitHolder(0);
            for (String version : VERSIONS) {
                String topic = "T" + version.charAt(0);
                cluster.command("topic create " + topic);
                clients.addAll(cluster.startClients(version, List.of(topic)));
            }
            for (Failure failure : Failure.values()) {
                cluster.awaitHealthy();
                // Let the clients run for 10 s first, because RocketMQ consumers commit their first
                // offsets only after that time.
                awaitDelivery(System.currentTimeMillis() + 10_000);
                measure(cluster, failure);
            }
        }
    }

    private void measure(SwitchedCluster cluster, Failure failure) throws Exception {
        int master = cluster.awaitHolder(0);
        long startMs = System.currentTimeMillis();
        cluster.inject(failure, master);
        cluster.awaitHolder(master);
        awaitDelivery(System.currentTimeMillis());
        for (ProbeLog client : clients) {
            System.out.printf(
                    "%s, client %s: producer %d ms, consumer %d ms%n",
                    failure,
                    client.version(),
                    client.longestGapMs("sent", startMs),
                    client.longestGapMs("received", startMs));
        }
        // Delivery does not imply this: a consumer that refreshed its route during the election
        // reads from a slave until its next refresh.
        await().until(() -> cluster.connectionsToFloatingAddress() >= 3L * clients.size());
        if (failure != Failure.PARTITIONED_FROM_PEERS) {
            cluster.restart(master);
        }
    }

    private void awaitDelivery(long afterMs) throws IOException {
        for (ProbeLog client : clients) {
            client.awaitDelivery(afterMs);
        }
    }
}
