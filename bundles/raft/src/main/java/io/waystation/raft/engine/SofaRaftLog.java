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

import io.waystation.internal.replication.AdoptedLog;
import io.waystation.internal.transport.NodeTransport;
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
import io.waystation.raft.storage.PositionedRecordCodec;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Raft member whose log the caller owns. A leader can commit an entry on a majority that does not
 * include itself, so an index is reported only when it is both committed and durable in the local
 * log.
 */
final class SofaRaftLog extends StateMachineAdapter implements RaftLog {
    /**
     * The minimum number of frames between saves of the commit index. Replaying fewer frames at
     * startup is cheap.
     */
    private static final int COMMIT_MARK_INTERVAL_FRAMES = 100_000;

    private static final long NOT_LEADING = 0;

    /**
     * The prefix of the group's name, which distinguishes its transport channel from those of other
     * kinds of Raft group. SOFAJRaft requires a name to start with a letter.
     */
    private static final String PREFIX = "log";

    private final RaftLogOptions options;
    private final RaftLogListener listener;
    private final OwnedFrames frames;
    private final CommittedMark mark;
    private final SofaMember member;

    private long committedIndex;
    private long reportedIndex;

    /** The term in which SOFAJRaft reports this member as the leader, or {@link #NOT_LEADING}. */
    private long leadingTerm = NOT_LEADING;

    /** Whether the listener has been notified that this member is the leader. */
    private boolean isLeadershipReported;

    /** The term of the last {@link RaftLogListener#leaderStarted} call. */
    private long reportedTerm = NOT_LEADING;

    private int inFlight;

    /** The leader according to SOFAJRaft's callbacks. Querying it would wait for a vote's fsync. */
    private volatile @Nullable NodeId leader;

    SofaRaftLog(
            RaftLogOptions options,
            RaftLogListener listener,
            NodeTransport transport,
            long recoveryWaitMs) {
        this.options = options;
        this.listener = listener;
        MessageLog log = options.log();
        boolean isFounder = options.self().number() == 0;
        Configuration voters = isFounder ? PeerIds.of(options.voters()) : new Configuration();
        this.frames =
                new OwnedFrames(
                        log, options.baseTerm(), this::notifyListener, listener::beforeTruncate);
        this.mark =
                new CommittedMark(log, voters.getPeers().stream().map(PeerId::toString).toList());
        LogMetaVotes votes = new LogMetaVotes(log.meta());
        boolean isNew = MemberNumber.of(log.meta(), options.baseTerm()).isEmpty();
        if (isNew) {
            initializeLog(votes);
        }
        this.member =
                new SofaMember(
                        new SofaMember.Setup(
                                PREFIX + options.baseTerm().generation() + "-" + options.name(),
                                options.self(),
                                voters,
                                options.times(),
                                "mark",
                                COMMIT_MARK_INTERVAL_FRAMES,
                                new InheritedLogGuard(log, frames, this::reportedIndex, listener),
                                new VoteGate(
                                        options.name(),
                                        !isNew && votes.hasStoredTerm(),
                                        recoveryWaitMs,
                                        System::nanoTime)),
                        new GroupServices(
                                new MessageLogStorage(log, new PositionedRecordCodec(), frames),
                                votes,
                                mark),
                        this,
                        transport);
        committed(mark.index());
        if (isNew && isFounder && !options.baseTerm().equals(Term.NONE)) {
            member.electEarly();
        }
    }

    /**
     * Initializes the log for this member. The member number is stored last, so that the next start
     * repeats the initialization if a crash interrupts it.
     */
    private void initializeLog(LogMetaVotes votes) {
        MessageLog log = options.log();
        Term baseTerm = options.baseTerm();
        long last = log.bounds().lastIndex();
        boolean isFirstEpoch = baseTerm.equals(Term.NONE);
        Optional<Term> adopted =
                AdoptedLog.lastTerm(log.meta()).filter(term -> term.compareTo(baseTerm) >= 0);
        if (isFirstEpoch && options.self().number() == 0 && adopted.isEmpty()) {
            Check.input(last == 0, "The log was not written by a member of a Raft group");
            // Store the member number now. The other members already count this one as a voter, and
            // it may stop before its first vote.
            MemberNumber.save(log.meta(), baseTerm, 0);
            return;
        }
        if (last > 0) {
            // If the group has used Raft from the start, any existing frames were copied from
            // another member's log and are all committed.
            mark.initialize(isFirstEpoch ? last : options.committedIndex());
        }
        votes.setTerm(adopted.orElse(baseTerm).value());
        MemberNumber.save(log.meta(), baseTerm, options.self().number());
    }

    @Override
    public void propose(long term, BatchRecord record) {
        synchronized (this) {
            if (term != leadingTerm || !isLeadershipReported || !listener.isUpToDate()) {
                throw new WaystationException(
                        Category.RETRY, "This node is not the leader in term " + term);
            }
            if (inFlight == SofaMember.PROPOSALS_MAX) {
                throw new WaystationException(Category.RETRY, inFlight + " records are in flight");
            }
            inFlight++;
        }
        member.apply(record.bytes(), new Proposal(this::onProposalComplete), term);
    }

