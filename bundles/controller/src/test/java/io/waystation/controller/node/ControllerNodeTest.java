package io.waystation.controller.node;

import static io.waystation.controller.node.NodesOfCluster.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.Configuration;
import io.waystation.controller.ConfigurationDocument.Outcome;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.Election.Votes;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.LeaseTimes;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.Revision;
import io.waystation.controller.VoterSet;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Three nodes that are voters and hold a replica each, with real Raft, databases and network. */
@SuppressWarnings("NullAway.Init") // JUnit makes folder and cluster
class ControllerNodeTest {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerNodeTest.class);

    private static final String MIN_IN_SYNC = "group.g1.minInSync";

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final int cluster = CLUSTERS.incrementAndGet();
    private final List<NodeId> ids =
            Stream.of("n1", "n2", "n3").map(name -> new NodeId(name + "-" + cluster)).toList();

    @TempDir Path folder;
    private NodesOfCluster nodes;

    private void start(LeaseTimes leases) {
        start(leases, ids);
    }

    private void start(LeaseTimes leases, List<NodeId> founders) {
        nodes = new NodesOfCluster(folder, leases, ids, founders);
        ids.forEach(nodes::join);
        nodes.masterOf(3);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void anotherReplicaTakesOverWhenTheMastersNodeIsGone() {
        start(NodesOfCluster.SHORT);
        NodeId leader = nodes.view().leader();
        takesOver(other(leader));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void anotherReplicaTakesOverWhenTheVoterThatLeadsDiesWithTheMaster() {
        start(NodesOfCluster.SHORT);
        NodeId leader = nodes.view().leader();
        takesOver(leader);
    }

    private void takesOver(NodeId master) {
        nodes.lead(master);
        Term before = nodes.group().term();
        long startNs = System.nanoTime();
        nodes.kill(master);
        NodeId next = nodes.masterOf(2);
        // How long it takes is in the log: this machine may be anything but quiet.
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        LOG.info("{} is master {} ms after {} died", next, tookMs, master);
        assertNotEquals(master, next);
        awaitTermAfter(before);
        NodesOfCluster.await(
                () -> {
                    Election last = lastElection();
                    return next.equals(last.master())
                            && last.cause() == Cause.LOST
                            && last.votes().equals(new Votes(2, 3))
                            && last.times().lost() <= last.times().noticed()
                            && last.times().noticed() <= last.times().elected();
                },
                () -> "the story of it in " + lastElection());
    }

    private void awaitCause(Cause cause) {
        NodesOfCluster.await(
                () -> lastElection().cause() == cause, () -> cause + " in " + lastElection());
    }

    private Election lastElection() {
        return nodes.view().state().elections().of(NodesOfCluster.GROUP).getFirst();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aMasterHandsOverInOneStepAndKeepsNoLease() {
        start(NodesOfCluster.LONG);
        NodeId master = nodes.masterOf(3);
        Term before = nodes.group().term();
        NodeId next = other(master);
        GroupRecord group = nodes.handOver(next);
        assertEquals(next, group.master());
        assertEquals(before.next(), group.term());
        assertEquals(3, group.inSync().size());
        assertEquals(Long.MIN_VALUE, nodes.replica(master).mastership().leaseUntilNs(before));
        assertEquals(next, nodes.masterOf(3));
        awaitCause(Cause.HANDED_OVER);
        nodes.admin().explain(NodesOfCluster.GROUP, group.term(), Cause.BALANCED);
        awaitCause(Cause.BALANCED);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aMasterThatWantsToStopHasAnotherTakeOverInOneStep() {
        start(NodesOfCluster.LONG);
        NodeId master = nodes.masterOf(3);
        Term before = nodes.group().term();
        assertTrue(nodes.replica(master).mastership().handOver());
        handsOver(master);
        assertNotEquals(master, nodes.masterOf(3));
        awaitTermAfter(before);
        assertEquals(before.next(), nodes.group().term());
        awaitCause(Cause.STOPPED);
    }

    /** It goes on when nobody takes over within two seconds, and has to be asked again then. */
    private void handsOver(NodeId master) {
        TestReplica replica = nodes.replica(master);
        NodesOfCluster.await(
                () -> {
                    boolean unused = replica.mastership().handOver();
                    return !replica.isMaster();
                },
                () -> master + " hands over");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aNodeThatIsDrainedIsNoMasterUntilThatIsTakenBack() {
        start(NodesOfCluster.SHORT);
        NodeId drained = nodes.masterOf(3);
        String key = Configuration.drainedKey(drained.value());
        Outcome unused = nodes.change(0, "a", Map.of(key, Optional.of("true")));
        NodesOfCluster.await(
                () -> !nodes.masterOf(3).equals(drained), () -> drained + " hands over");
        awaitCause(Cause.DRAINED);
        ControllerState after = afterARestart();
        assertTrue(group(after).isDrained(drained));
        ids.forEach(nodes::join);
        NodeId next = nodes.masterOf(3);
        assertNotEquals(drained, next);
        handsOver(next);
        assertNotEquals(drained, nodes.masterOf(3));
        WaystationException refused =
                assertThrows(WaystationException.class, () -> nodes.handOver(drained));
        assertEquals(Category.ERROR, refused.category());
        Outcome back = nodes.change(1, "a", Map.of(key, Optional.empty()));
        assertEquals(Map.of(), back.now().values());
        assertEquals(drained, nodes.handOver(drained).master());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aDrainedNodeStandsInForOneThatIsGone() {
        start(NodesOfCluster.SHORT);
        NodeId wanted = nodes.masterOf(3);
        Map<String, Optional<String>> others = new TreeMap<>();
        ids.stream()
                .filter(id -> !id.equals(wanted))
                .forEach(
                        id ->
                                others.put(
                                        Configuration.drainedKey(id.value()), Optional.of("true")));
        Outcome unused = nodes.change(0, "a", others);
        nodes.kill(wanted);
        assertNotEquals(wanted, nodes.masterOf(2));
        nodes.start(wanted);
        nodes.join(wanted);
        NodesOfCluster.await(
                () -> nodes.masterOf(3).equals(wanted), () -> wanted + " is master again");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aMasterGoesOnWhenTheOtherDoesNotGetAllOfItsLog() {
        start(NodesOfCluster.LONG);
        NodeId master = nodes.masterOf(3);
        Term before = nodes.group().term();
        NodeId next = other(master);
        nodes.replica(master).goAhead();
        WaystationException failure =
                assertThrows(WaystationException.class, () -> nodes.tryToHandOver(next));
        assertEquals(Category.RETRY, failure.category());
        assertEquals(master, nodes.masterOf(3));
        assertEquals(before, nodes.group().term());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void replicasObeyTheDocumentAndTheSecondOfTwoOperatorsIsTold() {
        start(NodesOfCluster.LONG);
        Configuration first = nodes.change(0, "anna", Map.of(MIN_IN_SYNC, Optional.of("3"))).now();
        assertEquals(1, first.revision());
        assertEquals(new Revision.Change(null, "3"), changeOf(first.history().getFirst()));
        obey("3");
        Outcome second = nodes.change(0, "bert", Map.of(MIN_IN_SYNC, Optional.empty()));
        assertEquals(new Outcome.Overtaken(first), second);
        assertEquals(first.history(), second.now().since(0));
        Outcome third = nodes.change(1, "bert", Map.of(MIN_IN_SYNC, Optional.of("2")));
        assertEquals(2, third.now().revision());
        obey("2");
        Configuration back = nodes.rollBack(2, "anna", 0).now();
        assertEquals(Map.of(), back.values());
        assertEquals(0, back.history().getLast().rolledBackTo());
        assertEquals(List.of("anna", "bert", "anna"), authors(back));
        obey("1");
        assertEquals(3, nodes.view().state().configuration().revision());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void aChangeIsCarriedOutOnceThoughTheVoterThatLeadsDies() {
        start(NodesOfCluster.SHORT);
        Outcome unused = nodes.change(0, "a", Map.of(MIN_IN_SYNC, Optional.of("3")));
        nodes.kill(nodes.view().leader());
        Configuration now = nodes.change(1, "b", Map.of(MIN_IN_SYNC, Optional.of("2"))).now();
        assertEquals(Map.of(MIN_IN_SYNC, "2"), now.values());
        assertEquals(2, now.revision(), () -> now.history().toString());
        obey("2");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void refusesWhatTheDocumentCannotHold() {
        start(NodesOfCluster.LONG);
        for (Map<String, Optional<String>> wrong :
                List.of(
                        Map.of("group.g1.minInSync", Optional.of("0")),
                        Map.of("group.g1.colour", Optional.of("red")),
                        Map.of("group.g9.minInSync", Optional.of("2")))) {
            refused(() -> nodes.change(0, "a", wrong));
        }
        refused(() -> nodes.rollBack(0, "a", 7));
        assertEquals(Configuration.EMPTY, nodes.view().state().configuration());
    }

    private static void refused(Supplier<Outcome> change) {
        WaystationException refused = assertThrows(WaystationException.class, change::get);
        assertEquals(Category.ERROR, refused.category());
    }

    private static Revision.Change changeOf(Revision revision) {
        return Objects.requireNonNull(revision.changes().get(MIN_IN_SYNC));
    }

    private static List<String> authors(Configuration configuration) {
        return configuration.history().stream().map(Revision::author).toList();
    }

    /** All that run say so, and have been told so. */
    private void obey(String minInSync) {
        NodesOfCluster.await(
                () -> {
                    List<ReplicaView> replicas = nodes.view().replicas();
                    return replicas.size() == nodes.size()
                            && replicas.stream()
                                    .allMatch(
                                            replica ->
                                                    minInSync.equals(
                                                            replica.options().get("minInSync")));
                },
                () -> "all obey " + minInSync + ": " + nodes.view());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void votersAreAddedAndRemovedAndOneThatLostItsDiskIsAnother() throws IOException {
        NodeId n1 = ids.get(0);
        NodeId n2 = ids.get(1);
        NodeId n3 = ids.get(2);
        // The next step comes when no promise by the set before can last.
        start(LeaseTimes.ofMs(1_000, 100, 100), List.of(n1));
        assertEquals(Set.of(n1), nodes.view().state().voters().nodes());
        int oldNumber = memberOf(n3, nodes.vote(n1, n2, n3));
        assertEquals(Set.of(n2, n3), nodes.vote(n2, n3).nodes());
        nodes.masterOf(3);

        nodes.vote(n1, n2, n3);
        nodes.kill(n3);
        nodes.wipe(n3);
        nodes.start(n3);
        NodesOfCluster.await(
                () -> {
                    VoterSet now = nodes.view().state().voters();
                    return now.nodes().contains(n3) && memberOf(n3, now) != oldNumber;
                },
                () -> "n3 votes as another member: " + nodes.view().state().voters());
        assertEquals(Set.of(n3), nodes.vote(n3).nodes());
        nodes.masterOf(3);
    }

    private static int memberOf(NodeId node, VoterSet voters) {
        return Objects.requireNonNull(voters.members().get(node));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void knowsAfterARestartOfAllWhatItKnewBefore() {
        start(NodesOfCluster.SHORT);
        Outcome unused = nodes.change(0, "a", Map.of(MIN_IN_SYNC, Optional.of("2")));
        nodes.share("account.a", "x");
        NodesOfCluster.await(
                () -> nodes.group().inSync().size() == 3, () -> "the voter that leads knows it");
        ControllerState before = nodes.view().state();
        ControllerState after = afterARestart();
        // On a slow machine there may have been an election between the first kill and the last.
        assertTrue(group(after).version() >= group(before).version(), () -> before + " " + after);
        assertEquals(group(before).inSync(), group(after).inSync());
        assertEquals(Map.of("account.a", "x"), after.keyValues().values());
        // Now nobody reports, so nothing changes.
        assertEquals(after, afterARestart());
        ids.forEach(nodes::join);
        nodes.masterOf(3);
        awaitTermAfter(group(after).term());
    }

    private ControllerState afterARestart() {
        ids.forEach(nodes::kill);
        ids.reversed().forEach(nodes::start);
        return nodes.view().state();
    }

    /** Replicas can know of an election before the voter that leads has it in what it shows. */
    private void awaitTermAfter(Term before) {
        NodesOfCluster.await(
                () -> nodes.group().term().compareTo(before) > 0, () -> "a term after " + before);
    }

    private NodeId other(NodeId than) {
        return ids.stream().filter(id -> !id.equals(than)).findFirst().orElseThrow();
    }

    private static GroupRecord group(ControllerState state) {
        return Objects.requireNonNull(state.group(GROUP));
    }
}
