package io.waystation.management.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.cluster.MasterBalanceTest;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests when masters are rebalanced automatically: by default five minutes after the last change.
 */
final class MasterRebalancerTest {
    private static final List<BrokerGroup> BALANCED = groups("n2", "n1", "n2");
    private static final List<BrokerGroup> CROWDED = groups("n1", "n1", "n2");

    private NodeMetadata metadata;
    private KeyValueCache settings;
    private MasterRebalancer masters;
    private int count;
    private long restartedMs = Long.MIN_VALUE;
    private boolean isOnDuty = true;

    @BeforeEach
    void open(@TempDir Path directory) {
        metadata = NodeMetadata.standalone(directory);
        settings = metadata.store();
        masters =
                new MasterRebalancer(
                        "n1",
                        () -> restartedMs,
                        settings,
                        () -> isOnDuty,
                        () -> count++,
                        Runnable::run);
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    /** Returns two groups, the first with master n1 and the second with the given master. */
    private static List<BrokerGroup> groups(String second, String... inSync) {
        return List.of(
                MasterBalanceTest.group("g1", "n1", inSync),
                MasterBalanceTest.group("g2", second, inSync));
    }

    private int rebalancesAt(int second, List<BrokerGroup> groups) {
        masters.poll(second * 1_000L, groups, (_, _) -> false);
        return count;
    }

    @Test
    void rebalancesAfterQuietPeriod() {
        assertEquals(0, rebalancesAt(0, CROWDED));
        assertEquals(0, rebalancesAt(299, CROWDED));
        assertEquals(1, rebalancesAt(300, CROWDED));
        assertEquals(1, rebalancesAt(599, CROWDED));
        assertEquals(2, rebalancesAt(600, CROWDED));
    }

    @Test
    void rebalancesSoonAfterARollingRestartOnceAllReplicasAreInSync() {
        restartedMs = 0;
        assertEquals(0, rebalancesAt(0, CROWDED));
        assertEquals(0, rebalancesAt(10, CROWDED));
        assertEquals(0, rebalancesAt(20, crowdedWithThirdNodeIn("east")));
        assertEquals(1, rebalancesAt(30, crowdedWithThirdNodeIn("east")));
        assertEquals(1, rebalancesAt(310, crowdedWithThirdNodeIn("east")));
    }

    @Test
    void theCrowdedNodeRebalancesSoonAfterAChangeOfZone() {
        isOnDuty = false;
        assertEquals(0, rebalancesAt(0, crowdedWithThirdNodeIn("east")));
        assertEquals(0, rebalancesAt(10, crowdedWithThirdNodeIn("")));
        assertEquals(0, rebalancesAt(20, crowdedWithThirdNodeIn("east")));
        assertEquals(1, rebalancesAt(30, crowdedWithThirdNodeIn("west")));
    }

    private static List<BrokerGroup> crowdedWithThirdNodeIn(String zone) {
        Replica third =
                new Replica(
                        "n3",
                        zone,
                        "n3:10911",
                        Replica.State.SLAVE,
                        true,
                        true,
                        false,
                        false,
                        0,
                        0,
                        0);
        return groups("n1", "n1", "n2", "n3").stream()
                .map(group ->
                        new BrokerGroup(
                                group.name(),
                                group.strategy(),
                                group.term(),
                                group.master(),
                                group.members(),
                                group.inSync(),
                                group.minInSync(),
                                group.knowledge(),
                                List.of(group.replicas().get(0), group.replicas().get(1), third)))
                .toList();
    }

    @Test
    void inSyncChangeRestartsQuietPeriod() {
        assertEquals(0, rebalancesAt(0, groups("n1", "n1")));
        assertEquals(0, rebalancesAt(200, CROWDED));
        assertEquals(0, rebalancesAt(499, CROWDED));
        assertEquals(1, rebalancesAt(500, CROWDED));
    }

    @Test
    void skipsWhenBalancedOrAnotherNodeIsOnDuty() {
        assertEquals(0, rebalancesAt(0, BALANCED));
        assertEquals(0, rebalancesAt(1_000, BALANCED));
        isOnDuty = false;
        assertEquals(0, rebalancesAt(1_001, CROWDED));
        assertEquals(0, rebalancesAt(2_000, CROWDED));
    }

    @Test
    void followsConfiguredQuietPeriod() {
        settings.change(seen -> Map.of(Setting.SPREAD_SECONDS.key(), "0"));
        assertEquals(0, rebalancesAt(0, CROWDED));
        assertEquals(0, rebalancesAt(1_000, CROWDED));
        settings.change(seen -> Map.of(Setting.SPREAD_SECONDS.key(), "2000"));
        assertEquals(0, rebalancesAt(1_999, CROWDED));
        assertEquals(1, rebalancesAt(2_000, CROWDED));
    }
}
