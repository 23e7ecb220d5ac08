package io.waystation.simulation.cluster;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tests that the count of unconsumed messages deleted by retention is exact on real stores and
 * survives a failover.
 */
@Tag("full")
@Tag("simulation")
@Execution(ExecutionMode.CONCURRENT)
final class RetentionFailoverTest {
    private static final MessageQueue QUEUE = new MessageQueue("T", "g1", 0);
    private static final int CONSUMED = 3;

    static Stream<Function<NodeTransport, ReplicationStrategy>> strategies() {
        return Stream.of(
                transport -> new SyncStrategy(),
                transport -> new AsyncStrategy(),
                ReplicatedBrokersTest::raft);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void countSurvivesFailover(
            Function<NodeTransport, ReplicationStrategy> strategy, @TempDir Path directory)
            throws Exception {
        GroupSetup.Retention rules =
                new GroupSetup.Retention(0, 2 << 20, GroupSetup.Retention.CONSUMED_ONLY);
        try (ThreeBrokers brokers = new ThreeBrokers(directory, strategy, rules);
                Waystation client =
                        Waystation.connect(ClientOptions.of(brokers.nameServer.endpoint()));
                Producer producer = client.producer(ProducerOptions.group("P").timeoutMs(60_000))) {
            brokers.awaitSettled();
            for (int i = 0; i < CONSUMED; i++) {
                producer.send(Message.of("T", "consumed"));
            }
            brokers.awaitEqual();
            Puller slow = client.puller("slow");
            slow.commit(QUEUE, CONSUMED);
            brokers.await(
                    "a trim",
                    () -> {
                        producer.send(Message.of("T", "x".repeat(20_000)));
                        return slow.minOffset(QUEUE) > CONSUMED;
                    });
            brokers.awaitEqual();

            brokers.kill(brokers.awaitSettled());
            String master = brokers.broker(brokers.awaitSettled()).endpoint();
            brokers.await(
                    "the same count on the next master",
                    () ->
                            Long.toString(slow.minOffset(QUEUE) - CONSUMED)
                                    .equals(
                                            client.admin()
                                                    .brokerRuntime(master)
                                                    .get("waystation.unreadDeleted")));
        }
    }
}
