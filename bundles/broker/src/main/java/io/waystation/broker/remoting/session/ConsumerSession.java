package io.waystation.broker.remoting.session;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The members and subscriptions of a consumer group, as reported in heartbeats. Thread-safe. */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class ConsumerSession {
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, Set<String>> topicsOfMembers = new HashMap<>();
    private final StandbyConsumers standby = new StandbyConsumers();
    private final Map<Long, RemotingChannel> readers = new ConcurrentHashMap<>();
    private volatile Map<String, Subscription> subscriptions = Map.of();
    private volatile ConsumerData data;
    private volatile long lockedNs;
    private volatile boolean hasLocked;
    private volatile @Nullable String servedZone;

    /**
     * The group's subscription to a topic.
     *
     * @param filter null if the expression is invalid
     */
    public record Subscription(SubscriptionData data, @Nullable MessageFilter filter) {
        public static Subscription of(SubscriptionData data) {
            try {
                return new Subscription(data, MessageFilter.of(data));
            } catch (WireException e) {
                // Do not fail the heartbeat, which covers other groups and topics too. Pulls on
                // this topic report the error.
                return new Subscription(data, null);
            }
        }
    }

    ConsumerSession(ConsumerData data) {
        this.data = data;
    }

    /**
     * Registers a member from its heartbeat.
     *
     * @param keepsSubscriptions true if the heartbeat omits the subscriptions, which then stay
     *     unchanged
     * @return whether the members or subscriptions have changed
     */
    synchronized boolean register(
            Member member, ConsumerData announced, boolean keepsSubscriptions) {
        Member before = members.put(member.clientId(), member);
        boolean isChanged = before == null || before.channel() != member.channel();
        if (!keepsSubscriptions) {
            data = announced;
            topicsOfMembers.put(
                    member.clientId(),
                    announced.subscriptions().stream()
                            .map(SubscriptionData::topic)
                            .collect(Collectors.toSet()));
            isChanged |= subscribe(announced.subscriptions());
        }
        return isChanged;
    }

    private boolean subscribe(List<SubscriptionData> announced) {
        Map<String, Subscription> next = new HashMap<>();
        boolean isChanged = false;
        for (SubscriptionData subscription : announced) {
            Subscription known = subscriptions.get(subscription.topic());
            if (known != null && known.data.version() >= subscription.version()) {
                next.put(subscription.topic(), known);
            } else {
                next.put(subscription.topic(), Subscription.of(subscription));
                isChanged |=
                        known == null || !known.data.expression().equals(subscription.expression());
            }
        }
        isChanged |= next.size() != subscriptions.size();
        subscriptions = Map.copyOf(next);
        return isChanged;
    }

    /**
     * Recomputes the zone whose members may consume from this broker. Called after the members or
     * the inputs of the {@link ZoneRule} have changed. It uses the union of all members' topics, so
     * that every broker reaches the same result regardless of heartbeat order.
     *
     * @return whether that zone has changed
     */
    synchronized boolean updateServedZone(ZoneRule.Inputs situation) {
        if (topicsOfMembers.size() > members.size()) {
            topicsOfMembers.keySet().retainAll(members.keySet());
        }
        if (situation.localFirst().isEmpty() && servedZone == null) {
            return false;
        }
        Set<String> topics = new HashSet<>();
        topicsOfMembers.values().forEach(topics::addAll);
        Set<String> zones = members.values().stream().map(Member::zone).collect(Collectors.toSet());
        String before = servedZone;
        servedZone = isBroadcasting() ? null : situation.served(zones, topics);
        return !Objects.equals(before, servedZone);
    }

    /** Returns the zone whose members may consume from this broker, or null if all members may. */
    @Nullable String servedZone() {
        return servedZone;
    }

    /**
     * Returns the members that tried to consume while this broker served only the members in
     * another zone.
     */
    public StandbyConsumers standby() {
        return standby;
    }

    /** Records that a connection pulls from a queue, or has popped from it in order. */
    public void reads(RemotingChannel channel, long queue) {
        if (readers.get(queue) != channel) {
            readers.put(queue, channel);
        }
    }

    /**
     * Returns the id of the member that locks a queue or has last read it; empty if none is known.
     */
    public synchronized String readerOf(long queue, @Nullable String lockOwner) {
        if (lockOwner != null && members.containsKey(lockOwner)) {
            return lockOwner;
        }
        RemotingChannel reader = readers.get(queue);
        return members.values().stream()
                .filter(member -> member.channel() == reader)
                .map(Member::clientId)
                .findAny()
                .orElse("");
    }

    /** Records that a member requested queue locks at the given monotonic time. */
    public void locked(long timeNs) {
        lockedNs = timeNs;
        hasLocked = true;
    }

    /**
     * Returns whether any member has requested queue locks since a monotonic time, which indicates
     * ordered consumption.
     */
    public boolean hasLockedSince(long timeNs) {
        return hasLocked && lockedNs - timeNs >= 0;
    }

    /** Removes a member and returns whether it was present. */
    synchronized boolean remove(String clientId) {
        return members.remove(clientId) != null;
    }

    /**
     * Removes the members that use a connection.
     *
     * @return whether there were any
     */
    synchronized boolean remove(RemotingChannel channel) {
        standby.forget(channel);
        readers.values().removeIf(channel::equals);
        return members.values().removeIf(member -> member.channel() == channel);
    }

    /** Removes and returns the members whose last heartbeat is older than a monotonic time. */
    synchronized List<Member> removeUnseenSince(long timeNs) {
        List<Member> expired = new ArrayList<>();
        for (Member member : members.values()) {
            if (member.seenNs() - timeNs < 0) {
                expired.add(member);
            }
        }
        expired.forEach(member -> members.remove(member.clientId()));
        return expired;
    }

    synchronized @Nullable Member member(String clientId) {
        return members.get(clientId);
    }

    /** Returns the members, sorted by client id. */
    public synchronized List<Member> members() {
        return List.copyOf(members.values());
    }

    public synchronized boolean isEmpty() {
        return members.isEmpty();
    }

    Set<String> topics() {
        return subscriptions.keySet();
    }

    public @Nullable Subscription subscription(String topic) {
        return subscriptions.get(topic);
    }

    /** Returns the consumer settings from the most recent heartbeat. */
    public ConsumerData data() {
        return data;
    }

    public boolean isBroadcasting() {
        return data.messageModel().equals("BROADCASTING");
    }

    public boolean isPop() {
        return data.consumeType().equals("CONSUME_POP");
    }

    public boolean isPush() {
        return data.consumeType().equals("CONSUME_PASSIVELY");
    }
}
