package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.NodeId;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/**
 * Tests the case in which Raft followers commit and deliver a message before the leader has stored
 * it.
 */
@Tag("full")
@Tag("simulation")
final class LaggingMasterTest {
    @Test
    void anOffsetThatASlaveHasReturnedIsValidAtTheMaster(@TempDir Path directory) throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, ReplicatedBrokersTest::raft)) {
            NodeId master = brokers.awaitSettled();
            NodeId slave =
                    ThreeBrokers.NODES.stream()
                            .filter(node -> !node.equals(master))
                            .findFirst()
                            .orElseThrow();
            CompletableFuture<Boolean> diskResumes = new CompletableFuture<>();
            try (RawClient producer = new RawClient(brokers.broker(master).endpoint());
                    RawClient atMaster = new RawClient(brokers.broker(master).endpoint());
                    RawClient atSlave = new RawClient(brokers.broker(slave).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, producer.send("T", "a").code());
                brokers.awaitEqual();
                brokers.disk(master)
                        .corruptNextRecord(frame -> diskResumes.thenApply(_ -> frame).join());
                FutureTask<Integer> sent = new FutureTask<>(() -> producer.send("T", "b").code());
                Thread.startVirtualThread(sent);
                brokers.await("b at the slave", () -> atSlave.pull("T", 1).equals(List.of("b")));

                assertEquals(List.of("a"), atMaster.pull("T", 0));
                assertEquals(
                        ResponseCode.PULL_NOT_FOUND, atMaster.code(RawClient.pullRequest("T", 2)));
                assertEquals(
                        ResponseCode.PULL_OFFSET_MOVED,
                        atMaster.code(RawClient.pullRequest("T", 3)));

                diskResumes.complete(true);
                assertEquals(ResponseCode.SUCCESS, sent.get());
                assertEquals(ResponseCode.SUCCESS, producer.send("T", "c").code());
                assertEquals(List.of("c"), atMaster.pull("T", 2));
            } finally {
                diskResumes.complete(true);
            }
        }
    }
}
