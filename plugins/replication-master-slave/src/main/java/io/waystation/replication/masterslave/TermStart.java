package io.waystation.replication.masterslave;

import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.replication.ReplicaContext;

import java.nio.ByteBuffer;
import java.util.List;

/** Writes the frames with which a master starts its term. */
final class TermStart {
    private static final ByteBuffer EMPTY_PAYLOAD = ByteBuffer.allocate(0);

    private TermStart() {}

    /**
     * Writes a no-op frame, whose commit also commits the existing log. If a lost master may have
     * used positions beyond the end of this log, it also writes an offset gap that skips them.
     *
     * @return the frames that were written
     * @throws io.waystation.spi.WaystationException ({@code RETRY}) if there is no space for them
     */
    static List<LogFrame> write(ReplicaContext context, LocalLog log, GroupDecision election) {
        Term term = election.term();
        long start = election.reach().start();
        boolean isLossy = log.bounds().endPosition() < start;
        Term last = log.bounds().lastTerm();
        if (isLossy
                && !isFromPreviousMaster(last, term)
                && !isCompleteAfterRecovery(last, election)) {
            quarantineUncommittedTail(context, log, term);
        }
        long index = log.lastIndex() + 1;
        LogFrame first = new LogFrame(index, term, FrameKind.NO_OP, EMPTY_PAYLOAD);
        long timeMs = Math.max(context.environment().clock().wallMs(), log.lastTimeMs());
        List<LogFrame> frames =
                isLossy
                        ? List.of(
                                first,
                                new LogFrame(
                                        index + 1,
                                        term,
                                        FrameKind.RECORD,
                                        BatchBuilder.gap(start, timeMs).bytes()))
                        : List.of(first);
        log.beginTerm(frames);
        return frames;
    }

    /**
     * Returns whether term {@code last} directly precedes term {@code now}. A log that ends in such
     * a term was written by the previous master, so it contains no frame that the previous master
     * did not have.
     */
    private static boolean isFromPreviousMaster(Term last, Term now) {
        // Compare the generations too, because term numbers restart when the replication strategy
        // changes. A difference of one is allowed, because an unclean election increments the
        // generation by one.
        return last.number() + 1 == now.number() && now.generation() - last.generation() <= 1;
    }

    /**
     * Returns whether this is the first election after {@code waystation cluster recover}, and this
     * log includes the term of the last known master. That command leaves a recognizable strategy
     * epoch, whose start has index 0 and the term of that master.
     */
    private static boolean isCompleteAfterRecovery(Term last, GroupDecision election) {
        Era epoch = election.era();
        return epoch.start().index() == 0
                && !epoch.start().term().equals(Term.NONE)
                && last.compareTo(epoch.start().term()) >= 0
                && isFromPreviousMaster(epoch.since(), election.term());
    }

    /**
     * Quarantines and truncates the frames that are not known to be committed. A later master may
     * have written other records at those positions before it was lost, and consumers may have seen
     * those records.
     */
    private static void quarantineUncommittedTail(ReplicaContext context, LocalLog log, Term term) {
        long applied = log.appliedIndex();
        if (log.lastIndex() > applied) {
            context.ports().quarantine().keep(term, log.framesAfter(applied));
            log.truncateAfter(applied);
        }
    }
}
