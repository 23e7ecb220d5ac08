package io.waystation.simulation;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.simulation.replication.CommittedLog;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks the invariants of a simulated cluster at every controller decision, commit, truncation and
 * acknowledgement.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class ClusterCheck {
    private final Oracle oracle;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final Map<Term, NodeId> elected = new HashMap<>();
    private final Map<Term, Object> masters = new HashMap<>();

    /**
     * The term of each log frame written under the sync strategy, keyed by log index. The sends in
     * these frames must not be acknowledged before they are committed.
     */
    private final Map<Long, Term> syncFrameTerms = new HashMap<>();

    private final Map<Long, List<NodeId>> copiesAtCommit = new HashMap<>();
    private final Map<Long, String> acknowledgedEarly = new HashMap<>();
    private final Set<Long> quarantined = new HashSet<>();
    private final LossCheck losses;

    /**
     * Creates the checker and subscribes it to the controller's commands.
     *
     * @param losses the checker for the loss estimates of unclean elections
     */
    ClusterCheck(
            Oracle oracle,
            SimulatedController controller,
            List<ClusterNode> nodes,
            LossCheck losses) {
        this.oracle = oracle;
        this.controller = controller;
        this.nodes = nodes;
        this.losses = losses;
        controller.observe(this::onCommandApplied);
    }

    /** Checks the invariants after the controller has applied a command. */
    private void onCommandApplied(ControllerCommand command) {
        checkElectable();
        if (command instanceof GroupCommand.Elect elect) {
            losses.elected(
                    elect,
                    group().term(),
                    elected.keySet().stream().max(Term::compareTo).orElse(Term.NONE));
        }
        switch (command) {
            case GroupCommand.Elect elect -> elected(elect.candidate());
            case GroupCommand.HandOver handOver -> elected(handOver.candidate());
            default -> {}
        }
    }

    private void elected(NodeId candidate) {
        elected.put(group().term(), candidate);
        for (ClusterNode node : nodes) {
            Violation.unless(
                    node.id().equals(candidate) || !node.holdsLease(),
                    Rule.LEASE_IS_EXCLUSIVE,
                    "%s is elected while %s holds a lease",
                    candidate,
                    node.id());
        }
    }

    /**
     * Checks the log frames that a replica reports as committed, and adds the newly committed ones
     * to the oracle's reference log.
     */
    void committed(ClusterNode node, MessageLog log, long from, long index) {
        losses.startGenerationIfNew(log, index);
        if (losses.isStaleCommit(log, index)) {
            losses.recordStaleCommit(log, from, index);
            return;
        }
        CommittedLog referenceLog = oracle.log();
        for (long next = from + 1; next <= Math.min(index, referenceLog.lastIndex()); next++) {
            checkSame(node, log.read(next), referenceLog.frame(next));
        }
        if (index > referenceLog.lastIndex()) {
            LogFrame frame = log.read(index);
            Violation.unless(
                    frame != null && node.id().equals(elected.get(frame.term())),
                    Rule.ONE_MASTER_PER_TERM,
                    "%s commits %s, which is no frame of a term of its own; committed is %s",
                    node.id(),
                    index,
                    referenceLog.lastIndex());
            long first = referenceLog.lastIndex() + 1;
            referenceLog.commit(log, index);
            checkElectable();
            for (long next = first; next <= index; next++) {
                countCopies(referenceLog.frame(next));
            }
        }
    }

    private void countCopies(LogFrame frame) {
        if (frame.kind() == FrameKind.RECORD) {
            List<NodeId> copies =
                    nodes.stream()
                            .filter(node ->
                                    node.isRecentlyWiped()
                                            || frame.term().equals(node.durableTerm(frame.index())))
                            .map(ClusterNode::id)
                            .toList();
            copiesAtCommit.put(BatchRecord.of(frame.payload()).position(), copies);
        }
    }

    /**
     * Records that a master wrote a log frame while using the sync strategy. Sends in such a frame
     * must be committed before they are acknowledged.
     */
    void appendedUnderSync(ClusterNode node, LogFrame frame) {
        if (frame.kind() == FrameKind.RECORD && node.id().equals(elected.get(frame.term()))) {
            syncFrameTerms.put(frame.index(), frame.term());
        }
    }

    private boolean isWrittenUnderSync(LogFrame frame) {
        return frame.term().equals(syncFrameTerms.get(frame.index()));
    }

    /**
     * Checks that a master is allowed to acknowledge all records up to a log position, even if they
     * are not yet committed.
     *
     * @param isSync whether the master is known to use the sync strategy
     */
    void checkEarlyAcknowledgement(
            ClusterNode node, MessageLog log, long position, boolean isSync) {
        Violation.unless(
                !isSync,
                Rule.ACKNOWLEDGED_IS_COMMITTED,
                "%s answers producers before the commit, under strategy sync",
                node.id());
        for (long next = oracle.log().lastIndex() + 1; next <= log.bounds().lastIndex(); next++) {
            LogFrame frame = log.read(next);
            Violation.unless(
                    frame == null
                            || !isWrittenUnderSync(frame)
                            || BatchRecord.of(frame.payload()).endPosition() > position,
                    Rule.ACKNOWLEDGED_IS_COMMITTED,
                    "%s answers producers of frame %s, which was written under strategy sync and is"
                            + " not committed",
                    node.id(),
                    next);
        }
    }

    /**
     * Checks that an acknowledged send is stored as durably as the replication strategy guarantees.
     *
     * @param copiesMin the number of copies that the sync strategy guarantees for the send
     * @param zonesMin the number of zones that these copies must span
     */
    void acknowledged(ClusterNode node, SendProbe send, int copiesMin, int zonesMin) {
        MessageLog log = node.store().log();
        long index = log.indexOf(send.messages().getLast().position());
        LogFrame frame = index > 0 ? log.read(index) : null;
        losses.acknowledged(send, frame);
        if (frame != null && isWrittenUnderSync(frame)) {
            acknowledgedUnderSync(send, frame, copiesMin, zonesMin);
        } else {
            acknowledgedEarly(node, send, index);
        }
    }

    private void acknowledgedUnderSync(
            SendProbe send, LogFrame frame, int copiesMin, int zonesMin) {
        send.checkCommitted();
        long position = BatchRecord.of(frame.payload()).position();
        // Skip the replica count check if an unclean election has since discarded the frame.
        if (oracle.isDiscarded(frame)) {
            return;
        }
        List<NodeId> copies = copiesAtCommit.getOrDefault(position, List.of());
        Violation.unless(
                copies.size() >= copiesMin,
                Rule.ENOUGH_COPIES,
                "message %s is acknowledged with %s copies",
                send.firstNumber(),
                copies.size());
        Violation.unless(
                copies.stream().map(TwoZones::zone).distinct().count() >= zonesMin,
                Rule.ENOUGH_ZONES,
                "message %s is acknowledged with copies only on %s",
                send.firstNumber(),
                copies);
    }

    private static void checkSame(ClusterNode node, @Nullable LogFrame actual, LogFrame expected) {
        Violation.unless(
                actual != null && isSame(actual, expected),
                Rule.COMMITTED_NEVER_CHANGES,
                "%s has at %s, in term %s, something else than was committed there in term %s",
                node.id(),
                expected.index(),
                actual == null ? "-" : actual.term(),
                expected.term());
    }

    private static boolean isSame(LogFrame one, LogFrame other) {
        return one.index() == other.index()
                && one.term().equals(other.term())
                && one.kind() == other.kind()
                && one.payload().equals(other.payload());
    }

    /** Checks that a replica that starts to accept commands is the only master of its term. */
    void checkSingleMaster(Object incarnation, Term term) {
        Violation.unless(
                Objects.requireNonNullElse(masters.putIfAbsent(term, incarnation), incarnation)
                        == incarnation,
                Rule.ONE_MASTER_PER_TERM,
                "term %s has two masters",
                term);
    }

    /**
     * Checks that truncating a replica's log after {@code lastIndexKept} removes no committed
     * frame.
     */
    void checkTruncation(ClusterNode node, MessageLog log, long lastIndexKept) {
        if (losses.isUndecided(group().term())) {
            return;
        }
        long last = Math.min(log.bounds().lastIndex(), oracle.log().lastIndex());
        for (long index = lastIndexKept + 1; index <= last; index++) {
            LogFrame frame = log.read(index);
            Violation.unless(
                    frame == null || !isSame(frame, oracle.log().frame(index)),
                    Rule.CUT_IS_UNCOMMITTED,
                    "%s cuts off frame %s, which is committed",
                    node.id(),
                    index);
        }
    }

    /**
     * Records the messages of a log frame that a replica saves to quarantine before it truncates
     * the frame from its log.
     */
    void quarantined(LogFrame frame) {
        quarantined.addAll(Oracle.numbers(frame));
    }

    /** Checks that a send acknowledged before its commit is durable on the master. */
    private void acknowledgedEarly(ClusterNode node, SendProbe send, long index) {
        Violation.unless(
                index > 0 && node.isDurable(index),
                Rule.ACKNOWLEDGED_IS_KEPT,
                "message %s is acknowledged by %s, where it is not durable",
                send.firstNumber(),
                node.id());
        // Scheduled and half messages are not tracked. They can be recalled or rolled back, so they
        // may never reach a queue.
        for (int i = 0; !send.isPending() && i < send.messages().size(); i++) {
            acknowledgedEarly.put(send.firstNumber() + i, node.id().value());
        }
    }

    /**
     * Checks that every acknowledged message is stored or quarantined. All nodes must be running
     * and quiescent.
     */
    void checkAcknowledgedIsKept() {
        losses.check(quarantined);
        acknowledgedEarly.forEach((number, node) ->
                Violation.unless(
                        oracle.isStored(number) || quarantined.contains(number),
                        Rule.ACKNOWLEDGED_IS_KEPT,
                        "message %s was acknowledged by %s and is nowhere",
                        number,
                        node));
    }

    /**
     * Returns the number of messages that were acknowledged before their commit and then lost in a
     * failover.
     */
    long lostToQuarantine() {
        return acknowledgedEarly.keySet().stream()
                .filter(number -> !oracle.isStored(number))
                .count();
    }

    /**
     * Checks that every replica that could be elected master has all committed log frames on disk.
     */
    private void checkElectable() {
        long last = oracle.log().lastIndex();
        GroupRecord group = group();
        if (last == 0 || losses.isUndecided(group.term())) {
            return;
        }
        Term term = oracle.log().frame(last).term();
        for (ClusterNode node : nodes) {
            boolean isElectable = group.hasAllCommitted(node.id()) && node.hasDiskOf(group);
            Violation.unless(
                    !isElectable || term.equals(node.durableTerm(last)),
                    Rule.ELECTABLE_HAS_ALL,
                    "%s could be elected and lacks frame %s of term %s",
                    node.id(),
                    last,
                    term);
        }
    }

    private GroupRecord group() {
        return Objects.requireNonNull(controller.state().group(Incarnation.GROUP));
    }
}
