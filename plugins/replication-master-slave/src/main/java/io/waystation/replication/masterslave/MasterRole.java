package io.waystation.replication.masterslave;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.replication.masterslave.Message.Accept;
import io.waystation.replication.masterslave.Message.Ack;
import io.waystation.replication.masterslave.Message.Follow;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.replication.ReplicaContext;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The master role for one term. After the election it commits the existing log, and then accepts
 * and replicates records until the role ends. Confined to the group's executor.
 */
final class MasterRole implements Role {
    private static final long NOT_STARTED = Long.MAX_VALUE;

    private final ReplicaContext context;
    private final LocalLog log;
    private final AckMode defaultAckMode;
    private final AckTracker acks;
    private final Term term;
    private final boolean isLossless;
    private final InSyncSet inSync;
    private final LagTracker lag;
    private final LateReplicas late;
    private final FollowerFeed feed;
    private final Map<NodeId, Follower> followers = new TreeMap<>();

    /** The index of the last frame written by {@link TermStart}, or {@link #NOT_STARTED}. */
    private long startIndex = NOT_STARTED;

    private WriteQuorum quorum;
    private long committedIndex;
    private boolean isActive;
    private boolean wasFenced;
    private boolean hasLeft;

    /**
     * Creates the role.
     *
     * @param defaultAckMode the acknowledgement mode to use if a decision names no strategy
     * @param election the decision that made this node the master
     * @param disconnectedNodes the nodes that are known to be disconnected
     * @param isLossless the result of {@link LosslessElectionTracker#isLossless} for this term
     */
    MasterRole(
            ReplicaContext context,
            LocalLog log,
            AckMode defaultAckMode,
            GroupDecision election,
            Set<NodeId> disconnectedNodes,
            boolean isLossless) {
        this.isLossless = isLossless;
        this.context = context;
        this.log = log;
        this.defaultAckMode = defaultAckMode;
        this.acks = new AckTracker(defaultAckMode.overriddenBy(election));
        this.quorum = WriteQuorum.of(context.ports().options(), election);
        this.term = election.term();
        this.inSync = new InSyncSet(context.ports().mastership(), election);
        this.lag = new LagTracker(lagMaxNs());
        this.late = new LateReplicas(context, log, inSync);
        this.feed = new FollowerFeed(context, log, term, () -> committedIndex);
        disconnectedNodes.forEach(node -> follower(node).disconnect());
    }

    private long lagMaxNs() {
        return TimeUnit.MILLISECONDS.toNanos(quorum.options().inSyncLagMs());
    }

    Term term() {
        return term;
    }

    @Override
    public void start() {
        late.inviteAll();
        startTerm();
        updateInSyncSet();
    }

    /**
     * Writes the first frames of the term, unless they are already written or must be delayed.
     * Committing them also commits the existing log.
     */
    private void startTerm() {
        if (startIndex != NOT_STARTED || late.delaysStart()) {
            return;
        }
        try {
            List<LogFrame> first = TermStart.write(context, log, inSync.confirmed());
            startIndex = first.getLast().index();
            replicate(first);
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
        }
    }

    /**
     * Checks that this master can accept a write in the given term.
     *
     * @throws WaystationException ({@code RETRY}) if it cannot currently provide its
     *     acknowledgement guarantee, or if its log has reached the reserved position limit
     */
    void checkWritable(Term inTerm) {
        checkGuarantee(inTerm);
        if (!isReserved(log.bounds().endPosition())) {
            throw notReserved();
        }
    }

    private boolean isReserved(long position) {
        return position < inSync.confirmed().reach().limit();
    }

    private static WaystationException notReserved() {
        return new WaystationException(
                Category.RETRY,
                "the master is waiting for the controller to reserve log positions");
    }

    private void checkGuarantee(Term inTerm) {
        if (!isActive || !inTerm.equals(term) || late.isYielding()) {
            throw new WaystationException(Category.RETRY, "Not master in term " + inTerm);
        }
        checkQuorum(inSync.confirmed().inSync());
        checkQuorum(inSync.next());
        if (isFenced()) {
            throw new WaystationException(Category.RETRY, noLeaseMessage());
        }
    }

