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
import java.util.stream.Collectors;

/**
 * A consumer group as its members announce it: who they are and what they subscribe to.
 * Thread-safe.
 */
public final class ConsumerSession {
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, Set<String>> topicsOfMembers = new HashMap<>();
    private final StandbyConsumers keptOut = new StandbyConsumers();
    private volatile Map<String, Subscription> subscriptions = Map.of();
    private volatile ConsumerData data;
    private volatile long lockedNs;
    private volatile boolean hasLocked;
    private volatile @Nullable String servedZone;

    /**
     * What the group wants of a topic.
     *
     * @param filter null when the expression cannot be understood
     */
    public record Subscription(SubscriptionData data, @Nullable MessageFilter filter) {
        static Subscription of(SubscriptionData data) {
            try {
                return new Subscription(data, MessageFilter.of(data));
            } catch (WireException e) {
                // The member's other groups and topics are not to suffer; its pulls will hear it.
                return new Subscription(data, null);
            }
        }
    }

    ConsumerSession(ConsumerData data) {
        this.data = data;
    }

    /**
     * A member's heartbeat.
     *
     * @param keepsSubscriptions whether it leaves them out, so that they stay as they were
     * @return whether members or subscriptions are other than before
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
     * Decides which zone is served, after members or what the rule goes by have changed. Members
     * may differ in what they subscribe to: that of all counts, so that every broker decides alike,
     * whoever was heard last.
     *
     * @return whether it is another than before
     */
    synchronized boolean decide(ZoneRule.Situation situation) {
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

    /** The zone whose members may consume here; null: all may. */
    @Nullable String servedZone() {
        return servedZone;
    }

    /** Who of the other zones has wanted to. */
    public StandbyConsumers keptOut() {
        return keptOut;
    }

    /** A member has asked for locks of queues, at a monotonic time. */
    public void locked(long timeNs) {
        lockedNs = timeNs;
        hasLocked = true;
    }

    /** Whether members have asked for locks since a monotonic time: they consume in order. */
    public boolean hasLockedSince(long timeNs) {
        return hasLocked && lockedNs - timeNs >= 0;
    }

    /**
     * @return whether it was a member
     */
    synchronized boolean remove(String clientId) {
        return members.remove(clientId) != null;
    }

    /**
     * Removes who was connected there.
     *
     * @return whether anybody was
     */
    synchronized boolean remove(RemotingChannel channel) {
        keptOut.forget(channel);
        return members.values().removeIf(member -> member.channel() == channel);
    }

    /** Removes who was not heard of since a monotonic time, and gives them. */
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

    /** In the order of their ids. */
    public synchronized List<Member> members() {
        return List.copyOf(members.values());
    }

    public synchronized boolean isEmpty() {
        return members.isEmpty();
    }

    public @Nullable Subscription subscription(String topic) {
        return subscriptions.get(topic);
    }

    /** As the member announced it that was heard last. */
    public ConsumerData data() {
        return data;
    }

    public boolean isBroadcasting() {
        return data.messageModel().equals("BROADCASTING");
    }

    public boolean isPush() {
        return data.consumeType().equals("CONSUME_PASSIVELY");
    }
}