    /**
     * Handles the outcome of a proposal. After a failure, no later record of the same term can
     * commit, because its position would not continue the log. The outcome of the failed record is
     * also unknown, so this member steps down as leader.
     */
    private void onProposalComplete(long index, @Nullable WaystationException failure) {
        boolean isTermOver;
        synchronized (this) {
            inFlight--;
            committedIndex = Math.max(committedIndex, index);
            isTermOver = failure != null && isLeadershipReported;
            if (isTermOver) {
                stopLeading();
            }
        }
        if (isTermOver) {
            boolean _ = member.handOver(null);
        } else if (failure != null) {
            notifyListener();
        }
    }

    @Override
    public boolean handOver(@Nullable NodeId to) {
        return member.handOver(to);
    }

    private void stopLeading() {
        leadingTerm = NOT_LEADING;
        isLeadershipReported = false;
        listener.leaderStopped();
    }

    private void committed(long index) {
        synchronized (this) {
            committedIndex = Math.max(committedIndex, index);
        }
        notifyListener();
    }

    /**
     * Notifies the listener of a new commit index and, if not yet reported, that this member has
     * become the leader. The lock keeps the notifications in order.
     */
    private synchronized void notifyListener() {
        LogBounds durable = frames.durable();
        boolean isStarting =
                leadingTerm != NOT_LEADING && !isLeadershipReported && isAllCommitted(durable);
        long index = isStarting ? durable.lastIndex() : committedIndex;
        long reportable = Math.min(index, durable.lastIndex());
        if (reportable > reportedIndex) {
            reportedIndex = reportable;
            listener.committed(reportable);
        }
        if (isStarting) {
            isLeadershipReported = true;
            reportedTerm = leadingTerm;
            listener.leaderStarted(leadingTerm);
        }
    }

    /**
     * Returns whether the leader's entire log is committed and locally durable, with no proposal in
     * flight. For a new leader, this holds once the first frame of its term is durable, because
     * that frame and all earlier ones are already committed. A leader that resumes its term after a
     * failed leadership transfer must also wait for its pending proposals.
     */
    private boolean isAllCommitted(LogBounds durable) {
        return reportedTerm == leadingTerm
                ? inFlight == 0 && durable.lastIndex() >= committedIndex
                : durable.lastTerm().value() == leadingTerm;
    }

    private synchronized long reportedIndex() {
        return reportedIndex;
    }

    @Override
    public Set<NodeId> missingAtElection() {
        return member.missingAtElection();
    }

    private synchronized boolean isLeading() {
        return isLeadershipReported;
    }

    @Override
    public @Nullable NodeId leader() {
        return leader;
    }

    @Override
    public Set<NodeId> replicatedTo(long index) {
        return matchIndexes(member.changes().lastKnown().voters().stream())
                .filter(voter -> voter.getValue() >= index)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public Map<NodeId, Long> followers() {
        return matchIndexes(member.changes().lastKnown().all())
                .filter(holder -> !holder.getKey().equals(options.self().node()))
                .filter(follower -> follower.getValue() > 0)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /**
     * Maps each member to its match index, which is 0 if unknown and {@code Long.MAX_VALUE} for
     * this member. The stream is empty unless this member is the leader.
     */
    private Stream<Map.Entry<NodeId, Long>> matchIndexes(Stream<RaftMember> members) {
        return isLeading()
                ? members.map(each ->
                        Map.entry(
                                each.node(),
                                each.equals(options.self())
                                        ? Long.MAX_VALUE
                                        : member.matchIndex(each)))
                : Stream.empty();
    }

    @Override
    public @Nullable RaftMembers members() {
        return isLeading() ? member.changes().members() : null;
    }

    @Override
    public void changeMembers(RaftMembers members) {
        member.changes().change(members);
    }

    // The methods below are SOFAJRaft's callbacks.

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
        leader = options.self().node();
        synchronized (this) {
            leadingTerm = term;
        }
        notifyListener();
    }

    @Override
    public void onLeaderStop(Status status) {
        super.onLeaderStop(status);
        leader = null;
        synchronized (this) {
            stopLeading();
        }
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        NodeId followed = PeerIds.node(context.getLeaderId().getEndpoint());
        leader = followed;
        synchronized (this) {
            listener.following(followed, context.getTerm());
        }
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        leader = null;
    }

    /**
     * Saves the commit index instead of a snapshot. The index is saved only if its frame is durable
     * locally, because the frame could otherwise be missing after a power failure.
     */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        SnapshotMeta now = writer.getCurrentMeta();
        if (now.getLastIncludedIndex() <= frames.durable().lastIndex()) {
            mark.save(now);
        }
        done.run(new Status(RaftError.EAGAIN, "It is only marked"));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return true;
    }

    @Override
    public void onError(RaftException error) {
        leader = null;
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
    public void setElectable(boolean isElectable) {
        member.setElectable(isElectable);
    }

    @Override
    public void close() {
        member.close();
    }
}
