package io.waystation.raft.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;

import io.waystation.raft.RaftLog;
import io.waystation.raft.RaftLogListener;
import io.waystation.raft.RaftLogOptions;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.raft.rpc.PeerIds;
import io.waystation.raft.rpc.VoteGate;
import io.waystation.raft.storage.CommittedMark;
import io.waystation.raft.storage.LogMetaVotes;
import io.waystation.raft.storage.MemberNumber;
import io.waystation.raft.storage.MessageLogStorage;
import io.waystation.raft.storage.OwnedFrames;
import io.waystation.raft.storage.StampedForm;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.AdoptedLog;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member whose log belongs to somebody else. A leader commits what a majority has, itself perhaps
 * not among it: what is told is committed and in this log.
 */
final class SofaRaftLog extends StateMachineAdapter implements RaftLog {
    /** With fewer than that since the start the next one need not be spared them. */
    private static final int MARK_FRAMES = 100_000;

    private static final long NOT_LEADING = 0;

    /** Tells its channel from those of other groups; SOFAJRaft wants a letter first. */
    private static final String PREFIX = "log";

    private final RaftLogOptions options;
    private final RaftLogListener listener;
    private final OwnedFrames frames;
    private final CommittedMark mark;
    private final SofaMember member;

    private long committedIndex;
    private long toldIndex;

    /** The term in which this member leads, as far as SOFAJRaft has said. */
    private long leadingTerm = NOT_LEADING;

    /** Whether the listener knows. */
    private boolean isLeadingTold;

    /** The last one that the listener was told to lead in. */
    private long toldTerm = NOT_LEADING;

    private int underWay;

    SofaRaftLog(
            RaftLogOptions options,
            RaftLogListener listener,
            NodeTransport transport,
            long recoveryWaitMs) {
        this.options = options;
        this.listener = listener;
        MessageLog log = options.log();
        boolean begins = options.self().number() == 0;
        Configuration voters = begins ? PeerIds.of(options.voters()) : new Configuration();
        this.frames = new OwnedFrames(log, options.since(), this::advance, listener::cutting);
        this.mark =
                new CommittedMark(log, voters.getPeers().stream().map(PeerId::toString).toList());
        LogMetaVotes votes = new LogMetaVotes(log.meta());
        boolean isNew = MemberNumber.of(log.meta(), options.since()).isEmpty();
        if (isNew) {
            begin(votes);
        }
        this.member =
                new SofaMember(
                        new SofaMember.Setup(
                                PREFIX + options.since().generation() + "-" + options.name(),
                                options.self(),
                                voters,
                                options.times(),
                                "mark",
                                MARK_FRAMES,
                                new InheritedLogGuard(log, frames, this::toldIndex, listener),
                                new VoteGate(
                                        options.name(),
                                        !isNew && votes.isKnown(),
                                        recoveryWaitMs,
                                        System::nanoTime)),
                        new GroupServices(
                                new MessageLogStorage(log, new StampedForm(), frames), votes, mark),
                        this,
                        transport);
        committed(mark.index());
        if (isNew && begins && !options.since().equals(Term.NONE)) {
            member.expectNobody();
        }
    }

    /** Makes the log one of this member; done anew after a crash on the way. */
    private void begin(LogMetaVotes votes) {
        MessageLog log = options.log();
        Term since = options.since();
        long last = log.bounds().lastIndex();
        boolean isFirst = since.equals(Term.NONE);
        Optional<Term> adopted =
                AdoptedLog.lastTerm(log.meta()).filter(term -> term.compareTo(since) >= 0);
        if (isFirst && options.self().number() == 0 && adopted.isEmpty()) {
            Check.input(last == 0, "The log was not written by a member of a Raft group");
            // Others count on this member from now on, and it may stop before it has voted.
            MemberNumber.keep(log.meta(), since, 0);
            return;
        }
        if (last > 0) {
            // What is there without a group before this one is a copy of another member's.
            mark.begin(isFirst ? last : options.committedIndex());
        }
        votes.setTerm(adopted.orElse(since).value());
        MemberNumber.keep(log.meta(), since, options.self().number());
    }

    @Override
    public void propose(long term, BatchRecord record) {
        synchronized (this) {
            if (term != leadingTerm || !isLeadingTold || !listener.isUpToDate()) {
                throw new WaystationException(
                        Category.RETRY, "This node is not the leader in term " + term);
            }
            if (underWay == SofaMember.PROPOSALS_MAX) {
                throw new WaystationException(Category.RETRY, underWay + " records are in flight");
            }
            underWay++;
        }
        member.apply(record.bytes(), new Proposal(this::ended), term);
    }

