package io.waystation.controller.protocol;

import io.waystation.controller.Allowance;
import io.waystation.controller.Configuration;
import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.Election.Times;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.GroupCommand.ChangeStrategy;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.GroupCommand.Reaffirm;
import io.waystation.controller.MasterLease;
import io.waystation.controller.protocol.Message.Answer;
import io.waystation.controller.protocol.Message.HandOverOrder;
import io.waystation.controller.protocol.Message.ReplicaBeat;
import io.waystation.controller.protocol.Message.SelfElected;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.ReplicaIdentity;
import io.waystation.spi.mastership.ReplicaReport;
import io.waystation.spi.mastership.SelfElectedReplica;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One life of one replica of this node. Everything but the lease belongs to the node's executor.
 */
final class ReplicaMastership implements Mastership {
    /** How long a hand-over may take before this replica goes on as master. */
    private static final long HAND_OVER_NS = 2_000_000_000;

    /** How long writes wait for a hand-over; well below the send timeout of clients. */
    private static final long WRITE_PAUSE_NS = 1_000_000_000;

    /** Options that the broker obeys, whatever the strategy does. */
    private static final Set<String> UNDER_EACH_STRATEGY =
            Set.of(GroupOptions.RETENTION_HOURS, GroupOptions.RETENTION_BYTES);

    private final Life life;
    private final NodeMastership node;
    private @Nullable ReplicaReport report;
    private @Nullable Consumer<GroupDecision> listener;
    private @Nullable GroupDecision latest;
    private @Nullable Pending pending;

    /** That the replica obeys. */
    private Map<String, String> options;

    /** Of a strategy that elects by itself. */
    private volatile @Nullable SelfElectedReplica selfElected;

    /** Whether it gives its mastership away since it will take no more part. */
    private volatile boolean isStopping;

    private volatile boolean isVerified = true;

    private final Object leaseLock = new Object();
    private @Nullable MasterLease lease;
    private Allowance allowance = new Allowance();
    private boolean isBeatAsked;
    private Term leaseTerm = Term.NONE;
    private boolean hasGivenUp;

    /**
     * When the hand-over was requested; kept after its success, as the replica steps down later.
     */
    private volatile @Nullable Long pausedNs;

    private boolean hasLeft;

    /**
     * What is known of it when it begins.
     *
     * @param start tells it from others
     */
    record Life(
            GroupName group,
            NodeId node,
            ReplicaIdentity identity,
            Supplier<LogEnd> logEnd,
            Map<String, String> ownOptions,
            long start) {}

    /**
     * What is asked for until there is a newer decision.
     *
     * @param untilNs monotonic; from then on the master only wants to be confirmed anew. {@link
     *     Long#MAX_VALUE} for never
     */
    private record Pending(GroupCommand command, long version, long untilNs) {}

    ReplicaMastership(Life life, NodeMastership node) {
        this.life = life;
        this.node = node;
        this.options = life.ownOptions();
    }

    GroupName group() {
        return life.group();
    }

