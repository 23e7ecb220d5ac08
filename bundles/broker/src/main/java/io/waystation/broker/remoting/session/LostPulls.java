package io.waystation.broker.remoting.session;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.Language;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Makes RocketMQ 4's push consumers repeat the pulls that were pending on a connection which a load
 * balancer has closed, or whose floating address has moved. They would wait 30 s for those pulls.
 *
 * <p>The protocol cannot cancel a pull. So such a consumer is told once for each of its topics that
 * it is no member of its group. It then releases its queues, and takes them again at the next
 * rebalance (docs/design/clients.md#floating-addresses-and-load-balancers). Thread-safe.
 */
final class LostPulls {
    /** An idle consumer commits its offsets every 5 s, and so connects at least twice. */
    private static final long RELEASE_NS = TimeUnit.SECONDS.toNanos(12);

    /** Outlasts the time for which a new master may withhold a member list. */
    private static final long KEEP_NS = TimeUnit.SECONDS.toNanos(40);

    private static final long REMINDER_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final GroupView view;
    private final NodeClock clock;
    private final BooleanSupplier servesMovingAddress;
    private final Map<String, Loss> losses = new ConcurrentHashMap<>();
    private volatile long remindedNs;

    /**
     * The members of one consumer group that may have lost their pulls.
     *
     * @param released how often each connection has been told to release a topic
     */
    private record Loss(
            long sinceNs,
            int topics,
            Map<String, Member> members,
            Map<RemotingChannel, Integer> released) {}

    /**
     * Creates the tracker of one replica.
     *
     * @param servesMovingAddress whether this is the master, and has a published or floating
     *     address
     */
    LostPulls(GroupView view, NodeClock clock, BooleanSupplier servesMovingAddress) {
        this.view = view;
        this.clock = clock;
        this.servesMovingAddress = servesMovingAddress;
    }

    /** Notes that members have lost their connection to the master. */
    void add(String group, ConsumerSession session, List<Member> members) {
        List<Member> affected = members.stream().filter(LostPulls::isAffected).toList();
        if (affected.isEmpty()
                || !servesMovingAddress.getAsBoolean()
                || !mayRebalance(group, session)) {
            return;
        }
        long nowNs = clock.monotonicNs();
        remindedNs = nowNs;
        Loss loss =
                losses.compute(
                        group,
                        (_, known) ->
                                isRecent(known)
                                        ? known
                                        : new Loss(
                                                nowNs,
                                                session.data().subscriptions().size(),
                                                new ConcurrentHashMap<>(),
                                                new ConcurrentHashMap<>()));
        affected.forEach(member -> loss.members.put(member.clientId(), member));
    }

    /** Forgets a group whose former master still runs, because that one fails its pulls. */
    void forget(String group) {
        losses.remove(group);
    }

    private static boolean isAffected(Member member) {
        return !member.isOwnClient()
                && member.language() == Language.JAVA
                && ClientCompatibility.isBefore5(member.version());
    }

    /**
     * A release would disturb the locks of an ordered consumer, and one without an offset would
     * skip messages.
     */
    private boolean mayRebalance(String group, ConsumerSession session) {
        if (!session.isPush() || session.isBroadcasting()) {
            return false;
        }
        for (SubscriptionData subscription : session.data().subscriptions()) {
            TopicSettings topic = view.topic(subscription.topic());
            if (topic != null
                    && (topic.anyQueue(queue -> view.lockOwner(group, queue) != null)
                            || !(Names.isRetry(topic.name())
                                    || view.queues().isReader(group, topic)))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether a request for the member list gets one without its client.
     *
     * @param member the member that has sent a heartbeat on the connection, if any
     */
    boolean releases(
            RemotingChannel channel,
            RemotingCommand request,
            String group,
            @Nullable Member member) {
        Loss loss = losses.get(group);
        return loss != null
                && isRecent(loss)
                && ClientCompatibility.isBefore5(request)
                && !ClientCompatibility.isOwnClient(request)
                && (member == null || loss.members.containsKey(member.clientId()))
                && loss.released.merge(channel, 1, Integer::sum) <= loss.topics;
    }

    /** Returns whether a client has released queues, and so must get a member list soon. */
    boolean hasReleased(RemotingChannel channel, String group) {
        Loss loss = losses.get(group);
        return loss != null && loss.released.containsKey(channel);
    }

    /** Starts the rebalance of a client that is known only by the offsets that it commits. */
    void committed(RemotingChannel channel, RemotingCommand request, String group) {
        Loss loss = losses.get(group);
        if (loss != null
                && isRecent(loss)
                && ClientCompatibility.isBefore5(request)
                && loss.released.putIfAbsent(channel, 0) == null) {
            Sessions.requestRebalance(channel, group);
        }
    }

    /** Asks the members to rebalance, on the connections that they still have. Call it often. */
    void remind() {
        long nowNs = clock.monotonicNs();
        if (losses.isEmpty() || nowNs - remindedNs < REMINDER_NS) {
            return;
        }
        remindedNs = nowNs;
        losses.values().removeIf(loss -> nowNs - loss.sinceNs > KEEP_NS);
        losses.forEach((group, loss) -> {
            long done =
                    loss.released.values().stream().filter(count -> count > loss.topics).count();
            if (isRecent(loss) && done < loss.members.size()) {
                loss.members
                        .values()
                        .forEach(member -> Sessions.requestRebalance(member.channel(), group));
            }
        });
    }

    private boolean isRecent(@Nullable Loss loss) {
        return loss != null && clock.monotonicNs() - loss.sinceNs < RELEASE_NS;
    }
}
