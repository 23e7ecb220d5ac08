package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.lifecycle.GroupStatus.Role;
import io.waystation.broker.node.Broker;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.replication.raft.RaftStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Tests the replicas of one group while clients send and masters fail and restart. */
@Execution(ExecutionMode.CONCURRENT)
class ReplicatedBrokersTest {
    private static final String TOPIC = "T";
    private static final Set<Integer> RETRYABLE =
            Set.of(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SYSTEM_ERROR);
    private static final int SENDS_PER_PHASE = 100;
    private static final int LARGE_BYTES = 64 << 10;
    private static final int PAUSE_MS = 10;

    /** The time after which the lease of a partitioned master expires. */
    private static final long LEASE_REMAINING_MS = 500;

    private static final long RETAINED_BYTES = 8 << 20;
    private static final int PARTITIONED_SENDS_MAX = 100_000;

    private final Path directory;

    ReplicatedBrokersTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void failsOverWhenMasterIsKilled() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            BackgroundProducer producer =
                    new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC);
            try (producer) {
                awaitMoreSends(brokers, producer);
                brokers.kill(first);
                NodeId second = brokers.awaitSettled();
                assertNotEquals(first, second);
                awaitMoreSends(brokers, producer);
                brokers.start(first);
                brokers.awaitInSync();
                awaitMoreSends(brokers, producer);
            }
            assertNothingLost(brokers, producer);
        }
    }

    @Test
    void raftElectsNewMasterWithoutController() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, ReplicatedBrokersTest::raft)) {
            NodeId first = brokers.awaitSettled();
            BackgroundProducer producer =
                    new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC);
            try (producer) {
                awaitMoreSends(brokers, producer);
                // The partitioned master keeps running for a while and must not acknowledge any
                // send during that time.
                brokers.cut(first);
                assertNotEquals(first, brokers.awaitSettled());
                awaitMoreSends(brokers, producer);
                brokers.kill(first);
                brokers.start(first);
                brokers.awaitSettled();
                awaitMoreSends(brokers, producer);
            }
            assertNothingLost(brokers, producer);
            awaitReplicationStatus(brokers);
        }
    }

    @Test
    void raftAddsMemberAndRemovesMasterUnderLoad() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, ReplicatedBrokersTest::raft)) {
            brokers.awaitSettled();
            BackgroundProducer producer =
                    new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC);
            try (producer) {
                awaitMoreSends(brokers, producer);
                List<NodeId> four = new ArrayList<>(ThreeBrokers.NODES);
                four.add(ThreeBrokers.FOURTH);
                brokers.setDesiredMembers(four);
                brokers.start(ThreeBrokers.FOURTH);
                brokers.awaitMembers();
                awaitMoreSends(brokers, producer);

                NodeId leaving = brokers.awaitSettled();
                four.remove(leaving);
                brokers.setDesiredMembers(four);
                brokers.awaitMembers();
                brokers.stop(leaving);
                brokers.awaitSettled();
                awaitMoreSends(brokers, producer);
            }
            assertNothingLost(brokers, producer);
        }
    }

    /**
     * Tests the rebuild of two replicas: one that lost its disk, and one that was offline until
     * retention deleted log entries that it needed.
     */
    @Test
    @Tag("full")
    @Tag("simulation")
    void raftRebuildsReplicasBehindRetentionUnderLoad() throws Exception {
        GroupSetup.Retention retention = new GroupSetup.Retention(0, RETAINED_BYTES, 100);
        try (ThreeBrokers brokers =
                new ThreeBrokers(directory, ReplicatedBrokersTest::raft, retention)) {
            brokers.setDesiredMembers(ThreeBrokers.NODES);
            NodeId lost = killFollower(brokers);
            brokers.wipe(lost);
            awaitRebuilt(brokers, lost);
            awaitRebuilt(brokers, killFollower(brokers));
            // The send rate is low enough that retention never deletes any of these messages.
            BackgroundProducer producer =
                    new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC, 0, PAUSE_MS);
            try (producer) {
                awaitMoreSends(brokers, producer);
                brokers.kill(brokers.awaitSettled());
                brokers.awaitSettled();
                awaitMoreSends(brokers, producer);
            }
            assertNothingLost(brokers, producer);
        }
    }

    private static NodeId killFollower(ThreeBrokers brokers) throws Exception {
        NodeId master = brokers.awaitSettled();
        NodeId killed =
                brokers.reachableNodes().stream()
                        .filter(node -> !node.equals(master))
                        .findAny()
                        .get();
        brokers.kill(killed);
        return killed;
    }

    /**
     * Sends until retention has deleted log entries that the stopped node needs. Then starts the
     * node under load, and waits until it is rebuilt and in sync.
     */
    private static void awaitRebuilt(ThreeBrokers brokers, NodeId node) throws Exception {
        brokers.awaitSettled();
        sendUntilSegmentIsDeleted(brokers, List::getLast);
        BackgroundProducer producer =
                new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC, 0, PAUSE_MS);
        try (producer) {
            awaitMoreSends(brokers, producer);
            Broker before = brokers.start(node);
            brokers.await("other data", () -> brokers.broker(node) != before);
            brokers.awaitSettled();
            awaitMoreSends(brokers, producer);
        }
        assertEquals(List.of(), producer.failed());
    }

    static ReplicationStrategy raft(NodeTransport transport) {
        return new RaftStrategy(
                new UniqueRaftLogs(transport, SingleVoterController.RECOVERY_WAIT_MS));
    }

    @Test
    void failsOverAfterCleanStop() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, AsyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            BackgroundProducer producer =
                    new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC);
            try (producer) {
                awaitMoreSends(brokers, producer);
                brokers.stop(first);
                brokers.awaitSettled();
                awaitMoreSends(brokers, producer);
            }
            brokers.start(first);
            brokers.awaitInSync();
            brokers.awaitEqual();
            assertAcknowledgedAreStored(brokers, producer);
        }
    }

    @Test
    void quarantinesUnreplicatedMessagesOfOldMaster() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, AsyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            int unreplicated = sendToPartitionedMaster(brokers, first);

            NodeId second = brokers.awaitSettled();
            assertNotEquals(first, second);
            try (RawClient client = new RawClient(brokers.broker(second).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "after").code());
            }
            brokers.heal(first);
            brokers.awaitInSync();
            brokers.awaitEqual();

            List<QuarantinedTail> kept = brokers.quarantine(first).list();
            assertEquals(1, kept.size());
            long messages = kept.getFirst().messages();
            // The quarantine may hold more messages than were acknowledged, because the last,
            // refused send may have been written too.
            assertTrue(messages >= unreplicated, messages + " messages of " + unreplicated);
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(List.of("for all", "after"), client.pull(TOPIC, 0));
            }
        }
    }

    @Test
    void partitionedMasterRefusesSendsWithRetryableError() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            brokers.awaitInSync();
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "for all").code());
                brokers.awaitEqual();
                brokers.cut(first);
                brokers.expireLease(first, LEASE_REMAINING_MS);
                for (int i = 0; i < 10; i++) {
                    int code = client.send(TOPIC, "alone " + i).code();
                    assertTrue(RETRYABLE.contains(code), ResponseCode.describe(code));
                }
            }
            assertNotEquals(first, brokers.awaitSettled());
            brokers.heal(first);
            brokers.awaitInSync();
            brokers.awaitEqual();
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(List.of("for all"), client.pull(TOPIC, 0));
            }
        }
    }

    @Test
    void slaveServesReadsAndRefusesWrites() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            NodeId master = brokers.awaitSettled();
            brokers.awaitInSync();
            try (RawClient client = new RawClient(brokers.broker(master).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "hello").code());
            }
            brokers.awaitEqual();
            for (NodeId node : ThreeBrokers.NODES) {
                if (!node.equals(master)) {
                    assertEquals(Role.SLAVE, brokers.status(node).role());
                    try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
                        assertEquals(
                                ResponseCode.SERVICE_NOT_AVAILABLE,
                                client.send(TOPIC, "refused").code());
                        assertEquals(List.of("hello"), client.pull(TOPIC, 0));
                    }
                }
            }
            awaitReplicationStatus(brokers);
        }
    }

    /**
     * Waits until every replica's replication status shows the master and its slaves at the same
     * log position. Polling is needed because a slave looks up its master again after a short
     * period without traffic.
     */
    private static void awaitReplicationStatus(ThreeBrokers brokers) {
        brokers.await(
                "the replication status of all replicas",
                () -> {
                    NodeId master = brokers.awaitSettled();
                    return showsFollowers(brokers, master) && showsMaster(brokers, master);
                });
    }

    private static boolean showsFollowers(ThreeBrokers brokers, NodeId master) throws Exception {
        String end = Long.toString(brokers.status(master).appendedPosition());
        String status = replication(brokers, master);
        return status.contains("\"inSyncSlaveNums\":2")
                && ThreeBrokers.NODES.stream()
                        .allMatch(node -> {
                            String slave =
                                    "\""
                                            + brokers.broker(node).endpoint()
                                            + "\",\"slaveAckOffset\":"
                                            + end;
                            return status.contains(slave) != node.equals(master);
                        });
    }

    private static boolean showsMaster(ThreeBrokers brokers, NodeId master) throws Exception {
        String address = brokers.broker(master).endpoint();
        String end = Long.toString(brokers.status(master).appendedPosition());
        for (NodeId node : ThreeBrokers.NODES) {
            if (!node.equals(master)
                    && !replication(brokers, node)
                            .contains("\"" + address + "\",\"maxOffset\":" + end)) {
                return false;
            }
        }
        return true;
    }

    private static String replication(ThreeBrokers brokers, NodeId node) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            return client.replicationStatus();
        }
    }

    @Test
    void sendRetriedAfterElectionReturnsOriginalResult() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            brokers.awaitInSync();
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.sendWithId(TOPIC, "one", "id-1").code());
                assertEquals(ResponseCode.SUCCESS, client.sendWithId(TOPIC, "two", "id-2").code());
            }
            brokers.kill(first);
            NodeId second = brokers.awaitSettled();
            try (RawClient client = new RawClient(brokers.broker(second).endpoint())) {
                RemotingCommand retry = client.sendWithId(TOPIC, "two", "id-2");
                assertEquals(ResponseCode.SUCCESS, retry.code(), retry.remark());
                assertEquals(1, RawClient.offset(retry));
                assertEquals(2, RawClient.offset(client.sendWithId(TOPIC, "three", "id-3")));
                assertEquals(List.of("one", "two", "three"), client.pull(TOPIC, 0));
            }
        }
    }

    @Test
    void rebuildsEmptyReplicaBehindRetentionUnderLoad() throws Exception {
        GroupSetup.Retention retention = new GroupSetup.Retention(0, RETAINED_BYTES, 100);
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new, retention)) {
            NodeId first = brokers.awaitSettled();
            brokers.awaitInSync();
            NodeId lost =
                    ThreeBrokers.NODES.stream().filter(node -> !node.equals(first)).findAny().get();
            brokers.kill(lost);
            brokers.wipe(lost);
            brokers.awaitSettled();
            sendUntilOldestSegmentIsDeleted(brokers);
            // The send rate is low enough that retention never deletes any of these messages.
            BackgroundProducer producer =
                    new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC, 0, PAUSE_MS);
            try (producer) {
                awaitMoreSends(brokers, producer);
                Broker before = brokers.start(lost);
                brokers.await("other data", () -> brokers.broker(lost) != before);
                brokers.awaitInSync();
                awaitMoreSends(brokers, producer);
                brokers.kill(brokers.awaitSettled());
                brokers.awaitSettled();
                awaitMoreSends(brokers, producer);
            }
            assertNothingLost(brokers, producer);
        }
    }

    @Test
    void quarantinesUnreplicatedMessagesBeforeRebuildingOldMaster() throws Exception {
        GroupSetup.Retention retention = new GroupSetup.Retention(0, RETAINED_BYTES, 100);
        try (ThreeBrokers brokers = new ThreeBrokers(directory, AsyncStrategy::new, retention)) {
            NodeId first = brokers.awaitSettled();
            int unreplicated = sendToPartitionedMaster(brokers, first);
            assertNotEquals(first, brokers.awaitSettled());
            sendUntilOldestSegmentIsDeleted(brokers);
            Broker before = brokers.broker(first);
            brokers.heal(first);
            brokers.await("other data", () -> brokers.broker(first) != before);
            brokers.awaitInSync();
            brokers.awaitEqual();
            long messages = brokers.quarantined(first);
            assertTrue(messages >= unreplicated, messages + " messages of " + unreplicated);
        }
    }

    /**
     * Replicates one message to all replicas, then partitions the master and sends to it until it
     * refuses. Returns the number of sends that the partitioned master acknowledged.
     */
    static int sendToPartitionedMaster(ThreeBrokers brokers, NodeId first) throws Exception {
        int unreplicated = 0;
        try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
            assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "for all").code());
            brokers.awaitInSync();
            brokers.awaitEqual();

            brokers.cut(first);
            RemotingCommand response = client.send(TOPIC, "alone 0");
            while (response.code() == ResponseCode.SUCCESS
                    && unreplicated < PARTITIONED_SENDS_MAX) {
                unreplicated++;
                if (unreplicated == SENDS_PER_PHASE) {
                    brokers.expireLease(first, 0);
                }
                response = client.send(TOPIC, "alone " + unreplicated);
            }
            assertTrue(RETRYABLE.contains(response.code()), response.remark());
        }
        assertTrue(
                unreplicated >= SENDS_PER_PHASE,
                "the master acknowledges while its lease is valid");
        return unreplicated;
    }

    /** Sends messages until retention has deleted the oldest segment on every reachable replica. */
    private static void sendUntilOldestSegmentIsDeleted(ThreeBrokers brokers) throws Exception {
        sendUntilSegmentIsDeleted(brokers, List::getFirst);
    }

    /**
     * Sends messages until retention has deleted a particular log segment on every reachable
     * replica. {@code selector} picks that segment from the list of existing segments.
     */
    private static void sendUntilSegmentIsDeleted(
            ThreeBrokers brokers, Function<List<Path>, Path> selector) throws Exception {
        // Retention runs every few seconds; sending faster would only fill the disk meanwhile.
        try (BackgroundProducer producer =
                new BackgroundProducer(
                        brokers.nameServer.endpoint(), TOPIC, LARGE_BYTES, PAUSE_MS)) {
            awaitMoreSends(brokers, producer);
            Set<Path> expiring = new HashSet<>();
            for (NodeId node : brokers.reachableNodes()) {
                brokers.await("a segment", () -> !brokers.segments(node).isEmpty());
                expiring.add(selector.apply(brokers.segments(node)));
            }
            brokers.await(
                    expiring + " to be deleted", () -> expiring.stream().noneMatch(Files::exists));
        }
    }

    static void awaitMoreSends(ThreeBrokers brokers, BackgroundProducer producer) {
        int before = producer.acknowledged().size();
        brokers.await(
                SENDS_PER_PHASE + " more acknowledged sends",
                () -> producer.acknowledged().size() >= before + SENDS_PER_PHASE);
    }

    /**
     * Asserts that no send failed permanently, that the replicas are identical, and that they hold
     * every acknowledged message.
     */
    static void assertNothingLost(ThreeBrokers brokers, BackgroundProducer producer)
            throws Exception {
        assertEquals(List.of(), producer.failed());
        brokers.awaitEqual();
        assertAcknowledgedAreStored(brokers, producer);
    }

    /**
     * Asserts that every reachable replica has every acknowledged message at its acknowledged
     * offset.
     */
    static void assertAcknowledgedAreStored(ThreeBrokers brokers, BackgroundProducer producer)
            throws Exception {
        for (NodeId node : brokers.reachableNodes()) {
            try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
                long from;
                List<String> bodies;
                do {
                    from = client.minOffset(TOPIC);
                    bodies = client.pull(TOPIC, from);
                    // Retention may trim the log at any time, so the read is repeated if the
                    // minimum offset moved.
                } while (client.minOffset(TOPIC) != from);
                List<String> stored = new ArrayList<>();
                for (int i = 0; i < bodies.size(); i++) {
                    stored.add(bodies.get(i) + " at " + (from + i));
                }
                List<String> lost = new ArrayList<>(producer.acknowledged());
                lost.removeAll(new HashSet<>(stored));
                assertEquals(List.of(), lost, "lost on " + node);
            }
        }
    }
}
