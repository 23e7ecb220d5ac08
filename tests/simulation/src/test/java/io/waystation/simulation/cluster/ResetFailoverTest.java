package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.SubscriptionData;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Tests that an offset reset reaches a consumer whose next pull goes to a new master. */
@Tag("full")
@Tag("simulation")
@Execution(ExecutionMode.CONCURRENT)
final class ResetFailoverTest {
    @ParameterizedTest
    @MethodSource("io.waystation.simulation.cluster.RetentionFailoverTest#strategies")
    void theNextMasterRedirectsTheConsumer(
            Function<NodeTransport, ReplicationStrategy> strategy, @TempDir Path directory)
            throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, strategy)) {
            NodeId master = brokers.awaitSettled();
            try (RawClient client = new RawClient(brokers.broker(master).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.send("T", "a").code());
                brokers.awaitEqual();
                for (RemotingCommand request : List.of(heartbeat(), commit(), reset())) {
                    assertEquals(ResponseCode.SUCCESS, client.code(request));
                }
                brokers.kill(master);
            }
            try (RawClient client =
                    new RawClient(brokers.broker(brokers.awaitSettled()).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.code(commit()));
                assertEquals(
                        ResponseCode.PULL_OFFSET_MOVED, client.code(RawClient.pullRequest("T", 1)));
                assertEquals(List.of("a"), client.pull("T", 0));
            }
            brokers.awaitEqual();
        }
    }

    private static RemotingCommand heartbeat() {
        ConsumerData consumer =
                new ConsumerData(
                        "C",
                        "CONSUME_ACTIVELY",
                        "CLUSTERING",
                        "CONSUME_FROM_LAST_OFFSET",
                        List.of(SubscriptionData.of("T", "*", "TAG", 1)));
        return RemotingCommand.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("c", List.of(), List.of(consumer)).encode());
    }

    private static RemotingCommand commit() {
        return RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .add("consumerGroup", "C")
                .add("topic", "T")
                .add("queueId", 0)
                .add("commitOffset", 1);
    }

    private static RemotingCommand reset() {
        return RemotingCommand.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                .add("group", "C")
                .add("topic", "T")
                .add("timestamp", 0)
                .add("isForce", true);
    }
}
