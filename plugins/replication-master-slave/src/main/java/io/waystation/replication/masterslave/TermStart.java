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

/** What a master writes before anything else. */
final class TermStart {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private TermStart() {}

    /**
     * Writes a frame with which the log as it is commits; and a hole, where others may have used
     * what comes next.
     *
     * @return what was written
     * @throws io.waystation.spi.WaystationException ({@code RETRY}) when there is no room for it
     */
    static List<LogFrame> write(ReplicaContext context, LocalLog log, GroupDecision election) {
        Term term = election.term();
        long start = election.reach().start();
        boolean isLossy = log.bounds().endPosition() < start;
        Term last = log.bounds().lastTerm();
        if (isLossy && !isOfLastMaster(last, term) && !isRecoveredWhole(last, election)) {
            leaveOwnTail(context, log, term);
        }
        long index = log.lastIndex() + 1;
        LogFrame first = new LogFrame(index, term, FrameKind.NO_OP, NOTHING);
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

    /** Whether a log has nothing but what the master before had, too. */
    private static boolean isOfLastMaster(Term last, Term now) {
        // Numbers restart at a change of strategy; the unclean election adds one generation.
        return last.number() + 1 == now.number() && now.generation() - last.generation() <= 1;
    }

    /**
     * Whether this is the first election after {@code cluster recover}, and the log reaches the
     * term of the last known master. Only such an epoch starts with a term but without a frame.
     */
    private static boolean isRecoveredWhole(Term last, GroupDecision election) {
        Era era = election.era();
        return era.start().index() == 0
                && !era.start().term().equals(Term.NONE)
                && last.compareTo(era.start().term()) >= 0
                && isOfLastMaster(era.since(), election.term());
    }

    /**
     * What is not known to be committed may stand where later masters, who are lost, had something
     * else that was seen.
     */
    private static void leaveOwnTail(ReplicaContext context, LocalLog log, Term term) {
        long applied = log.appliedIndex();
        if (log.lastIndex() > applied) {
            context.ports().quarantine().keep(term, log.behind(applied));
            log.cut(applied);
        }
    }
}
