package io.waystation.controller.node;

import static io.waystation.controller.node.TestCluster.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.Election.Votes;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.Revision;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.ConfigurationDocument.Outcome;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tests three nodes, each with a voter and a replica, using real Raft, databases and network
 * connections.
 */
@SuppressWarnings("NullAway.Init") // JUnit injects the directory, and each test starts the cluster.
class ControllerNodeTest {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerNodeTest.class);

    private static final String MIN_IN_SYNC = "group.g1.minInSync";

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final int cluster = CLUSTERS.incrementAndGet();
    private final List<NodeId> ids =
            Stream.of("n1", "n2", "n3").map(name -> new NodeId(name + "-" + cluster)).toList();

    @TempDir Path directory;
    private TestCluster nodes;

    private void start(LeaseTimes leases) {
        start(leases, ids);
    }

    private void start(LeaseTimes leases, List<NodeId> initialVoters) {
        nodes = new TestCluster(directory, leases, ids, initialVoters);
        ids.forEach(nodes::join);
        nodes.awaitMaster(3);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void failsOverWhenMasterNodeDies() {
        start(TestCluster.SHORT);
        NodeId leader = nodes.view().leader();
        assertFailoverFrom(other(leader));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void failsOverWhenControllerLeaderDiesWithMaster() {
        start(TestCluster.SHORT);
        NodeId leader = nodes.view().leader();
        assertFailoverFrom(leader);
    }

    private void assertFailoverFrom(NodeId master) {
        nodes.makeMaster(master);
        Term before = nodes.group().term();
        long startNs = System.nanoTime();
        nodes.kill(master);
        NodeId next = nodes.awaitMaster(2);
        // The failover time is logged but not asserted, because the machine may be under load.
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        LOG.info("{} is master {} ms after {} died", next, tookMs, master);
        assertNotEquals(master, next);
        awaitTermAfter(before);
        TestCluster.await(
                () -> {
                    Election last = lastElection();
                    return next.equals(last.master())
                            && last.cause() == Cause.LOST
                            && last.votes().equals(new Votes(2, 3))
                            && last.times().lost() <= last.times().noticed()
                            && last.times().noticed() <= last.times().elected();
                },
                () -> "a complete history entry in " + lastElection());
    }

    private void awaitCause(Cause cause) {
        TestCluster.await(
                () -> lastElection().cause() == cause, () -> cause + " in " + lastElection());
    }

    private Election lastElection() {
        return nodes.view().state().elections().of(TestCluster.GROUP).getFirst();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aMasterHandsOverInOneStepAndKeepsNoLease() {
        start(TestCluster.LONG);
        NodeId master = nodes.awaitMaster(3);
        Term before = nodes.group().term();
        NodeId next = other(master);
        GroupRecord group = nodes.handOver(next);
        assertEquals(next, group.master());
        assertEquals(before.next(), group.term());
        assertEquals(3, group.inSync().size());
        assertEquals(Long.MIN_VALUE, nodes.replica(master).mastership().leaseUntilNs(before));
        assertEquals(next, nodes.awaitMaster(3));
        awaitCause(Cause.HANDED_OVER);
        nodes.admin().recordCause(TestCluster.GROUP, group.term(), Cause.BALANCED);
        awaitCause(Cause.BALANCED);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aHandOverSurvivesAnUnrelatedChangeOfItsGroup() {
        start(TestCluster.LONG);
        NodeId master = nodes.awaitMaster(3);
        CompletableFuture<Boolean> draining = new CompletableFuture<>();
        nodes.replica(master)
                .mastership()
                .watchWrites(() -> {
                    draining.complete(true);
                    return true;
                });
        var handOver = nodes.admin().handOver(TestCluster.GROUP, other(master));
        draining.join();

        Outcome _ = nodes.change(0, "a", Map.of(MIN_IN_SYNC, Optional.of("1")));

        assertEquals(other(master), handOver.toCompletableFuture().join().master());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aMasterThatYieldsRecordsWhy() {
        start(TestCluster.LONG);
        NodeId master = nodes.awaitMaster(3);
        TestReplica replica = nodes.replica(master);
        TestCluster.await(
                () -> {
                    replica.mastership()
                            .yieldTo(
                                    Objects.requireNonNull(replica.latest()),
                                    other(master),
                                    LogEnd.EMPTY);
                    return !replica.isMaster();
                },
                () -> master + " yields");
        awaitCause(Cause.YIELDED);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void stoppingMasterHandsOverInOneStep() {
        start(TestCluster.LONG);
        NodeId master = nodes.awaitMaster(3);
        Term before = nodes.group().term();
        assertTrue(nodes.replica(master).mastership().handOver());
        awaitHandOver(master);
        assertNotEquals(master, nodes.awaitMaster(3));
        awaitTermAfter(before);
        assertEquals(before.next(), nodes.group().term());
        awaitCause(Cause.STOPPED);
    }

    /**
     * Requests a hand-over until it succeeds, because the master resumes if no replica takes over
     * within two seconds.
     */
    private void awaitHandOver(NodeId master) {
        TestReplica replica = nodes.replica(master);
        TestCluster.await(
                () -> {
                    boolean _ = replica.mastership().handOver();
                    return !replica.isMaster();
                },
                () -> master + " hands over");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void drainedNodeIsNotMasterUntilUndrained() {
        start(TestCluster.SHORT);
        NodeId drained = nodes.awaitMaster(3);
        String key = Configuration.drainedKey(drained.value());
        Outcome _ = nodes.change(0, "a", Map.of(key, Optional.of("true")));
        TestCluster.await(
                () -> !nodes.awaitMaster(3).equals(drained), () -> drained + " hands over");
        awaitCause(Cause.DRAINED);
        ControllerState after = restartAll();
        assertTrue(group(after).isDrained(drained));
        ids.forEach(nodes::join);
        NodeId next = nodes.awaitMaster(3);
        assertNotEquals(drained, next);
        awaitHandOver(next);
        assertNotEquals(drained, nodes.awaitMaster(3));
        WaystationException refused =
                assertThrows(WaystationException.class, () -> nodes.handOver(drained));
        assertEquals(Category.ERROR, refused.category());
        Outcome back = nodes.change(1, "a", Map.of(key, Optional.empty()));
        assertEquals(Map.of(), back.current().values());
        assertEquals(drained, nodes.handOver(drained).master());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void drainedNodeIsMasterWhilePreferredNodeIsDown() {
        start(TestCluster.SHORT);
        NodeId preferred = nodes.awaitMaster(3);
        Map<String, Optional<String>> others = new TreeMap<>();
        ids.stream()
                .filter(id -> !id.equals(preferred))
                .forEach(id ->
                        others.put(Configuration.drainedKey(id.value()), Optional.of("true")));
        Outcome _ = nodes.change(0, "a", others);
        nodes.kill(preferred);
        assertNotEquals(preferred, nodes.awaitMaster(2));
        nodes.start(preferred);
        nodes.join(preferred);
        TestCluster.await(
                () -> nodes.awaitMaster(3).equals(preferred), () -> preferred + " is master again");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void masterResumesIfCandidateDoesNotCatchUp() {
        start(TestCluster.LONG);
        NodeId master = nodes.awaitMaster(3);
        Term before = nodes.group().term();
        NodeId next = other(master);
        nodes.replica(master).advanceLogEnd();
        WaystationException failure =
                assertThrows(WaystationException.class, () -> nodes.tryToHandOver(next));
        assertEquals(Category.RETRY, failure.category());
        assertEquals(master, nodes.awaitMaster(3));
        assertEquals(before, nodes.group().term());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void replicasApplyConfigurationAndConcurrentChangeConflicts() {
        start(TestCluster.LONG);
        Configuration first =
                nodes.change(0, "anna", Map.of(MIN_IN_SYNC, Optional.of("3"))).current();
        assertEquals(1, first.revision());
        assertEquals(new Revision.Change(null, "3"), changeOf(first.history().getFirst()));
        awaitMinInSync("3");
        Outcome second = nodes.change(0, "bert", Map.of(MIN_IN_SYNC, Optional.empty()));
        assertEquals(new Outcome.Conflict(first), second);
        assertEquals(first.history(), second.current().since(0));
        Outcome third = nodes.change(1, "bert", Map.of(MIN_IN_SYNC, Optional.of("2")));
        assertEquals(2, third.current().revision());
        awaitMinInSync("2");
        Configuration back = nodes.rollBack(2, "anna", 0).current();
        assertEquals(Map.of(), back.values());
        assertEquals(0, back.history().getLast().rolledBackTo());
        assertEquals(List.of("anna", "bert", "anna"), authors(back));
        awaitMinInSync("1");
        assertEquals(3, nodes.view().state().configuration().revision());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void appliesChangeOnceDespiteControllerLeaderFailure() {
        start(TestCluster.SHORT);
        Outcome _ = nodes.change(0, "a", Map.of(MIN_IN_SYNC, Optional.of("3")));
        nodes.kill(nodes.view().leader());
        Configuration now = nodes.change(1, "b", Map.of(MIN_IN_SYNC, Optional.of("2"))).current();
        assertEquals(Map.of(MIN_IN_SYNC, "2"), now.values());
        assertEquals(2, now.revision(), () -> now.history().toString());
        awaitMinInSync("2");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void refusesInvalidConfigurationChanges() {
        start(TestCluster.LONG);
        for (Map<String, Optional<String>> invalid :
                List.of(
                        Map.of("group.g1.minInSync", Optional.of("0")),
                        Map.of("group.g1.colour", Optional.of("red")),
                        Map.of("group.g9.minInSync", Optional.of("2")))) {
            assertRefused(() -> nodes.change(0, "a", invalid));
        }
        assertRefused(() -> nodes.rollBack(0, "a", 7));
        assertEquals(Configuration.EMPTY, nodes.view().state().configuration());
    }

    private static void assertRefused(Supplier<Outcome> change) {
        WaystationException refused = assertThrows(WaystationException.class, change::get);
        assertEquals(Category.ERROR, refused.category());
    }

    private static Revision.Change changeOf(Revision revision) {
        return Objects.requireNonNull(revision.changes().get(MIN_IN_SYNC));
    }

    private static List<String> authors(Configuration configuration) {
        return configuration.history().stream().map(Revision::author).toList();
    }

    /**
     * Waits until every running replica reports that it has applied the given {@code minInSync}.
     */
    private void awaitMinInSync(String minInSync) {
        TestCluster.await(
                () -> {
                    List<ReplicaView> replicas = nodes.view().replicas();
                    return replicas.size() == nodes.size()
                            && replicas.stream()
                                    .allMatch(replica ->
                                            minInSync.equals(replica.options().get("minInSync")));
                },
                () -> "all replicas apply minInSync " + minInSync + ": " + nodes.view());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void addsAndRemovesVotersAndReplacesWipedVoter() throws IOException {
        NodeId n1 = ids.get(0);
        NodeId n2 = ids.get(1);
        NodeId n3 = ids.get(2);
        // The lease is short because each change of the voters waits until the previous voter set's
        // lease promises have expired.
        start(LeaseTimes.ofMs(1_000, 100, 100), List.of(n1));
        assertEquals(Set.of(n1), nodes.view().state().voters().nodes());
        int oldNumber = memberOf(n3, nodes.setVoters(n1, n2, n3));
        assertEquals(Set.of(n2, n3), nodes.setVoters(n2, n3).nodes());
        nodes.awaitMaster(3);

        nodes.setVoters(n1, n2, n3);
        nodes.kill(n3);
        nodes.wipe(n3);
        nodes.start(n3);
        TestCluster.await(
                () -> {
                    VoterSet now = nodes.view().state().voters();
                    return now.nodes().contains(n3) && memberOf(n3, now) != oldNumber;
                },
                () -> "n3 votes as another member: " + nodes.view().state().voters());
        assertEquals(Set.of(n3), nodes.setVoters(n3).nodes());
        nodes.awaitMaster(3);
    }

    private static int memberOf(NodeId node, VoterSet voters) {
        return Objects.requireNonNull(voters.members().get(node));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void stateSurvivesRestartOfAllNodes() {
        start(TestCluster.SHORT);
        Outcome _ = nodes.change(0, "a", Map.of(MIN_IN_SYNC, Optional.of("2")));
        nodes.putKeyValue("account.a", "x");
        TestCluster.await(
                () -> nodes.group().inSync().size() == 3,
                () -> "the leader has three replicas in sync");
        ControllerState before = nodes.view().state();
        ControllerState after = restartAll();
        // The version may have increased, because a slow machine can run an election while the
        // nodes are being stopped one by one.
        assertTrue(group(after).version() >= group(before).version(), () -> before + " " + after);
        assertEquals(group(before).inSync(), group(after).inSync());
        assertEquals(Map.of("account.a", "x"), after.keyValues().values());
        // No replica has registered since the restart, so the state does not change.
        assertEquals(after, restartAll());
        ids.forEach(nodes::join);
        nodes.awaitMaster(3);
        awaitTermAfter(group(after).term());
    }

    private ControllerState restartAll() {
        ids.forEach(nodes::kill);
        ids.reversed().forEach(nodes::start);
        return nodes.view().state();
    }

    /**
     * Waits for a later term, because replicas can learn of an election before the leader's view
     * shows it.
     */
    private void awaitTermAfter(Term before) {
        TestCluster.await(
                () -> nodes.group().term().compareTo(before) > 0, () -> "a term after " + before);
    }

    private NodeId other(NodeId than) {
        return ids.stream().filter(id -> !id.equals(than)).findFirst().orElseThrow();
    }

    private static GroupRecord group(ControllerState state) {
        return Objects.requireNonNull(state.group(GROUP));
    }
}