    /** Appends and replicates a record, or throws as {@link #checkWritable} does. */
    void propose(Term inTerm, BatchRecord record) {
        checkGuarantee(inTerm);
        // An offset gap record may pass the position limit, because it contains no message. The
        // controller raises the limit after such a record.
        if (!isReserved(record.endPosition()) && !record.contains(EntryKind.HOLE)) {
            throw notReserved();
        }
        long index = log.lastIndex() + 1;
        List<LogFrame> frames =
                List.of(new LogFrame(index, term, FrameKind.RECORD, record.bytes()));
        log.append(frames);
        acks.proposed(index, record.endPosition());
        replicate(frames);
    }

    /**
     * Sends new frames to the slaves before the local fsync starts, so that all replicas write in
     * parallel.
     */
    private void replicate(List<LogFrame> appended) {
        followers.values().forEach(follower -> feed.sendAppended(follower, appended));
        log.fsync();
    }

    /**
     * Applies a new controller decision for the current term. Its options also apply to the records
     * that are not yet acknowledged.
     */
    void applyDecision(GroupDecision decision) {
        boolean hadQuorum = refusal(inSync.confirmed().inSync()) == null;
        inSync.confirm(decision);
        late.update();
        followers.keySet().retainAll(decision.members().keySet());
        quorum = WriteQuorum.of(context.ports().options(), decision);
        acks.changeMode(defaultAckMode.overriddenBy(decision), log.lastIndex());
        lag.lagMaxNs(lagMaxNs());
        String refusal = refusal(decision.inSync());
        if (isActive && hadQuorum && refusal != null) {
            context.listener().onDoubt(refusal);
        }
        updateZoneAlarm();
        updateInSyncSet();
        advanceCommit();
    }