    /**
     * Behind a record that failed none of the same term can commit: its position would not fit.
     * Whether itself it commits is not known either, so this term is over for this member.
     */
    private void ended(long index, @Nullable WaystationException failure) {
        boolean isTermOver;
        synchronized (this) {
            underWay--;
            committedIndex = Math.max(committedIndex, index);
            isTermOver = failure != null && isLeadingTold;
            if (isTermOver) {
                stopLeading();
            }
        }
        if (isTermOver) {
            boolean unused = member.handOver(null);
        } else if (failure != null) {
            advance();
        }
    }

    @Override
    public boolean handOver(@Nullable NodeId to) {
        return member.handOver(to);
    }

    private void stopLeading() {
        leadingTerm = NOT_LEADING;
        isLeadingTold = false;
        listener.leaderStopped();
    }

    private void committed(long index) {
        synchronized (this) {
            committedIndex = Math.max(committedIndex, index);
        }
        advance();
    }

    /** Tells what has become known. The order of what is told is kept by the lock. */
    private synchronized void advance() {
        LogBounds durable = frames.durable();
        boolean isStarting =
                leadingTerm != NOT_LEADING && !isLeadingTold && isAllCommitted(durable);
        long index = isStarting ? durable.lastIndex() : committedIndex;
        long told = Math.min(index, durable.lastIndex());
        if (told > toldIndex) {
            toldIndex = told;
            listener.committed(told);
        }
        if (isStarting) {
            isLeadingTold = true;
            toldTerm = leadingTerm;
            listener.leaderStarted(leadingTerm);
        }
    }

    /**
     * Whether this log is whole and nothing else is under way. A leader that starts has committed
     * the first frame of its term, and all before it. One that goes on in its term, since nobody
     * took over, may have proposed more before.
     */
    private boolean isAllCommitted(LogBounds durable) {
        return toldTerm == leadingTerm
                ? underWay == 0 && durable.lastIndex() >= committedIndex
                : durable.lastTerm().value() == leadingTerm;
    }

    private synchronized long toldIndex() {
        return toldIndex;
    }

    @Override
    public Set<NodeId> missingAtElection() {
        return member.missingAtElection();
    }

    private synchronized boolean isLeading() {
        return isLeadingTold;
    }

    @Override
    public @Nullable NodeId leader() {
        return member.leader();
    }

    @Override
    public Set<NodeId> holding(long index) {
        return held(member.changes().known().voters().stream())
                .filter(voter -> voter.getValue() >= index)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public Map<NodeId, Long> followers() {
        return held(member.changes().known().all())
                .filter(holder -> !holder.getKey().equals(options.self().node()))
                .filter(follower -> follower.getValue() > 0)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Each with how far it has the log, as this leader knows: all that this has, or 0. */
    private Stream<Map.Entry<NodeId, Long>> held(Stream<RaftMember> members) {
        return isLeading()
                ? members.map(
                        each ->
                                Map.entry(
                                        each.node(),
                                        each.equals(options.self())
                                                ? Long.MAX_VALUE
                                                : member.heldBy(each)))
                : Stream.empty();
    }

    @Override
    public @Nullable RaftMembers members() {
        return isLeading() ? member.changes().members() : null;
    }

    @Override
    public void change(RaftMembers members) {
        member.changes().change(members);
    }

    // --- from SOFAJRaft

    @Override
    public void onApply(Iterator entries) {
        long last = 0;
        while (entries.hasNext()) {
            last = entries.getIndex();
            if (entries.done() instanceof Proposal proposal) {
                proposal.applied(last);
            }
            entries.next();
        }
        committed(last);
    }

    @Override
    public void onLeaderStart(long term) {
        super.onLeaderStart(term);
        synchronized (this) {
            leadingTerm = term;
        }
        advance();
    }

    @Override
    public void onLeaderStop(Status status) {
        super.onLeaderStop(status);
        synchronized (this) {
            stopLeading();
        }
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        NodeId leader = PeerIds.node(context.getLeaderId().getEndpoint());
        synchronized (this) {
            listener.following(leader, context.getTerm());
        }
    }

    /** What is not in this log yet must not be marked: after a power cut it may be missing. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        SnapshotMeta now = writer.getCurrentMeta();
        if (now.getLastIncludedIndex() <= frames.durable().lastIndex()) {
            mark.keep(now);
        }
        done.run(new Status(RaftError.EAGAIN, "It is only marked"));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return true;
    }

    @Override
    public void onError(RaftException error) {
        listener.failed(
                new WaystationException(
                        Category.FATAL,
                        "Raft group "
                                + options.name()
                                + " has stopped on this node: "
                                + error.getMessage(),
                        error));
    }

    @Override
    public void stand(boolean isStanding) {
        member.stand(isStanding);
    }

    @Override
    public void close() {
        member.close();
    }
}
