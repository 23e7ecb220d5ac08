package io.waystation.jmstests.failover;

import static io.waystation.system.drill.TestCluster.LIMIT;
import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.SiteControl;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Destroys the primary site repeatedly under load, with three nodes per site, a witness and a
 * synchronous link. No operator acts, except to start the lost site again.
 */
@Tag("full")
@Tag("site-loss")
@Timeout(value = 45, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SiteLossTest {

    /**
     * In two rounds, each site is lost once, and the second failover is to a site that returned.
     */
    private static final int ROUNDS = Integer.getInteger("siteLoss.rounds", 2);

    private static final Duration LATENCY = Duration.ofMillis(5);
    private static final ClusterPlan PLAN =
            new ClusterPlan(3, 2, "sync", Map.of("dr.mode", "sync"), SiteLayout.TWO_AND_WITNESS);

    @Test
    void siteLossesLoseNoMessageAndRepeatNoStep() throws Exception {
        try (TestCluster cluster =
                        new TestCluster(PROCESS, PLAN).start(nodes -> nodes.sites(LATENCY));
                ForwardingLoop jms = new ForwardingLoop(cluster.url());
                ClientLoad client = new ClientLoad(cluster.cluster().nameServers())) {
            LocalCluster nodes = cluster.cluster();
            String primary = "a";
            for (int round = 1; round <= ROUNDS; round++) {
                jms.awaitProgress();
                client.awaitProgress();
                // All nodes run, so this only waits until a failover would lose nothing.
                nodes.start(LIMIT);
                assertPrimary(nodes, primary, round);

                destroy(nodes, primary);
                long lostNs = System.nanoTime();
                primary = SiteControl.other(primary);
                jms.awaitProgress();
                client.awaitProgress();
                System.out.printf(
                        "Round %d: the load has resumed at site %s within %d ms%n",
                        round, primary, Duration.ofNanos(System.nanoTime() - lostNs).toMillis());

                nodes.sites().heal();
                nodes.start(LIMIT);
                nodes.awaitInSync(LIMIT);
                assertPrimary(nodes, primary, round + 1);
            }
            jms.stopAndAssertEachStepRanOnce();
            client.stopAndAssertNothingIsLost();
        }
    }

    /**
     * Kills a site's nodes together with its network. Otherwise the mirror would still receive what
     * the nodes had written to their sockets, and would see the connections close.
     */
    private static void destroy(LocalCluster nodes, String site) {
        SiteControl sites = nodes.sites();
        sites.cutWitness(site);
        sites.cutLink();
        nodes.killAll(sites.nodes(site));
        sites.dropConnections();
    }

    private static void assertPrimary(LocalCluster nodes, String site, int epoch) {
        String expected = site + " " + epoch;
        assertEquals(List.of(expected, expected), nodes.sites().epochs(site));
    }
}
