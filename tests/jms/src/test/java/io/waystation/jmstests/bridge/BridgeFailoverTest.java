package io.waystation.jmstests.bridge;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import javax.jms.JMSException;

/**
 * Kills either side of running bridges. A queue limit holds each inbound bridge at the critical
 * moment: part of a batch is stored, and the source has committed none of it.
 */
@Tag("full")
@Tag("migration")
final class BridgeFailoverTest extends BridgeFixture {
    private static final int MESSAGES = 1_200;
    private static final int LIMIT = 37;

    @BeforeAll
    void startTestCluster(@TempDir Path directory) throws Exception {
        start(PROCESS, 3, "sync", directory);
    }

    @Test
    void continuesAfterAKillOfTheMaster() throws Exception {

        try (Application activemq = brokers.get(Vendor.ACTIVEMQ).connect();
                Application artemis = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect()) {
            Map<Vendor, Application> remote =
                    Map.of(Vendor.ACTIVEMQ, activemq, Vendor.ARTEMIS, artemis);
            List<Exchange> exchanges = new ArrayList<>();
            for (Vendor vendor : Vendor.values()) {
                exchanges.addAll(
                        Exchange.beginAll(
                                remote.get(vendor),
                                admin.bridge(vendor, "INBOUND", "requests"),
                                ours));
                exchanges.addAll(
                        Exchange.beginAll(
                                ours, admin.bridge(vendor, "OUTBOUND", "out"), remote.get(vendor)));
                blockInbound(vendor, vendor.id() + "-in", remote.get(vendor));
            }
            String master = cluster.writableMaster().node();
            admin.close();
            admin = new BridgeAdmin(cluster.administrator(master.equals("n1") ? "n2" : "n1"));
            for (Vendor vendor : Vendor.values()) {
                ours.sendNumbers(vendor.id() + "-out", 0, MESSAGES);
            }
            cluster.cluster().kill(master);

            for (Vendor vendor : Vendor.values()) {
                admin.await(vendor.id() + "-in", "node", "(?!" + master + ")n.");
                expectExactlyOnce(remote.get(vendor), vendor.id() + "-in", ours);
                expectAtLeastOnce(remote.get(vendor), vendor.id() + "-out");
            }
            Exchange.completeAll(exchanges);

            cluster.cluster().restart(master, TestCluster.LIMIT);
        }
    }

    @Test
    void runsOnANodeThatJoinedAfterTheUpload() throws Exception {
        String in = admin.bridge(Vendor.ACTIVEMQ, "INBOUND", "joined");
        String joined = cluster.cluster().add(TestCluster.LIMIT);
        admin.api().post("/broker-groups/g1/add-replica", Map.of("node", joined));
        BridgeAdmin.await(() -> admin.api().get("/broker-groups"), TestCluster::areStable);
        admin.api().post("/broker-groups/g1/hand-over", Map.of("to", joined));
        admin.await(in, "node", joined);
        try (Application theirs = brokers.get(Vendor.ACTIVEMQ).connect();
                Application ours = connect()) {
            theirs.send(in, "later");
            assertEquals("later", ours.text(in));
            assertEquals(joined, admin.await(in, "moved", 1).path("node").asText());
        }
    }

    @ParameterizedTest
    @EnumSource
    void continuesAfterAKillOfTheRemoteBroker(Vendor vendor) throws Exception {
        VendorProcess broker = brokers.get(vendor);
        String in = vendor.id() + "-restart-in";
        String out = admin.bridge(vendor, "OUTBOUND", "restart-out");
        try (Application ours = connect()) {
            List<Exchange> exchanges;
            try (Application theirs = broker.connect()) {
                exchanges = Exchange.beginAll(ours, out, theirs);
                blockInbound(vendor, in, theirs);
            }
            ours.sendNumbers(out, 0, MESSAGES);
            broker.kill();
            admin.await(in, "problem", ".*unreachable.*Check that it runs.*");
            broker.start();

            try (Application theirs = broker.connect()) {
                expectExactlyOnce(theirs, in, ours);
                expectAtLeastOnce(theirs, out);
                for (Exchange exchange : exchanges) {
                    exchange.complete(theirs);
                }
            }
            assertEquals(0, admin.depth("waystation." + out + ".aside"));
        }
    }

    private void blockInbound(Vendor vendor, String queue, Application theirs) throws JMSException {
        admin.limit(queue, LIMIT);
        theirs.sendNumbers(queue, 0, MESSAGES);
        admin.create(queue, vendor.id(), "INBOUND", Map.of());
        admin.await(queue, "problem", ".*waits for room.*");
        assertEquals(LIMIT, admin.depth(queue));
    }

    private void expectExactlyOnce(Application theirs, String queue, Application ours)
            throws JMSException {
        admin.await(queue, "state", "BLOCKED");
        admin.limit(queue, 0);
        ours.expectNumbers(queue, 0, MESSAGES);
        theirs.send(queue, "end");
        assertEquals("end", ours.text(queue));
    }

    /** A repeated batch may go back, but no message may arrive before its predecessor. */
    private static void expectAtLeastOnce(Application theirs, String queue) throws JMSException {
        for (int next = 0; next < MESSAGES; ) {
            int number = Integer.parseInt(theirs.text(queue));
            assertTrue(number <= next, queue + " skipped from " + next + " to " + number);
            next = Math.max(next, number + 1);
        }
    }
}
