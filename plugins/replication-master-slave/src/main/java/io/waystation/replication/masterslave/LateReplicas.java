package io.waystation.replication.masterslave;

import io.waystation.internal.replication.RecoveryAlarms;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Invite;
import io.waystation.replication.masterslave.Message.Offer;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.replication.ReplicaContext;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Lets a new master check the replicas whose logs were not considered in its election. The master
 * may have restarted from an outdated disk. If one of these replicas has all of the master's
 * records and additional ones, the master hands over to it. Confined to the group's executor.
 */
final class LateReplicas {
    /**
     * How long a restarted master delays its first write, so that connected replicas can compare
     * their logs with its own.
     */
    private static final long START_DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * How long the master responds to a replica's {@link Hello} with a hand-over {@link Offer},
     * before it falls back to a plain {@link Probe}.
     */
    private static final long OFFER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long YIELD_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /** How long a replica that has reconnected gets to respond to the {@link Invite}. */
    private static final long INVITE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ReplicaContext context;
    private final LocalLog log;
    private final InSyncSet inSync;
    private final Term term;
    private final long electedNs;

    /**
     * The connected replicas outside the in-sync set whose logs a restarted master has not compared
     * yet.
     */
    private final Set<NodeId> uncompared = new TreeSet<>();

    /**
     * The in-sync replicas that did not take part in the election, because the wait for them timed
     * out.
     */
    private final Set<NodeId> missing = new TreeSet<>();

    /** The replicas that have been connected since they were invited. */
    private final Set<NodeId> invited = new TreeSet<>();

    private final Map<NodeId, Offered> offers = new HashMap<>();
    private @Nullable Successor successor;
    private boolean hasRaisedAlarms;

    /**
     * The latest hand-over offer to a replica, and the time of the first offer since that replica
     * last registered with the controller.
     */
    private record Offered(Offer offer, long registration, long firstNs) {}

    private record Successor(NodeId node, long registration, LogEnd common, long sinceNs) {}

    LateReplicas(ReplicaContext context, LocalLog log, InSyncSet inSync) {
        this.context = context;
        this.log = log;
        this.inSync = inSync;
        this.term = inSync.confirmed().term();
        this.electedNs = nowNs();
        if (!log.isVerified() && term.hasSkippedSince(log.bounds().lastTerm())) {
            missing.addAll(inSync.confirmed().inSync());
            missing.remove(context.node());
        }
    }

    /** Sends an {@link Invite} to every other member of the group, to announce this master. */
    void inviteAll() {
        // This master's log cannot be outdated after the group's first election or an unclean
        // election, because those elections have already considered every replica's log.
        boolean mayBeStale =
                !log.isVerified()
                        && log.lastIndex() > 0
                        && term.hasSameGeneration(log.bounds().lastTerm());
        for (NodeId node : inSync.confirmed().members().keySet()) {
            if (!node.equals(context.node()) && send(node, new Invite(term, 0))) {
                invited.add(node);
                if (mayBeStale && !inSync.contains(node)) {
                    uncompared.add(node);
                }
            }
        }
    }

    /**
     * Returns whether a replica may still respond to the invitation. Slaves send each other
     * nothing, so a new master cannot know otherwise that one which disconnected long ago is back.
     */
    boolean isExpected(NodeId node) {
        return invited.contains(node) && nowNs() - electedNs < INVITE_TIMEOUT_NS;
    }

    void onDisconnected(NodeId node) {
        invited.remove(node);
    }

    /**
     * Returns whether the master must delay writing the first frame of its term. The delay leaves
     * time for a hand-over, which after that write would require rebuilding this replica.
     */
    boolean delaysStart() {
        return isYielding() || (!uncompared.isEmpty() && nowNs() - electedNs < START_DELAY_NS);
    }

    /** Returns whether a hand-over is in progress, during which no record may be written. */
    boolean isYielding() {
        return successor != null;
    }