    // --- for the replica, on any thread

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        node.executor()
                .execute(
                        () -> {
                            Check.that(listener == null, "a replica joins twice");
                            report = new ReplicaReport(life.identity(), end);
                            listener = decisions;
                            if (!hasLeft()) {
                                node.joined(this);
                            }
                        });
    }

    @Override
    public void setVerified(boolean verified) {
        isVerified = verified;
    }

    @Override
    public void takeOrders(SelfElectedReplica replica) {
        selfElected = replica;
        node.executor()
                .execute(
                        () -> {
                            if (!hasLeft()) {
                                node.ordered(this);
                            }
                        });
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        AlterInSync command =
                new AlterInSync(
                        life.group(), life.node(), expected.term(), expected.version(), inSync);
        node.executor()
                .execute(
                        () -> {
                            if (latest != null && latest.version() == expected.version()) {
                                ask(new Pending(command, expected.version(), Long.MAX_VALUE));
                            }
                        });
    }

    @Override
    public long leaseUntilNs(Term term) {
        synchronized (leaseLock) {
            return lease != null && !hasGivenUp && leaseTerm.equals(term)
                    ? lease.untilNs(node.ports().moment())
                    : Long.MIN_VALUE;
        }
    }

    @Override
    public boolean covers(Term term, long position) {
        boolean isShort;
        long limit;
        synchronized (leaseLock) {
            if (lease == null || !leaseTerm.equals(term)) {
                return false;
            }
            limit = lease.limit();
            isShort = !isBeatAsked && Allowance.isShort(limit, position);
            isBeatAsked |= isShort;
        }
        if (isShort) {
            node.executor().execute(node::beatSoon);
        }
        return position <= limit;
    }

    @Override
    public boolean handOver() {
        SelfElectedReplica replica = selfElected;
        if (replica != null) {
            replica.handOver(null);
            return true;
        }
        synchronized (leaseLock) {
            if (lease == null) {
                return false;
            }
        }
        isStopping = true;
        return node.executor().execute(this::handOverToNext);
    }

    @Override
    public boolean isHandingOver() {
        Long sinceNs = pausedNs;
        return sinceNs != null
                && node.environment().clock().monotonicNs() - sinceNs < WRITE_PAUSE_NS;
    }

    private void handOverToNext() {
        GroupDecision now = latest;
        if (now != null) {
            now.members().keySet().stream()
                    .filter(member -> now.inSync().contains(member) && !now.isMaster(member))
                    .filter(member -> Configuration.aversion(now.options(), member) == 0)
                    .findFirst()
                    .ifPresent(
                            next -> handOver(new HandOverOrder(life.group(), now.version(), next)));
        }
    }

    @Override
    public void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
        HandOverOrder order = new HandOverOrder(life.group(), expected.version(), successor);
        node.executor().execute(() -> handOver(order, () -> common));
    }

    @Override
    public void changeStrategy(NextEra next) {
        node.executor()
                .execute(
                        () ->
                                node.request(
                                        new ChangeStrategy(
                                                life.group(),
                                                life.node(),
                                                latest == null ? 0 : latest.version(),
                                                next)));
    }

    @Override
    public void serves(Term term) {
        long now = node.environment().clock().wallMs();
        SelfElectedReplica replica = selfElected;
        long lost =
                replica == null
                        ? 0
                        : now - TimeUnit.NANOSECONDS.toMillis(replica.withoutMasterNs());
        node.tell(
                life.group(),
                Election.served(
                        term,
                        life.node(),
                        replica == null ? Cause.UNKNOWN : Cause.REPLICAS,
                        new Times(lost, lost, 0, now)));
    }

    @Override
    public void cutOff(Term term, long messages) {
        node.tell(life.group(), Election.cutOff(term, life.node(), messages));
    }

    @Override
    public void leave() {
        synchronized (leaseLock) {
            hasLeft = true;
            lease = null;
        }
        node.executor().execute(() -> node.left(this));
    }

    private boolean hasLeft() {
        synchronized (leaseLock) {
            return hasLeft;
        }
    }

    // --- for the node

    /** What this replica has to say in the next beat; what waits for a decision is asked again. */
    ReplicaBeat beat(long number) {
        askAgain();
        // Before the log end, so that a verified replica never reports an older one.
        Map<String, String> reported = isVerified ? options : withUnverifiedMark();
        LogEnd end = life.logEnd().get();
        Term masterIn = null;
        long limit = end.position();
        synchronized (leaseLock) {
            if (lease != null) {
                masterIn = leaseTerm;
                limit = allowance.ask(options.getOrDefault(GroupOptions.STRATEGY, ""), limit);
                lease.send(number, node.ports().moment(), limit);
                isBeatAsked = false;
            }
        }
        return new ReplicaBeat(
                life.group(),
                life.start(),
                Objects.requireNonNull(report),
                masterIn,
                latest == null ? 0 : latest.version(),
                end,
                reported,
                limit);
    }

    private Map<String, String> withUnverifiedMark() {
        Map<String, String> marked = new TreeMap<>(options);
        marked.put(ReplicaBeat.UNVERIFIED, "true");
        return marked;
    }

    /**
     * What a replica that elects by itself tells and asks. It goes by another strategy only in
     * another life.
     */
    SelfElected question() {
        SelfElectedReplica replica = Objects.requireNonNull(selfElected);
        Map<String, String> obeyed = new TreeMap<>(options);
        obeyed.keySet().retainAll(UNDER_EACH_STRATEGY);
        obeyed.put(
                GroupOptions.STRATEGY, life.ownOptions().getOrDefault(GroupOptions.STRATEGY, ""));
        return new SelfElected(life.group(), List.copyOf(replica.members()), obeyed)
                .withEnd(life.logEnd().get());
    }

    void want(GroupWish wish) {
        options = over(wish.options());
        Objects.requireNonNull(selfElected).want(wish);
    }

    void told(NodeId voter, long beat, Answer answer) {
        if (answer.start() != life.start()) {
            return;
        }
        synchronized (leaseLock) {
            if (lease != null && leaseTerm.equals(answer.confirmedIn())) {
                lease.confirm(beat, voter);
            }
        }
        GroupDecision news = answer.news();
        if (news != null && (latest == null || news.version() > latest.version())) {
            decided(news);
        }
    }

    void changeVoters(Set<NodeId> voters) {
        synchronized (leaseLock) {
            if (lease != null) {
                lease.change(voters);
            }
        }
    }

    private void decided(GroupDecision decision) {
        if (isStopping && latest != null && !latest.term().equals(decision.term())) {
            isStopping = false;
            node.tell(life.group(), Election.because(decision.term(), Cause.STOPPED));
        }
        latest = decision;
        options = over(decision.options());
        pending = null;
        if (hasLeft() || listener == null) {
            return;
        }
        if (updateLease(decision)) {
            node.beatSoon();
        }
        listener.accept(decision);
    }

    /** What the document says over the node's own settings. */
    private Map<String, String> over(Map<String, String> document) {
        Map<String, String> all = new TreeMap<>(life.ownOptions());
        all.putAll(document);
        return all;
    }

    /** Whether there is a new lease to be confirmed. */
    private boolean updateLease(GroupDecision decision) {
        synchronized (leaseLock) {
            hasGivenUp = false;
            if (hasLeft || !decision.isMaster(life.node())) {
                lease = null;
                return false;
            }
            pausedNs = null;
            boolean isNew = lease == null || !leaseTerm.equals(decision.term());
            if (isNew) {
                lease = new MasterLease(node.times(), node.voters());
                allowance = new Allowance();
                leaseTerm = decision.term();
            }
            return isNew;
        }
    }

    /**
     * Gives up the lease first: under the present decision there is none any more, whatever becomes
     * of the request. It goes on to beat, so that nobody is elected meanwhile.
     */
    void handOver(HandOverOrder order) {
        SelfElectedReplica replica = selfElected;
        if (replica != null) {
            replica.handOver(order.candidate());
        } else {
            handOver(order, life.logEnd());
        }
    }

    /**
     * @param required supplies, once the lease is given up, the log end that the candidate needs
     */
    private void handOver(HandOverOrder order, Supplier<LogEnd> required) {
        GroupDecision now = latest;
        boolean isUnderWay = pending != null && pending.command() instanceof HandOver;
        if (isUnderWay
                || now == null
                || now.version() != order.version()
                || !now.isMaster(life.node())
                || !now.inSync().contains(order.candidate())) {
            return;
        }
        synchronized (leaseLock) {
            pausedNs = node.environment().clock().monotonicNs();
            hasGivenUp = true;
        }
        HandOver command =
                new HandOver(
                        life.group(),
                        life.node(),
                        now.term(),
                        now.version(),
                        order.candidate(),
                        required.get());
        ask(
                new Pending(
                        command,
                        now.version(),
                        node.ports().moment().monotonicNs() + HAND_OVER_NS));
    }

    private void ask(Pending asked) {
        pending = asked;
        node.request(asked.command());
    }

    private void askAgain() {
        if (pending == null) {
            return;
        }
        boolean isOver =
                pending.untilNs() != Long.MAX_VALUE
                        && node.ports().moment().monotonicNs() - pending.untilNs() >= 0;
        if (isOver) {
            Reaffirm reaffirm = new Reaffirm(life.group(), pending.version());
            pending = new Pending(reaffirm, pending.version(), Long.MAX_VALUE);
        }
        node.request(pending.command());
    }
}
