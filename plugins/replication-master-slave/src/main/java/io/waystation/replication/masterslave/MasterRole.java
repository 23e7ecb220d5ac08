package io.waystation.replication.masterslave;

import io.waystation.replication.masterslave.Message.Accept;
import io.waystation.replication.masterslave.Message.Ack;
import io.waystation.replication.masterslave.Message.Append;
import io.waystation.replication.masterslave.Message.Follow;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.replication.masterslave.Message.Rebuild;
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
import io.waystation.spi.replication.ZonePolicy;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Is master in one term: from the election, through the commit of the log that was there, to the
 * end. For the group's executor.
 */
final class MasterRole implements Role {
    private static final int MESSAGE_BYTES = 256 << 10;
    private static final long NOT_STARTED = Long.MAX_VALUE;

    private final ReplicaContext context;
    private final LocalLog log;
    private final Promise ownPromise;
    private final Answers answers;
    private final Term term;
    private final boolean isLossless;
    private final InSyncSet inSync;
    private final LagWatch lag;
    private final LateReplicas late;
    private final Map<NodeId, Follower> followers = new TreeMap<>();

    /** Of the last frame that starts the term. */
    private long startIndex = NOT_STARTED;

    private WriteQuorum quorum;
    private long committedIndex;
    private boolean isRuling;
    private boolean hasLapsed;
    private boolean hasLeft;

    /**
     * @param ownPromise that is given where decisions name no strategy
     * @param election by which this node is master
     * @param gone nodes whose connection is known to be gone
     * @param isLossless as {@link Succession#isLossless}
     */
    MasterRole(
            ReplicaContext context,
            LocalLog log,
            Promise ownPromise,
            GroupDecision election,
            Set<NodeId> gone,
            boolean isLossless) {
        this.isLossless = isLossless;
        this.context = context;
        this.log = log;
        this.ownPromise = ownPromise;
        this.answers = new Answers(ownPromise.unlessNamed(election));
        this.quorum = WriteQuorum.of(context.ports().options(), election);
        this.term = election.term();
        this.inSync = new InSyncSet(context.ports().mastership(), election);
        this.lag = new LagWatch(lagMaxNs());
        this.late = new LateReplicas(context, log, inSync);
        gone.forEach(node -> follower(node).disconnect());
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
        reconsider();
    }

    /** The log as it is commits when these first frames of the term do. */
    private void startTerm() {
        if (startIndex != NOT_STARTED || late.delaysStart()) {
            return;
        }
        try {
            List<LogFrame> first = TermStart.write(context, log, inSync.confirmed());
            startIndex = first.getLast().index();
            replicate();
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
        }
    }

    /**
     * @throws WaystationException ({@code RETRY}) when the promise could not be held
     */
    void checkWritable(Term inTerm) {
        if (!isRuling || !inTerm.equals(term) || late.isYielding()) {
            throw new WaystationException(Category.RETRY, "Not master in term " + inTerm);
        }
        checkQuorum(inSync.confirmed().inSync());
        checkQuorum(inSync.next());
        if (isFenced()) {
            throw new WaystationException(Category.RETRY, noLease());
        }
    }

    /** Appends and replicates a record, or throws as {@link #checkWritable} does. */
    void propose(Term inTerm, BatchRecord record) {
        checkWritable(inTerm);
        // A hole holds no message, so it may pass the limit; the controller then moves the limit.
        if (record.endPosition() >= inSync.confirmed().reach().limit()
                && !record.contains(EntryKind.HOLE)) {
            // It is moved on long before that, by any controller that still knows this master.
            throw new WaystationException(Category.RETRY, noLease());
        }
        long index = log.lastIndex() + 1;
        log.append(List.of(new LogFrame(index, term, FrameKind.RECORD, record.bytes())));
        answers.proposed(index, record.endPosition());
        replicate();
    }

    /** Slaves write while this log is forced. */
    private void replicate() {
        pumpAll();
        log.force();
    }

    /**
     * The controller has decided something else about this mastership. Options that come with it
     * hold for all that is not answered yet.
     */
    void decided(GroupDecision decision) {
        boolean wasEnough = refusal(inSync.confirmed().inSync()) == null;
        inSync.confirm(decision);
        late.update();
        followers.keySet().retainAll(decision.members().keySet());
        quorum = WriteQuorum.of(context.ports().options(), decision);
        answers.change(ownPromise.unlessNamed(decision), log.lastIndex());
        lag.lagMaxNs(lagMaxNs());
        String refusal = refusal(decision.inSync());
        if (isRuling && wasEnough && refusal != null) {
            context.listener().onDoubt(refusal);
        }
        updateZoneAlarm();
        reconsider();
        advance();
    }