    /**
     * Responds to a replica's {@link Hello} with the given probe. If the replica's log may be ahead
     * of this master's, it sends a hand-over offer instead.
     */
    void respond(Follower follower, Hello hello, Probe probe) {
        if (successor != null && successor.node().equals(follower.node())) {
            return;
        }
        Offered before = offers.get(follower.node());
        long firstNs =
                before != null && before.registration() == hello.registration()
                        ? before.firstNs()
                        : nowNs();
        // An in-sync replica cannot be ahead in committed records once this master's log is
        // verified to be up to date.
        boolean mayBeAhead = !log.isVerified() || !inSync.contains(follower.node());
        Offer offer =
                mayBeAhead && nowNs() - firstNs < OFFER_TIMEOUT_NS ? offer(hello, probe) : null;
        if (offer != null) {
            offers.put(follower.node(), new Offered(offer, hello.registration(), firstNs));
        }
        send(follower.node(), offer == null ? probe : offer);
    }

    private @Nullable Offer offer(Hello hello, Probe probe) {
        // Do not offer a hand-over if the replica's extra records belong to an earlier term
        // generation. An unclean election has deliberately discarded those records.
        if (hello.index() <= probe.index() || !term.hasSameGeneration(hello.indexTerm())) {
            return null;
        }
        long position = log.bounds().endPosition();
        OptionalInt crc = log.crcOfRecordEndingAt(position, probe.index());
        return crc.isEmpty()
                ? null
                : new Offer(probe, position, crc.getAsInt(), log.lastIndex() > probe.index());
    }

    /**
     * Starts the hand-over to a replica that accepted the offer, unless the log has grown since the
     * offer.
     */
    void onOfferAccepted(Follower follower) {
        Offered offered = offers.get(follower.node());
        if (offered == null || isYielding()) {
            return;
        }
        Offer offer = offered.offer();
        Probe probe = offer.probe();
        if (follower.isInSession(offer.session())
                && offer.position() == log.bounds().endPosition()
                && (offer.isStarted() || probe.index() == log.lastIndex())) {
            LogEnd common = new LogEnd(probe.index(), probe.indexTerm(), offer.position());
            successor = new Successor(follower.node(), offered.registration(), common, nowNs());
            update();
        }
    }

    /**
     * Records that a replica follows this master, and therefore has nothing that the master lacks.
     */
    void onFollowing(NodeId node) {
        uncompared.remove(node);
    }

    /**
     * Records that an in-sync replica that missed the election has returned, and clears the alarm
     * about it.
     */
    void onReturned(NodeId node) {
        if (missing.remove(node)) {
            context.listener().alarms().clear(RecoveryAlarms.ELECTED_WITHOUT, node.value());
        }
    }

    /**
     * Advances a hand-over that is in progress, and updates the alarms about replicas that missed
     * the election. Must be called after each controller decision and on each timer tick.
     */
    void update() {
        GroupDecision decision = inSync.confirmed();
        List.copyOf(missing).stream()
                .filter(node -> !decision.members().containsKey(node))
                .forEach(this::onReturned);
        // Delay the alarms about missing replicas, so that the replicas that did take part in the
        // election have time to contact this master.
        if (!hasRaisedAlarms && nowNs() - electedNs >= START_DELAY_NS) {
            hasRaisedAlarms = true;
            missing.forEach(
                    node -> context.listener().alarms().raise(RecoveryAlarms.electedWithout(node)));
        }
        if (successor != null) {
            continueYield(decision, successor);
        }
    }

    private void continueYield(GroupDecision decision, Successor next) {
        if (decision.registration(next.node()) != next.registration()
                || nowNs() - next.sinceNs() >= YIELD_TIMEOUT_NS) {
            successor = null;
        } else if (inSync.contains(next.node())) {
            context.ports().mastership().yieldTo(decision, next.node(), next.common());
        } else if (!inSync.isChanging()) {
            Set<NodeId> larger = new TreeSet<>(decision.inSync());
            larger.add(next.node());
            inSync.propose(larger);
        }
    }

    /** Clears the alarms about replicas that missed the election. */
    void close() {
        List.copyOf(missing).forEach(this::onReturned);
    }

    private boolean send(NodeId to, Message message) {
        return context.ports().transport().send(to, message.encode());
    }

    private long nowNs() {
        return context.environment().clock().monotonicNs();
    }
}
