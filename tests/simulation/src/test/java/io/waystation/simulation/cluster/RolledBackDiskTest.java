package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.lifecycle.GroupStatus.Role;
import io.waystation.broker.node.Broker;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.internal.replication.RecoveryAlarms;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.replication.raft.RaftStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.replication.ReplicationStrategy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests recovery after the disk of node n1 is rolled back to an older copy of its data. */
@SuppressWarnings("NullAway.Init") // Each test initializes the fields by calling start().
@Execution(ExecutionMode.CONCURRENT)
class RolledBackDiskTest {
    private static final String TOPIC = "T";
    private static final NodeId N1 = ThreeBrokers.NODES.get(0);
    private static final NodeId N2 = ThreeBrokers.NODES.get(1);
    private static final NodeId N3 = ThreeBrokers.NODES.get(2);
    private static final int MESSAGES = 20;
    private static final long LONG_WAIT_MS = TimeUnit.HOURS.toMillis(1);
    private static final long SHORT_WAIT_MS = 500;

    /** An upper bound on the duration of an election under any strategy. */
    private static final long ELECTION_NS = TimeUnit.SECONDS.toNanos(3);

    private final Map<Long, String> inCopy = new TreeMap<>();
    private final Map<Long, String> all = new TreeMap<>();
    @TempDir Path directory;
    private ThreeBrokers brokers;
    private GroupOperator operator;

    @AfterEach
    void close() {
        brokers.close();
    }

    @Test
    void theElectionWaitsForTheInSyncSet() throws Exception {
        waitsForTheReplicaWithEveryMessage("sync");
    }

    @Tag("full")
    @Tag("accidents")
    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void waitsForTheReplicaWithEveryMessage(String strategy) throws Exception {
        start(strategy, LONG_WAIT_MS);
        sendWithoutN2AndRollBack();

        Term term = brokers.controller().group().term();
        brokers.start(N1);
        brokers.start(N2);
        assertNoElection(term);
        brokers.start(N3);

        assertEquals(N3, brokers.awaitSettled());
        assertAllHave(all);
        assertEquals(0, brokers.quarantined(N3));
    }

    @Tag("full")
    @Tag("accidents")
    @ParameterizedTest
    @ValueSource(strings = {"sync", "async", "raft"})
    void aRolledBackMasterCatchesUpWhileTheOthersRun(String strategy) throws Exception {
        start(strategy, LONG_WAIT_MS);
        send("after the copy");
        brokers.kill(N1);
        rollBack();

        brokers.start(N1);
        brokers.awaitSettled();
        assertAllHave(all);

        // The restarted replica has now caught up with a master, so the controller does not delay
        // this failover by controller.recoveryWaitMs.
        operator.handOver(N2);
        brokers.kill(N2);
        send("after the failover");
        operator.assertStored(brokers.awaitSettled(), TOPIC, all);
    }

    @Tag("full")
    @Tag("accidents")
    @ParameterizedTest
    @ValueSource(strings = {"sync", "async", "raft"})
    void aLateReplicaQuarantinesWhatTheNewMasterLacks(String strategy) throws Exception {
        start(strategy, SHORT_WAIT_MS);
        sendWithoutN2AndRollBack();
        electWithoutN3();
        Map<Long, String> expected = new TreeMap<>(inCopy);
        expected.putAll(operator.send(TOPIC, "without n3", 3));

        brokers.startPartitioned(N3);
        Broker late = brokers.broker(N3);
        brokers.heal(N3);
        brokers.await("the rebuild", () -> brokers.broker(N3) != late);
        brokers.awaitSettled();

        assertAllHave(expected);
        assertEquals(
                MESSAGES,
                brokers.quarantine(N3).list().stream()
                        .mapToLong(QuarantinedTail::messages)
                        .max()
                        .orElse(0));
        brokers.await("the end of the alarm", () -> !hasAlarmAboutN3(N1) && !hasAlarmAboutN3(N2));
    }