    @Override
    public void receive(NodeId from, Message message) {
        if (!message.term().equals(term) || !isMember(from)) {
            return;
        }
        Follower follower = follower(from);
        if (message instanceof Hello hello) {
            try {
                greeted(follower, hello);
            } catch (StoreDamagedException e) {
                // Stop, rather than drop the replicas that could take over without a loss.
                boolean stops =
                        !isRuling && inSync.contains(from) && hello.index() >= log.appliedIndex();
                throw stops
                        ? new StoreDamagedException(Category.FATAL, String.valueOf(e.getMessage()))
                        : e;
            }
        } else if (follower.isInSession(message.session())) {
            switch (message) {
                case Follow follow when !follower.isFollowing() -> followed(follower, follow);
                case Accept accept -> late.accepted(follower);
                case Ack ack when follower.isFollowing() -> acknowledged(follower, ack);
                default -> {}
            }
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        follower(peer).disconnect();
        reconsider();
    }

    @Override
    public void durable() {
        advance();
    }

    @Override
    public void tick() {
        late.update();
        startTerm();
        lag.mark(context.environment().clock().monotonicNs(), log.lastIndex());
        inSync.ask();
        reconsider();
        checkLease();
        advance();
        for (Follower follower : followers.values()) {
            if (follower.isFollowing()) {
                pump(follower);
                heartbeat(follower);
            }
        }
    }

    @Override
    public void leave() {
        hasLeft = true;
        late.close();
        updateZoneAlarm();
        if (isRuling) {
            context.listener().onSlave(term, null);
        }
    }

    // --- slaves

    private Follower follower(NodeId node) {
        return followers.computeIfAbsent(node, Follower::new);
    }

    /** Up to which index the slaves that follow have the log. */
    Map<NodeId, Long> following() {
        return followers.values().stream()
                .filter(Follower::isFollowing)
                .collect(Collectors.toMap(Follower::node, Follower::durableIndex));
    }

    private boolean isMember(NodeId node) {
        return inSync.confirmed().members().containsKey(node);
    }

    private void greeted(Follower follower, Hello hello) {
        follower.greet(hello.session(), hello.registration());
        late.returned(follower.node());
        long index = log.lastIndexUpTo(hello.index(), hello.indexTerm());
        Term there = log.termAt(index);
        if (there == null || isGone(index + 1)) {
            send(follower.node(), new Rebuild(term, hello.session()));
        } else {
            late.respond(
                    follower, hello, new Probe(term, hello.session(), index, there, isLossless));
        }
    }

    /** Whether a frame was there and is no longer kept. */
    private boolean isGone(long index) {
        return index < log.bounds().firstIndex();
    }

    private void followed(Follower follower, Follow follow) {
        follower.follow(follow.index(), follow.durableIndex());
        late.followed(follower.node());
        startTerm();
        pump(follower);
        advance();
    }

    private void acknowledged(Follower follower, Ack ack) {
        follower.acknowledge(ack.durableIndex());
        advance();
        if (!inSync.contains(follower.node())) {
            reconsider();
        }
        pump(follower);
    }

    private void pumpAll() {
        followers.values().forEach(this::pump);
    }

    /** Sends what the slave lacks, as far as it may be under way. */
    private void pump(Follower follower) {
        long last = log.lastIndex();
        while (follower.isFollowing() && follower.nextIndex() <= last && follower.hasRoom()) {
            if (isGone(follower.nextIndex())) {
                send(follower.node(), new Rebuild(term, follower.session()));
                return;
            }
            List<LogFrame> frames = framesFrom(follower.nextIndex(), last);
            if (frames.isEmpty() || !send(follower, frames)) {
                return;
            }
            follower.sent(frames);
        }
    }

    /** As many as go into one message, at least one; none when the first is no longer kept. */
    private List<LogFrame> framesFrom(long index, long last) {
        List<LogFrame> frames = new ArrayList<>();
        int bytes = 0;
        LogFrame frame = intactFrame(index);
        while (frame != null
                && (frames.isEmpty() || bytes + frame.payload().remaining() <= MESSAGE_BYTES)) {
            frames.add(frame);
            bytes += frame.payload().remaining();
            frame = frame.index() < last ? intactFrame(frame.index() + 1) : null;
        }
        return frames;
    }

    /** Damage stalls one catch-up, not this master; the store reports it. */
    private @Nullable LogFrame intactFrame(long index) {
        try {
            return log.read(index);
        } catch (StoreDamagedException recorded) {
            return null;
        }
    }

    private void heartbeat(Follower follower) {
        send(follower, List.of());
    }

    private boolean send(Follower follower, List<LogFrame> frames) {
        return send(
                follower.node(),
                new Append(
                        term,
                        follower.session(),
                        follower.nextIndex() - 1,
                        committedIndex,
                        frames));
    }

    private boolean send(NodeId to, Message message) {
        return context.ports().transport().send(to, message.encode());
    }

    // --- the in-sync set

    /** Proposes another set when there is one that is better. */
    private void reconsider() {
        if (inSync.isChanging() || hasLeft || late.isYielding()) {
            return;
        }
        Set<NodeId> next = new TreeSet<>(inSync.confirmed().inSync());
        for (NodeId node : inSync.confirmed().members().keySet()) {
            if (!node.equals(context.node())) {
                Follower follower = follower(node);
                if (next.contains(node) && holdsBack(follower)) {
                    next.remove(node);
                } else if (!next.contains(node) && hasCaughtUp(follower)) {
                    next.add(node);
                }
            }
        }
        if (!next.equals(inSync.confirmed().inSync())) {
            inSync.propose(next);
        }
    }

    /**
     * A master whose connections let nothing in any more misses everybody. It has no lease then,
     * and leaves the set as it is: alone in it, nobody else could be elected.
     */
    private boolean holdsBack(Follower follower) {
        boolean isMissed = follower.isGone() || follower.durableIndex() < lag.dueIndex();
        return isMissed && (!isRuling || holdsLease());
    }

    /** Has all that is committed, in the life that the controller knows, and keeps up. */
    private boolean hasCaughtUp(Follower follower) {
        long registered = inSync.confirmed().registration(follower.node());
        return isRuling
                && follower.isFollowing()
                && follower.registration() == registered
                && follower.durableIndex() >= committedIndex
                && follower.durableIndex() >= lag.lastMarked();
    }

    private @Nullable String refusal(Set<NodeId> replicas) {
        return answers.promise() == Promise.ALL_IN_SYNC ? quorum.refusal(replicas) : null;
    }

    private void checkQuorum(Set<NodeId> replicas) {
        String refusal = refusal(replicas);
        if (refusal != null) {
            throw new WaystationException(Category.RETRY, refusal);
        }
    }

    private void updateZoneAlarm() {
        GroupDecision decision = inSync.confirmed();
        boolean applies = !hasLeft && ownPromise.unlessNamed(decision) == Promise.ALL_IN_SYNC;
        if (applies && !quorum.zones().isMetBy(decision.inSync())) {
            context.listener().alarms().raise(quorum.zones().alarm());
        } else {
            context.listener().alarms().clear(ZonePolicy.ALARM, "");
        }
    }

    // --- promises

    private void advance() {
        if (hasLeft) {
            return;
        }
        long index = log.durableIndex();
        Set<NodeId> needed = inSync.needed();
        for (NodeId node : needed) {
            if (!node.equals(context.node())) {
                index = Math.min(index, follower(node).durableIndex());
            }
        }
        boolean mayCommit =
                index >= startIndex
                        && index > committedIndex
                        && (!isAlone(needed) || holdsLease())
                        && isCovered();
        if (mayCommit) {
            committedIndex = index;
            context.listener().onCommitted(index);
            if (!isRuling) {
                isRuling = true;
                log.markVerified();
                context.listener().onMaster(term);
                updateZoneAlarm();
            }
        }
        acknowledge();
    }

    /** Under {@code async} producers wait for this log alone. */
    private void acknowledge() {
        answers.committed(committedIndex);
        long durable = log.durableIndex();
        if (answers.areDue(durable) && holdsLease() && isCovered()) {
            context.listener().onAcknowledged(answers.give(durable));
        }
    }

    /** Whether the voters know how much can be lost with this master: it is the first to know. */
    private boolean isCovered() {
        return context.ports().mastership().covers(term, log.bounds().endPosition());
    }

    private boolean isAlone(Set<NodeId> needed) {
        return needed.size() == 1;
    }

    /** Whether nothing but the lease keeps another master from being elected meanwhile. */
    private boolean needsLease() {
        return answers.promise() == Promise.MASTER_ALONE || isAlone(inSync.needed());
    }

    private boolean holdsLease() {
        long until = context.ports().mastership().leaseUntilNs(term);
        return until != Long.MIN_VALUE && context.environment().clock().monotonicNs() - until < 0;
    }

    /**
     * Whether there is no promise to give: without a lease where one is needed, and also where
     * nothing commits, since this is likely cut off then, and clients should not wait here.
     */
    private boolean isFenced() {
        boolean isStuck = committedIndex < lag.dueIndex();
        return (isStuck || needsLease()) && !holdsLease();
    }

    /** Who waits for a promise that hangs on the lease is told when it is over. */
    private void checkLease() {
        boolean isOver = isRuling && isFenced();
        if (isOver && !hasLapsed) {
            answers.forget();
            context.listener().onDoubt(noLease());
        }
        hasLapsed = isOver;
    }

    private static String noLease() {
        return "the master has no valid lease from the controller";
    }
}