    @Override
    public void receive(NodeId from, Message message) {
        if (!message.term().equals(term) || !isMember(from)) {
            return;
        }
        Follower follower = follower(from);
        if (message instanceof Hello hello) {
            try {
                onHello(follower, hello);
            } catch (StoreDamagedException e) {
                // If this master finds its log damaged before it starts serving, make the error
                // fatal. Otherwise it would shrink the in-sync set, removing replicas that could
                // take over without data loss.
                boolean stops =
                        !isActive && inSync.contains(from) && hello.index() >= log.appliedIndex();
                throw stops
                        ? new StoreDamagedException(Category.FATAL, String.valueOf(e.getMessage()))
                        : e;
            }
        } else if (follower.isInSession(message.session())) {
            switch (message) {
                case Follow follow when !follower.isFollowing() -> onFollow(follower, follow);
                case Accept accept -> late.onOfferAccepted(follower);
                case Ack ack when follower.isFollowing() -> onAck(follower, ack);
                default -> {}
            }
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        follower(peer).disconnect();
        late.onDisconnected(peer);
        updateInSyncSet();
    }

    @Override
    public void onDurable() {
        advanceCommit();
    }

    @Override
    public void tick() {
        late.update();
        startTerm();
        lag.sample(context.environment().clock().monotonicNs(), log.lastIndex());
        inSync.sendProposal();
        updateInSyncSet();
        checkLease();
        advanceCommit();
        for (Follower follower : followers.values()) {
            if (follower.isFollowing()) {
                feed.sendPending(follower);
                if (follower.needsHeartbeat(committedIndex)) {
                    feed.sendHeartbeat(follower);
                }
            }
        }
    }

    @Override
    public boolean isIdle() {
        return isActive
                && committedIndex == log.lastIndex()
                && !inSync.isChanging()
                && !late.isYielding()
                && !wasFenced
                && followers.values().stream().allMatch(this::needsNothing);
    }

    private boolean needsNothing(Follower follower) {
        return inSync.contains(follower.node())
                ? follower.isFollowing() && follower.durableIndex() == committedIndex
                : !follower.isFollowing();
    }

    @Override
    public void leave() {
        hasLeft = true;
        late.close();
        updateZoneAlarm();
        if (isActive) {
            context.listener().onSlave(term, null);
        }
    }

    // The methods below replicate to the slaves.

    private Follower follower(NodeId node) {
        return followers.computeIfAbsent(node, Follower::new);
    }

    /** Returns the durable index of each slave that is following this master. */
    Map<NodeId, Long> followerIndexes() {
        return followers.values().stream()
                .filter(Follower::isFollowing)
                .collect(Collectors.toMap(Follower::node, Follower::durableIndex));
    }

    private boolean isMember(NodeId node) {
        return inSync.confirmed().members().containsKey(node);
    }

    private void onHello(Follower follower, Hello hello) {
        follower.startSession(hello.session(), hello.registration());
        late.onReturned(follower.node());
        long index = log.lastIndexUpTo(hello.index(), hello.indexTerm());
        Term indexTerm = log.termAt(index);
        if (indexTerm == null || log.isTrimmed(index + 1)) {
            feed.sendRebuild(follower);
        } else {
            late.respond(
                    follower,
                    hello,
                    new Probe(term, hello.session(), index, indexTerm, isLossless));
        }
    }

    private void onFollow(Follower follower, Follow follow) {
        follower.follow(follow.index(), follow.durableIndex());
        late.onFollowing(follower.node());
        startTerm();
        feed.sendPending(follower);
        advanceCommit();
    }

    private void onAck(Follower follower, Ack ack) {
        follower.acknowledge(ack.durableIndex());
        advanceCommit();
        if (!inSync.contains(follower.node())) {
            updateInSyncSet();
        }
        feed.sendPending(follower);
    }

    // The methods below maintain the in-sync set.

    /** Proposes a new in-sync set if a slave must be removed or has caught up. */
    private void updateInSyncSet() {
        if (inSync.isChanging() || hasLeft || late.isYielding()) {
            return;
        }
        Set<NodeId> next = new TreeSet<>(inSync.confirmed().inSync());
        for (NodeId node : inSync.confirmed().members().keySet()) {
            if (!node.equals(context.node())) {
                Follower follower = follower(node);
                if (next.contains(node) && shouldRemove(follower)) {
                    next.remove(node);
                } else if (!next.contains(node) && hasCaughtUp(follower)) {
                    next.add(node);
                }
            }
        }
        removeSlowSlaves(next);
        if (!next.equals(inSync.confirmed().inSync())) {
            inSync.propose(next);
        }
    }

    /**
     * Removes the slaves with slow disks that the group can spare. Those that have only just caught
     * up go first, so that two slow slaves do not take turns.
     */
    private void removeSlowSlaves(Set<NodeId> next) {
        List<NodeId> slow =
                next.stream()
                        .filter(context.ports().mastership()::isSlow)
                        .filter(node -> !inSync.contains(node) || holdsLease())
                        .sorted(Comparator.comparing(inSync::contains))
                        .toList();
        for (NodeId node : slow) {
            next.remove(node);
            if (!quorum.isMetBy(next)) {
                next.add(node);
            }
        }
    }

    /**
     * Returns whether a slave must leave the in-sync set because it is disconnected or lagging. An
     * active master without a lease removes no slave, because the master itself may be partitioned.
     * If it became the only in-sync replica, no other replica could be elected.
     */
    private boolean shouldRemove(Follower follower) {
        boolean isGone = follower.isDisconnected() && !late.isExpected(follower.node());
        boolean isOutOfSync = isGone || follower.durableIndex() < lag.dueIndex();
        return isOutOfSync && (!isActive || holdsLease());
    }

    /**
     * Returns whether a slave may join the in-sync set. It must have all committed frames and must
     * not be lagging. Its registration must also match the controller's, which shows that the
     * controller has seen its latest restart.
     */
    private boolean hasCaughtUp(Follower follower) {
        long registered = inSync.confirmed().registration(follower.node());
        return isActive
                && follower.isFollowing()
                && follower.registration() == registered
                && follower.durableIndex() >= committedIndex
                && follower.durableIndex() >= lag.lastSampledIndex();
    }

    private @Nullable String refusal(Set<NodeId> replicas) {
        return acks.mode() == AckMode.ALL_IN_SYNC ? quorum.refusal(replicas) : null;
    }

    private void checkQuorum(Set<NodeId> replicas) {
        String refusal = refusal(replicas);
        if (refusal != null) {
            throw new WaystationException(Category.RETRY, refusal);
        }
    }

    private void updateZoneAlarm() {
        GroupDecision decision = inSync.confirmed();
        boolean applies = !hasLeft && defaultAckMode.overriddenBy(decision) == AckMode.ALL_IN_SYNC;
        if (applies && !quorum.zones().isMetBy(decision.inSync())) {
            context.listener().alarms().raise(quorum.zones().alarm());
        } else {
            context.listener().alarms().clear(ZonePolicy.ALARM, "");
        }
    }

    // The methods below commit and acknowledge records.

    private void advanceCommit() {
        if (hasLeft) {
            return;
        }
        long index = log.durableIndex();
        Set<NodeId> required = inSync.requiredForCommit();
        for (NodeId node : required) {
            if (!node.equals(context.node())) {
                index = Math.min(index, follower(node).durableIndex());
            }
        }
        boolean mayCommit =
                index >= startIndex
                        && index > committedIndex
                        && (!isSoleReplica(required) || holdsLease())
                        && isWithinReservedLimit();
        if (mayCommit) {
            committedIndex = index;
            context.listener().onCommitted(index);
            if (!isActive) {
                isActive = true;
                log.markVerified();
                context.listener().onMaster(term);
                updateZoneAlarm();
            }
        }
        acknowledge();
    }

    /**
     * Acknowledges records under {@code async}, where producers wait only for the master's fsync.
     */
    private void acknowledge() {
        acks.committed(committedIndex);
        long durable = log.durableIndex();
        if (acks.hasDue(durable) && holdsLease() && isWithinReservedLimit()) {
            context.listener().onAcknowledged(acks.takeDue(durable));
        }
    }

    /**
     * Returns whether the end of this log is within the position limit that a majority of the
     * controller's voters has confirmed. The voters use that limit to estimate the data loss if
     * this master fails.
     */
    private boolean isWithinReservedLimit() {
        return context.ports().mastership().covers(term, log.bounds().endPosition());
    }

    private boolean isSoleReplica(Set<NodeId> required) {
        return required.size() == 1;
    }

    /**
     * Returns whether an acknowledgement requires a valid lease. This is the case when the master
     * does not wait for any slave, because the lease is then the only way to fence a deposed
     * master.
     */
    private boolean needsLease() {
        return acks.mode() == AckMode.MASTER_ONLY || isSoleReplica(inSync.requiredForCommit());
    }

    private boolean holdsLease() {
        long until = context.ports().mastership().leaseUntilNs(term);
        return until != Long.MIN_VALUE && context.environment().clock().monotonicNs() - until < 0;
    }

    /**
     * Returns whether writes must be refused because this master has no lease. They are refused if
     * acknowledgements require the lease. They are also refused if commits are stalled, because
     * this master is then probably partitioned and clients should not wait for it.
     */
    private boolean isFenced() {
        boolean isStuck = committedIndex < lag.dueIndex();
        return (isStuck || needsLease()) && !holdsLease();
    }

    /** Fails the in-flight writes when this master becomes fenced. */
    private void checkLease() {
        boolean isFencedNow = isActive && isFenced();
        if (isFencedNow && !wasFenced) {
            acks.clear();
            context.listener().onDoubt(noLeaseMessage());
        }
        wasFenced = isFencedNow;
    }

    private static String noLeaseMessage() {
        return "the master has no valid lease from the controller";
    }
}