    @Tag("full")
    @Tag("accidents")
    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    void aLateReplicaBecomesMasterIfNothingWasWritten(String strategy) throws Exception {
        start(strategy, SHORT_WAIT_MS);
        sendWithoutN2AndRollBack();
        electWithoutN3();

        brokers.start(N3);
        brokers.await("the hand-over", () -> brokers.status(N3).role() == Role.MASTER);
        brokers.awaitSettled();

        assertAllHave(all);
        for (NodeId node : ThreeBrokers.NODES) {
            assertEquals(0, brokers.quarantined(node));
            assertEquals(List.of(), RetainedStores.beside(brokers.directory(node)).list());
        }
    }

    @Test
    void soleInSyncReplicaYieldsToLongerLogWithoutRebuild() throws Exception {
        start("async", LONG_WAIT_MS);
        send("after the copy");
        brokers.kill(N2);
        brokers.kill(N3);
        brokers.awaitSettled();
        brokers.kill(N1);
        rollBack();

        brokers.start(N2);
        brokers.await("n2 to report", () -> !brokers.status(N2).inSync().isEmpty());
        Broker rolledBack = brokers.start(N1);

        assertEquals(N2, brokers.awaitSettled());
        assertAllHave(all);
        assertTrue(rolledBack == brokers.broker(N1), "n1 was rebuilt");
    }

    /** Starts a group, sends messages, saves a copy of n1's data, and makes n1 the master. */
    private void start(String strategy, long waitMs) throws IOException {
        brokers = new ThreeBrokers(directory, transport -> strategy(strategy, transport, waitMs));
        operator = new GroupOperator(brokers);
        brokers.controller().recoveryWaitMs(waitMs);
        send("in the copy");
        inCopy.putAll(all);
        brokers.stop(N1);
        copy(brokers.directory(N1), directory.resolve("copy"));
        brokers.start(N1);
        operator.handOver(N1);
    }

    private static ReplicationStrategy strategy(String name, NodeTransport transport, long waitMs) {
        return switch (name) {
            case "sync" -> new SyncStrategy();
            case "async" -> new AsyncStrategy();
            default -> new RaftStrategy(new UniqueRaftLogs(transport, waitMs));
        };
    }

    private void send(String prefix) {
        all.putAll(operator.send(TOPIC, prefix, MESSAGES));
        brokers.awaitEqual();
    }

    /**
     * Sends messages while n2 is down, then kills the other nodes and restores the older copy of
     * n1's data. Afterwards only n3 has every message.
     */
    private void sendWithoutN2AndRollBack() throws IOException {
        brokers.kill(N2);
        send("after the copy");
        // Node n3 is disconnected before n1 is killed, so that the in-sync set does not change.
        brokers.controller().cut(N3);
        brokers.kill(N1);
        brokers.kill(N3);
        rollBack();
    }

    private void rollBack() throws IOException {
        brokers.wipe(N1);
        copy(directory.resolve("copy"), brokers.directory(N1));
    }

    private void electWithoutN3() {
        brokers.start(N1);
        brokers.start(N2);
        brokers.awaitSettled();
        brokers.await("the alarm", () -> hasAlarmAboutN3(N1) || hasAlarmAboutN3(N2));
    }

    private boolean hasAlarmAboutN3(NodeId node) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            return client.alarms().stream()
                    .anyMatch(alarm ->
                            alarm.kind().equals(RecoveryAlarms.ELECTED_WITHOUT)
                                    && alarm.subject().equals(N3.value()));
        }
    }

    /**
     * Asserts that no master is elected for the duration of an election. Also checks the term,
     * which changes before an elected replica assumes its role.
     */
    private void assertNoElection(Term term) {
        long sinceNs = System.nanoTime();
        brokers.await(
                "the time of an election",
                () -> {
                    assertEquals(term, brokers.controller().group().term(), "elected without n3");
                    assertFalse(
                            brokers.reachableNodes().stream()
                                    .anyMatch(node -> brokers.status(node).role() == Role.MASTER),
                            "a master was elected without n3");
                    return System.nanoTime() - sinceNs > ELECTION_NS;
                });
    }

    private void assertAllHave(Map<Long, String> expected) throws Exception {
        brokers.awaitEqual();
        for (NodeId node : brokers.reachableNodes()) {
            operator.assertStored(node, TOPIC, expected);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
