package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupSetup;
import io.waystation.broker.group.GroupStatus.Role;
import io.waystation.broker.node.Broker;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.replication.raft.RaftStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.transport.NodeTransport;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Replicas of one group, with clients that send while masters go and come. Tests of {@code raft}
 * cannot run concurrently with each other: SOFAJRaft allows one member of a name in a process.
 */
class ReplicatedBrokersTest {
    private static final String TOPIC = "T";
    private static final Set<Integer> RETRYABLE =
            Set.of(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SYSTEM_ERROR);
    private static final int SOME = 100;
    private static final int LARGE_BYTES = 64 << 10;
    private static final int PAUSE_MS = 10;

    /** Of a lease, for a master that is cut off. */
    private static final long LEFT_MS = 500;

    private static final long RETAINED_BYTES = 8 << 20;
    private static final int LONE_SENDS_MAX = 100_000;

    private final Path folder;

    ReplicatedBrokersTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void anotherTakesOverFromAMasterThatIsKilled() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, SyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC);
            try (sending) {
                awaitMore(brokers, sending);
                brokers.kill(first);
                NodeId second = brokers.awaitSettled();
                assertNotEquals(first, second);
                awaitMore(brokers, sending);
                brokers.start(first);
                brokers.awaitInSync();
                awaitMore(brokers, sending);
            }
            assertNothingLost(brokers, sending);
        }
    }

    @Test
    void raftElectsAnotherWithoutTheController() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, ReplicatedBrokersTest::raft)) {
            NodeId first = brokers.awaitSettled();
            Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC);
            try (sending) {
                awaitMore(brokers, sending);
                // It goes on for a while, and must acknowledge nothing meanwhile.
                brokers.cut(first);
                assertNotEquals(first, brokers.awaitSettled());
                awaitMore(brokers, sending);
                brokers.kill(first);
                brokers.start(first);
                brokers.awaitSettled();
                awaitMore(brokers, sending);
            }
            assertNothingLost(brokers, sending);
            awaitShowsWhoFollows(brokers);
        }
    }

    @Test
    void raftGetsAnotherMemberAndLosesItsMasterWhileSendsGoOn() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, ReplicatedBrokersTest::raft)) {
            brokers.awaitSettled();
            Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC);
            try (sending) {
                awaitMore(brokers, sending);
                List<NodeId> four = new ArrayList<>(ThreeBrokers.NODES);
                four.add(ThreeBrokers.FOURTH);
                brokers.want(four);
                brokers.start(ThreeBrokers.FOURTH);
                brokers.awaitMembers();
                awaitMore(brokers, sending);

                NodeId leaving = brokers.awaitSettled();
                four.remove(leaving);
                brokers.want(four);
                brokers.awaitMembers();
                brokers.stop(leaving);
                brokers.awaitSettled();
                awaitMore(brokers, sending);
            }
            assertNothingLost(brokers, sending);
        }
    }

    /** One without a disk, then one that was away for too long. */
    @Test
    void raftRebuildsReplicasThatTheLogCannotBringUpToDateWhileSendsGoOn() throws Exception {
        GroupSetup.Retention retention = new GroupSetup.Retention(0, RETAINED_BYTES, 100);
        try (ThreeBrokers brokers =
                new ThreeBrokers(folder, ReplicatedBrokersTest::raft, retention)) {
            brokers.want(ThreeBrokers.NODES);
            NodeId lost = killFollower(brokers);
            brokers.wipe(lost);
            awaitRebuilt(brokers, lost);
            awaitRebuilt(brokers, killFollower(brokers));
            // So few that the log reaches back to the first of them all the time.
            Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC, 0, PAUSE_MS);
            try (sending) {
                awaitMore(brokers, sending);
                brokers.kill(brokers.awaitSettled());
                brokers.awaitSettled();
                awaitMore(brokers, sending);
            }
            assertNothingLost(brokers, sending);
        }
    }

    private static NodeId killFollower(ThreeBrokers brokers) throws Exception {
        NodeId master = brokers.awaitSettled();
        NodeId killed =
                brokers.there().stream().filter(node -> !node.equals(master)).findAny().get();
        brokers.kill(killed);
        return killed;
    }

    /** Starts it when the others lack what it needs, under load, and waits until it counts. */
    private static void awaitRebuilt(ThreeBrokers brokers, NodeId node) throws Exception {
        brokers.awaitSettled();
        sendUntilGone(brokers, List::getLast);
        Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC, 0, PAUSE_MS);
        try (sending) {
            awaitMore(brokers, sending);
            Broker before = brokers.start(node);
            brokers.await("other data", () -> brokers.broker(node) != before);
            brokers.awaitSettled();
            awaitMore(brokers, sending);
        }
        assertEquals(List.of(), sending.failed());
    }

    static ReplicationStrategy raft(NodeTransport transport) {
        return new RaftStrategy(
                new SofaRaftGroups(
                        transport,
                        new LmdbGroupStoreProvider(Map.of()),
                        OneVoter.RECOVERY_WAIT_MS));
    }

    @Test
    void aCleanStopIsAFailoverToo() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, AsyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC);
            try (sending) {
                awaitMore(brokers, sending);
                brokers.stop(first);
                brokers.awaitSettled();
                awaitMore(brokers, sending);
            }
            brokers.start(first);
            brokers.awaitInSync();
            brokers.awaitEqual();
            assertAllThere(brokers, sending);
        }
    }

    @Test
    void whatOnlyTheOldMasterHadGoesToQuarantine() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, AsyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            int alone = sendAlone(brokers, first);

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
            // What was refused at the end was written, too.
            assertTrue(messages >= alone, messages + " messages of " + alone);
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(List.of("for all", "after"), client.pull(TOPIC, 0));
            }
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aMasterThatIsCutOffAcknowledgesNothingAndSaysSo() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, SyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            brokers.awaitInSync();
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "for all").code());
                brokers.awaitEqual();
                brokers.cut(first);
                brokers.endLease(first, LEFT_MS);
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
    void aSlaveIsReadFromAndSendsWritersAway() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, SyncStrategy::new)) {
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
            awaitShowsWhoFollows(brokers);
        }
    }

    /**
     * What tools are told by replicas whose logs are the same; soon, since a replica that has heard
     * nothing for a moment looks for its master once more.
     */
    private static void awaitShowsWhoFollows(ThreeBrokers brokers) {
        brokers.await(
                "replicas that tell who follows",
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
                        .allMatch(
                                node -> {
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
            return client.replication();
        }
    }

    @Test
    void aSendThatIsRepeatedAfterAnElectionHasItsFirstResult() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(folder, SyncStrategy::new)) {
            NodeId first = brokers.awaitSettled();
            brokers.awaitInSync();
            try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.sendWithId(TOPIC, "one", "id-1").code());
                assertEquals(ResponseCode.SUCCESS, client.sendWithId(TOPIC, "two", "id-2").code());
            }
            brokers.kill(first);
            NodeId second = brokers.awaitSettled();
            try (RawClient client = new RawClient(brokers.broker(second).endpoint())) {
                RemotingCommand again = client.sendWithId(TOPIC, "two", "id-2");
                assertEquals(ResponseCode.SUCCESS, again.code(), again.remark());
                assertEquals(1, RawClient.offset(again));
                assertEquals(2, RawClient.offset(client.sendWithId(TOPIC, "three", "id-3")));
                assertEquals(List.of("one", "two", "three"), client.pull(TOPIC, 0));
            }
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aReplicaWithAnEmptyDiskIsRebuiltWhenTheLogDoesNotReachBackWhileSendsGoOn()
            throws Exception {
        GroupSetup.Retention retention = new GroupSetup.Retention(0, RETAINED_BYTES, 100);
        try (ThreeBrokers brokers = new ThreeBrokers(folder, SyncStrategy::new, retention)) {
            NodeId first = brokers.awaitSettled();
            brokers.awaitInSync();
            NodeId lost =
                    ThreeBrokers.NODES.stream().filter(node -> !node.equals(first)).findAny().get();
            brokers.kill(lost);
            brokers.wipe(lost);
            brokers.awaitSettled();
            sendUntilTheStartIsGone(brokers);
            // So few that the log reaches back to the first of them all the time.
            Sending sending = new Sending(brokers.nameServer.endpoint(), TOPIC, 0, PAUSE_MS);
            try (sending) {
                awaitMore(brokers, sending);
                Broker before = brokers.start(lost);
                brokers.await("other data", () -> brokers.broker(lost) != before);
                brokers.awaitInSync();
                awaitMore(brokers, sending);
                brokers.kill(brokers.awaitSettled());
                brokers.awaitSettled();
                awaitMore(brokers, sending);
            }
            assertNothingLost(brokers, sending);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void whatOnlyTheOldMasterHadGoesToQuarantineBeforeItIsRebuilt() throws Exception {
        GroupSetup.Retention retention = new GroupSetup.Retention(0, RETAINED_BYTES, 100);
        try (ThreeBrokers brokers = new ThreeBrokers(folder, AsyncStrategy::new, retention)) {
            NodeId first = brokers.awaitSettled();
            int alone = sendAlone(brokers, first);
            assertNotEquals(first, brokers.awaitSettled());
            sendUntilTheStartIsGone(brokers);
            Broker before = brokers.broker(first);
            brokers.heal(first);
            brokers.await("other data", () -> brokers.broker(first) != before);
            brokers.awaitInSync();
            brokers.awaitEqual();
            long messages = brokers.quarantined(first);
            assertTrue(messages >= alone, messages + " messages of " + alone);
        }
    }

    /** One message for all, then more to a master that is cut off; how many it acknowledges. */
    static int sendAlone(ThreeBrokers brokers, NodeId first) throws Exception {
        int alone = 0;
        try (RawClient client = new RawClient(brokers.broker(first).endpoint())) {
            assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "for all").code());
            brokers.awaitInSync();
            brokers.awaitEqual();

            brokers.cut(first);
            RemotingCommand answer = client.send(TOPIC, "alone 0");
            while (answer.code() == ResponseCode.SUCCESS && alone < LONE_SENDS_MAX) {
                alone++;
                if (alone == SOME) {
                    brokers.endLease(first, 0);
                }
                answer = client.send(TOPIC, "alone " + alone);
            }
            assertTrue(RETRYABLE.contains(answer.code()), answer.remark());
        }
        assertTrue(alone >= SOME, "it acknowledges while its lease holds");
        return alone;
    }

    /** The oldest part of the log is no longer on the disk of any replica that can be reached. */
    private static void sendUntilTheStartIsGone(ThreeBrokers brokers) throws Exception {
        sendUntilGone(brokers, List::getFirst);
    }

    /** A part of those that there are now. */
    private static void sendUntilGone(ThreeBrokers brokers, Function<List<Path>, Path> part)
            throws Exception {
        // Retention runs every few seconds; sending faster would only fill the disk meanwhile.
        try (Sending sending =
                new Sending(brokers.nameServer.endpoint(), TOPIC, LARGE_BYTES, PAUSE_MS)) {
            awaitMore(brokers, sending);
            Set<Path> going = new HashSet<>();
            for (NodeId node : brokers.there()) {
                brokers.await("a segment", () -> !brokers.segments(node).isEmpty());
                going.add(part.apply(brokers.segments(node)));
            }
            brokers.await(going + " to go", () -> going.stream().noneMatch(Files::exists));
        }
    }

    static void awaitMore(ThreeBrokers brokers, Sending sending) {
        int before = sending.acknowledged().size();
        brokers.await(
                SOME + " more acknowledged sends",
                () -> sending.acknowledged().size() >= before + SOME);
    }

    /** No send failed for good, and all replicas have what was acknowledged, and the same. */
    static void assertNothingLost(ThreeBrokers brokers, Sending sending) throws Exception {
        assertEquals(List.of(), sending.failed());
        brokers.awaitEqual();
        assertAllThere(brokers, sending);
    }

    /** Every replica that can be reached has what was acknowledged where it was said to be. */
    static void assertAllThere(ThreeBrokers brokers, Sending sending) throws Exception {
        for (NodeId node : brokers.there()) {
            try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
                long from;
                List<String> bodies;
                do {
                    from = client.minOffset(TOPIC);
                    bodies = client.pull(TOPIC, from);
                    // What is trimmed goes at any time.
                } while (client.minOffset(TOPIC) != from);
                List<String> stored = new ArrayList<>();
                for (int i = 0; i < bodies.size(); i++) {
                    stored.add(bodies.get(i) + " at " + (from + i));
                }
                List<String> lost = new ArrayList<>(sending.acknowledged());
                lost.removeAll(new HashSet<>(stored));
                assertEquals(List.of(), lost, "lost on " + node);
            }
        }
    }
}
