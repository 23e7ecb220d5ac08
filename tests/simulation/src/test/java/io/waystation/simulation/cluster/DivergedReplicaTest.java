package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.node.Broker;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Tests replicas whose stored records differ from the records that they acknowledged. */
@Execution(ExecutionMode.CONCURRENT)
class DivergedReplicaTest {
    private static final String TOPIC = "T";
    private static final NodeId N1 = ThreeBrokers.NODES.get(0);
    private static final NodeId N2 = ThreeBrokers.NODES.get(1);
    private static final NodeId N3 = ThreeBrokers.NODES.get(2);

    private final ThreeBrokers brokers;
    private final GroupOperator operator;
    private final Map<Long, String> expected = new TreeMap<>();

    DivergedReplicaTest(@TempDir Path directory) {
        brokers = GroupOperator.startBrokers(directory);
        operator = new GroupOperator(brokers);
    }

    @AfterEach
    void close() {
        brokers.close();
    }

    @Test
    void aSlaveWithAnotherChecksumIsReportedQuarantinedAndRebuilt() throws Exception {
        send(3);
        brokers.awaitEqual();
        Broker before = brokers.broker(N3);
        brokers.disk(N3).corruptNextRecord(DivergedReplicaTest::withOtherTime);
        send(5);

        brokers.await(
                "n3 to be unelectable",
                () ->
                        !brokers.controller().group().isElectable(N3)
                                || brokers.broker(N3) != before);
        assertRebuilt(Map.of(N3, before));
        assertEquals(Set.of(N3), reportedBy(N1));
        assertEquals(Set.of(), reportedBy(N3));
        assertEquals(5, brokers.quarantined(N3));
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aMajorityThatDroppedRecordsIsRebuiltFromTheMinority() throws Exception {
        startRaft();
        Broker correct = brokers.broker(N1);
        Map<NodeId, Broker> before = Map.of(N2, brokers.broker(N2), N3, brokers.broker(N3));
        before.keySet()
                .forEach(
                        node -> brokers.disk(node).corruptNextRecord(DivergedReplicaTest::dropped));
        send(5);
        brokers.controller().handOver(N3);

        assertRebuilt(before);
        assertEquals(correct, brokers.broker(N1));
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aReplicaNeededForTheQuorumVotesButIsNeverMaster() throws Exception {
        operator.removeReplica(N3);
        startRaft();
        brokers.disk(N2).corruptNextRecord(DivergedReplicaTest::dropped);
        send(5);
        brokers.await("the alarm", () -> reportedBy(N2).contains(N2));
        brokers.kill(N2);
        brokers.startPartitioned(N2);
        assertEquals(Set.of(N2), reportedBy(N2), "remembered across a restart");
        Broker before = brokers.broker(N2);
        brokers.heal(N2);

        Term term = brokers.status(brokers.awaitSettled()).term();
        brokers.await(
                "leadership to move to n2",
                () -> {
                    brokers.controller().handOver(N2);
                    return brokers.status(N1).term().compareTo(term) > 0;
                });
        assertEquals(N1, brokers.awaitSettled());
        send(5);

        operator.addReplica(N3);
        assertRebuilt(Map.of(N2, before));
    }

    private void startRaft() {
        operator.changeStrategy("raft");
        operator.handOver(N1);
        send(3);
        brokers.awaitEqual();
    }

    private void send(int count) {
        expected.putAll(operator.send(TOPIC, "after " + expected.size(), count));
    }

    private Set<NodeId> reportedBy(NodeId node) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            return client.diverged();
        }
    }

    private void assertRebuilt(Map<NodeId, Broker> before) throws Exception {
        before.forEach((node, old) ->
                brokers.await("the rebuild of " + node, () -> brokers.broker(node) != old));
        send(1);
        brokers.awaitEqual();
        for (NodeId node : brokers.reachableNodes()) {
            operator.assertStored(node, TOPIC, expected);
        }
    }

    private static LogFrame dropped(LogFrame frame) {
        return new LogFrame(frame.index(), frame.term(), FrameKind.NO_OP, ByteBuffer.allocate(0));
    }

    /**
     * Returns a valid frame whose record has the same position and length but a different store
     * time.
     */
    private static LogFrame withOtherTime(LogFrame frame) {
        BatchRecord record = BatchRecord.of(frame.payload());
        BatchBuilder copy = new BatchBuilder(record.length());
        copy.begin(record.position(), record.storeTimeMs() - 1);
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            copy.beginEntry(entries.kind(), entries.version(), entries.length())
                    .put(entries.body());
            copy.endEntry();
        }
        return new LogFrame(frame.index(), frame.term(), frame.kind(), copy.finish().bytes());
    }
}
