package io.waystation.simulation.cluster;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.Map;

/**
 * Tests the {@code minZones} option on real brokers. The master and one slave are in the east zone,
 * and the third replica is in the west zone.
 */
@Execution(ExecutionMode.CONCURRENT)
class MinZonesTest {
    private static final String TOPIC = "T";

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void oneZoneWritesOnlyIfTheOperatorAllowsIt(String strategy, @TempDir Path directory)
            throws Exception {
        try (ThreeBrokers brokers =
                strategy.equals("raft")
                        ? new ThreeBrokers(directory, ReplicatedBrokersTest::raft)
                        : new ThreeBrokers(directory, SyncStrategy::new)) {
            GroupOperator operator = new GroupOperator(brokers);
            NodeId master = brokers.awaitSettled();
            NodeId west =
                    ThreeBrokers.NODES.stream()
                            .filter(node -> !node.equals(master))
                            .findAny()
                            .get();
            for (NodeId node : ThreeBrokers.NODES) {
                brokers.controller()
                        .set(ZonePolicy.ZONE_PREFIX + node, node.equals(west) ? "west" : "east");
            }
            brokers.controller().set(ZonePolicy.MIN_ZONES, "2");
            Map<Long, String> acknowledged = operator.send(TOPIC, "both", 10);

            brokers.kill(west);
            awaitRefusal(brokers);
            brokers.controller().set(ZonePolicy.BELOW_MIN_ZONES, "degrade");
            acknowledged.putAll(operator.send(TOPIC, "east", 10));
            brokers.controller().set(ZonePolicy.BELOW_MIN_ZONES, "refuse");
            awaitRefusal(brokers);

            brokers.start(west);
            acknowledged.putAll(operator.send(TOPIC, "again", 10));
            brokers.awaitEqual();
            operator.assertStored(west, TOPIC, acknowledged);
        }
    }

    private static void awaitRefusal(ThreeBrokers brokers) {
        brokers.await(
                "a refusal that names minZones",
                () -> {
                    try (RawClient client =
                            new RawClient(brokers.broker(brokers.awaitSettled()).endpoint())) {
                        return String.valueOf(client.send(TOPIC, "probe").remark())
                                .contains("minZones");
                    }
                });
    }
}
