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
 * Looks at a cluster from outside, whenever something is decided, committed, cut off or
 * acknowledged.
 */
final class ClusterCheck {
    private final Truth truth;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final Map<Term, NodeId> elected = new HashMap<>();
    private final Map<Term, Object> masters = new HashMap<>();

    /** By index, the terms of the frames whose producers have to wait for the commit. */
    private final Map<Long, Term> promisedUnderSync = new HashMap<>();

    private final Map<Long, List<NodeId>> copiesAtCommit = new HashMap<>();
    private final Map<Long, String> acknowledgedEarly = new HashMap<>();
    private final Set<Long> quarantined = new HashSet<>();
    private final LossCheck losses;

    /**
     * @param losses what operators were told about unclean elections
     */
    ClusterCheck(
            Truth truth,
            SimulatedController controller,
            List<ClusterNode> nodes,
            LossCheck losses) {
        this.truth = truth;
        this.controller = controller;
        this.nodes = nodes;
        this.losses = losses;
        controller.observe(this::confirmed);
    }

    /** The controller has carried a command out. */
    private void confirmed(ControllerCommand command) {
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

    /** A replica calls frames committed. */
    void committed(ClusterNode node, MessageLog log, long from, long index) {
        losses.mayBegin(log, index);
        if (losses.isOfThePast(log, index)) {
            losses.committedInVain(log, from, index);
            return;
        }
        CommittedLog known = truth.log();
        for (long next = from + 1; next <= Math.min(index, known.lastIndex()); next++) {
            checkSame(node, log.read(next), known.frame(next));
        }
        if (index > known.lastIndex()) {
            LogFrame frame = log.read(index);
            Violation.unless(
                    frame != null && node.id().equals(elected.get(frame.term())),
                    Rule.ONE_MASTER_PER_TERM,
                    "%s commits %s, which is no frame of a term of its own; committed is %s",
                    node.id(),
                    index,
                    known.lastIndex());
            long first = known.lastIndex() + 1;
            known.commit(log, index);
            checkElectable();
            for (long next = first; next <= index; next++) {
                countCopies(known.frame(next));
            }
        }
    }

    private void countCopies(LogFrame frame) {
        if (frame.kind() == FrameKind.RECORD) {
            List<NodeId> copies =
                    nodes.stream()
                            .filter(
                                    node ->
                                            node.isJustWiped()
                                                    || frame.term()
                                                            .equals(
                                                                    node.durableTerm(
                                                                            frame.index())))
                            .map(ClusterNode::id)
                            .toList();
            copiesAtCommit.put(BatchRecord.of(frame.payload()).position(), copies);
        }
    }

    /** A replica that surely goes by strategy sync has written a frame. */
    void appendedUnderSync(ClusterNode node, LogFrame frame) {
        if (frame.kind() == FrameKind.RECORD && node.id().equals(elected.get(frame.term()))) {
            promisedUnderSync.put(frame.index(), frame.term());
        }
    }

    private boolean isPromisedUnderSync(LogFrame frame) {
        return frame.term().equals(promisedUnderSync.get(frame.index()));
    }

    /**
     * A master answers the producers of all records up to a position, committed or not.
     *
     * @param isSync whether it surely goes by strategy sync
     */
    void answersEarly(ClusterNode node, MessageLog log, long position, boolean isSync) {
        Violation.unless(
                !isSync,
                Rule.ACKNOWLEDGED_IS_COMMITTED,
                "%s answers producers before the commit, under strategy sync",
                node.id());
        for (long next = truth.log().lastIndex() + 1; next <= log.bounds().lastIndex(); next++) {
            LogFrame frame = log.read(next);
            Violation.unless(
                    frame == null
                            || !isPromisedUnderSync(frame)
                            || BatchRecord.of(frame.payload()).endPosition() > position,
                    Rule.ACKNOWLEDGED_IS_COMMITTED,
                    "%s answers producers of frame %s, which was written under strategy sync and is"
                            + " not committed",
                    node.id(),
                    next);
        }
    }

    /**
     * A send is acknowledged.
     *
     * @param copiesMin that it was promised under strategy sync
     * @param zonesMin the number of zones that these copies must be in
     */
    void acknowledged(ClusterNode node, SendProbe send, int copiesMin, int zonesMin) {
        MessageLog log = node.store().log();
        long index = log.indexOf(send.messages().getLast().position());
        LogFrame frame = index > 0 ? log.read(index) : null;
        losses.acknowledged(send, frame);
        if (frame != null && isPromisedUnderSync(frame)) {
            acknowledgedUnderSync(send, frame, copiesMin, zonesMin);
        } else {
            acknowledgedEarly(node, send, index);
        }
    }

    private void acknowledgedUnderSync(
            SendProbe send, LogFrame frame, int copiesMin, int zonesMin) {
        send.checkCommitted();
        long position = BatchRecord.of(frame.payload()).position();
        // Who commits in vain was asked before what it had.
        if (truth.isGivenUp(frame)) {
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
                copies.stream().map(TwoRooms::zone).distinct().count() >= zonesMin,
                Rule.ENOUGH_ZONES,
                "message %s is acknowledged with copies only on %s",
                send.firstNumber(),
                copies);
    }

    private static void checkSame(ClusterNode node, @Nullable LogFrame is, LogFrame was) {
        Violation.unless(
                is != null && isSame(is, was),
                Rule.COMMITTED_NEVER_CHANGES,
                "%s has at %s, in term %s, something else than was committed there in term %s",
                node.id(),
                was.index(),
                is == null ? "-" : is.term(),
                was.term());
    }

    private static boolean isSame(LogFrame one, LogFrame other) {
        return one.index() == other.index()
                && one.term().equals(other.term())
                && one.kind() == other.kind()
                && one.payload().equals(other.payload());
    }

    /** A replica begins to take commands. */
    void master(Object life, Term term) {
        Violation.unless(
                Objects.requireNonNullElse(masters.putIfAbsent(term, life), life) == life,
                Rule.ONE_MASTER_PER_TERM,
                "term %s has two masters",
                term);
    }

    /** A replica cuts off what is behind an index. */
    void cut(ClusterNode node, MessageLog log, long lastIndexKept) {
        if (losses.isUndecided(group().term())) {
            return;
        }
        long last = Math.min(log.bounds().lastIndex(), truth.log().lastIndex());
        for (long index = lastIndexKept + 1; index <= last; index++) {
            LogFrame frame = log.read(index);
            Violation.unless(
                    frame == null || !isSame(frame, truth.log().frame(index)),
                    Rule.CUT_IS_UNCOMMITTED,
                    "%s cuts off frame %s, which is committed",
                    node.id(),
                    index);
        }
    }

    /** A replica keeps a frame that it will cut off. */
    void quarantined(LogFrame frame) {
        quarantined.addAll(Truth.numbers(frame));
    }

    /** It may not be committed yet. */
    private void acknowledgedEarly(ClusterNode node, SendProbe send, long index) {
        Violation.unless(
                index > 0 && node.isDurable(index),
                Rule.ACKNOWLEDGED_IS_KEPT,
                "message %s is acknowledged by %s, where it is not durable",
                send.firstNumber(),
                node.id());
        // What waits may never become a message: it is recalled, or rolled back.
        for (int i = 0; !send.isWaiting() && i < send.messages().size(); i++) {
            acknowledgedEarly.put(send.firstNumber() + i, node.id().value());
        }
    }

    /** All nodes are back, and at rest. */
    void checkAcknowledgedIsKept() {
        losses.check(quarantined);
        acknowledgedEarly.forEach(
                (number, node) ->
                        Violation.unless(
                                truth.isStored(number) || quarantined.contains(number),
                                Rule.ACKNOWLEDGED_IS_KEPT,
                                "message %s was acknowledged by %s and is nowhere",
                                number,
                                node));
    }

    /** How many messages a failover has cost that were acknowledged before the commit. */
    long lostToQuarantine() {
        return acknowledgedEarly.keySet().stream()
                .filter(number -> !truth.isStored(number))
                .count();
    }

    /** Every replica that an election could choose has all that is committed, on its disk. */
    private void checkElectable() {
        long last = truth.log().lastIndex();
        GroupRecord group = group();
        if (last == 0 || losses.isUndecided(group.term())) {
            return;
        }
        Term term = truth.log().frame(last).term();
        for (ClusterNode node : nodes) {
            boolean isIn = group.hasAll(node.id()) && node.hasDiskOf(group);
            Violation.unless(
                    !isIn || term.equals(node.durableTerm(last)),
                    Rule.ELECTABLE_HAS_ALL,
                    "%s could be elected and lacks frame %s of term %s",
                    node.id(),
                    last,
                    term);
        }
    }

    private GroupRecord group() {
        return Objects.requireNonNull(controller.state().group(Life.GROUP));
    }
}
