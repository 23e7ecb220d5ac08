package io.waystation.simulation;

import io.waystation.controller.GroupCommand.Elect;
import io.waystation.controller.admin.LossEstimate;
import io.waystation.simulation.Violation.Rule;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks that an unclean election loses no more messages than the estimate shown to the operator.
 * Also checks that all lost messages can be found in quarantine once every node has restarted.
 */
final class LossCheck {
    private final Oracle oracle;
    private final Map<EstimateKey, Long> estimates = new HashMap<>();
    private final List<Election> elections = new ArrayList<>();

    /** The term in which each message was acknowledged, by message number. */
    private final Map<Long, Term> acknowledged = new HashMap<>();

    private int generation;
    private @Nullable Elect pendingElection;
    private Term termBeforeElection = Term.NONE;

    private record EstimateKey(long version, NodeId candidate) {}

    /**
     * An unclean election and the messages that it lost.
     *
     * @param generation the log generation that the election started; each unclean election starts
     *     a new one
     * @param lostMax the estimated upper limit of lost messages
     * @param lost the numbers of the lost acknowledged messages
     */
    private record Election(int generation, long lostMax, Set<Long> lost) {}

    LossCheck(Oracle oracle) {
        this.oracle = oracle;
    }

    /**
     * Records a message loss estimate that was shown to an operator. The actual loss is compared
     * with the lowest estimate for the same candidate and version.
     *
     * @param version the version of the group's record in the controller
     */
    void recordEstimate(long version, NodeId candidate, LossEstimate loss) {
        estimates.merge(new EstimateKey(version, candidate), loss.messagesMax(), Math::min);
    }

    int elections() {
        return elections.size();
    }

    long lost() {
        return elections.stream().mapToLong(election -> election.lost.size()).sum();
    }

    /**
     * Records an election if it is unclean.
     *
     * @param last the term before the election
     */
    void elected(Elect elect, Term term, Term last) {
        if (term.generation() > last.generation()) {
            pendingElection = elect;
            termBeforeElection = last;
        }
    }

    /**
     * Returns whether the term belongs to an unclean election that has had no commit yet. The first
     * commit determines which replica's log survives.
     */
    boolean isUndecided(Term term) {
        return term.generation() > generation;
    }

    /**
     * Detects the first commit after an unclean election. The committing replica's log then becomes
     * the reference log, and committed frames that it lacks are discarded from the oracle.
     */
    void startGenerationIfNew(MessageLog log, long index) {
        LogFrame top = log.read(index);
        Elect election = pendingElection;
        if (top == null || election == null || top.term().generation() <= generation) {
            return;
        }
        generation = top.term().generation();
        long kept = 0;
        while (kept < oracle.log().lastIndex()
                && oracle.log().frame(kept + 1).equals(log.read(kept + 1))) {
            kept++;
        }
        Set<Long> lost = new HashSet<>();
        acknowledged.forEach((number, term) -> {
            // Count only messages that were committed, or that the most recent master
            // acknowledged. Uncommitted messages of earlier masters were already kept or
            // lost in earlier elections.
            if (oracle.isStored(number) || term.equals(termBeforeElection)) {
                lost.add(number);
            }
        });
        oracle.discardAfter(kept);
        elections.add(
                new Election(
                        generation,
                        estimates.getOrDefault(
                                new EstimateKey(election.expectedVersion(), election.candidate()),
                                Long.MAX_VALUE),
                        lost));
    }

    /**
     * Returns whether the commit comes from a replica that has missed the last unclean election.
     */
    boolean isStaleCommit(MessageLog log, long index) {
        LogFrame last = log.read(index);
        return last != null
                && last.term().generation() < generation
                && !(index <= oracle.log().lastIndex() && oracle.log().frame(index).equals(last));
    }

    void recordStaleCommit(MessageLog log, long from, long index) {
        for (long next = from + 1; next <= index; next++) {
            LogFrame frame = log.read(next);
            boolean isNew =
                    frame != null
                            && !oracle.isDiscarded(frame)
                            && !(next <= oracle.log().lastIndex()
                                    && oracle.log().frame(next).equals(frame));
            if (isNew) {
                oracle.recordStaleCommit(Objects.requireNonNull(frame));
            }
        }
    }

    /**
     * Records the messages of an acknowledged send.
     *
     * @param frame the frame that contains the send on the acknowledging replica
     */
    void acknowledged(SendProbe send, @Nullable LogFrame frame) {
        for (int i = 0; frame != null && !send.isPending() && i < send.messages().size(); i++) {
            long number = send.firstNumber() + i;
            acknowledged.put(number, frame.term());
            elections.stream()
                    .filter(each -> each.generation > frame.term().generation())
                    .findFirst()
                    .ifPresent(election -> election.lost.add(number));
        }
    }

    /**
     * Checks that each unclean election stayed within its loss estimate, and that the lost messages
     * are in quarantine. All nodes must be running and quiescent.
     *
     * @param quarantined the numbers of the quarantined messages
     */
    void check(Set<Long> quarantined) {
        for (Election election : elections) {
            election.lost.removeIf(oracle::isStored);
            Violation.unless(
                    election.lost.size() <= election.lostMax,
                    Rule.LOSS_IS_TOLD,
                    "%s messages are lost, and the operator was told %s",
                    election.lost.size(),
                    election.lostMax);
            election.lost.forEach(number ->
                    Violation.unless(
                            quarantined.contains(number),
                            Rule.ACKNOWLEDGED_IS_KEPT,
                            "message %s was given up and is nowhere",
                            number));
        }
    }
}
