package io.waystation.broker.remoting.session;

import io.waystation.broker.acl.ChannelUser;
import io.waystation.internal.access.Permission;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks the connections on which producers can be reached, for transaction checks and replies. The
 * state is kept in memory only. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class ProducerSessions {
    private static final String USER_MARK = "#user=";

    private final Consumer<RemotingChannel> watch;

    /** The members of each producer group, by client id. */
    private final Map<String, Map<String, Member>> producers = new ConcurrentHashMap<>();

    /**
     * The connections that have sent messages for each producer group, with or without a heartbeat.
     */
    private final Map<String, Set<RemotingChannel>> senders = new ConcurrentHashMap<>();

    private final AtomicInteger roundRobin = new AtomicInteger();

    /**
     * The connections of the clients that can receive replies, by client id and by reply address.
     */
    private final Map<String, RemotingChannel> requesters = new ConcurrentHashMap<>();

    /**
     * Creates empty sessions.
     *
     * @param watch arranges for {@link #disconnected} to be called when a connection closes
     */
    ProducerSessions(Consumer<RemotingChannel> watch) {
        this.watch = watch;
    }

    void heartbeat(Member member, HeartbeatData heartbeat, boolean isRelayed) {
        for (String group : heartbeat.producerGroups()) {
            producers.compute(
                    group,
                    (name, members) -> {
                        Map<String, Member> all =
                                members == null ? new ConcurrentHashMap<>() : members;
                        all.compute(
                                member.clientId(),
                                (_, known) -> isRelayed ? member.unlessConnected(known) : member);
                        return all;
                    });
        }
        if (!heartbeat.producerGroups().isEmpty()
                && !(isRelayed
                        && requesters.containsKey(
                                replyAddress(member.clientId(), member.channel())))) {
            requester(heartbeat.clientId(), member.channel());
        }
    }

    void unregister(String clientId, String group) {
        removeProducers(group, member -> member.clientId().equals(clientId));
    }

    void disconnected(RemotingChannel channel) {
        requesters.values().removeIf(each -> each == channel);
        for (String group : producers.keySet()) {
            removeProducers(group, member -> member.channel() == channel);
        }
        for (String group : senders.keySet()) {
            senders.computeIfPresent(
                    group,
                    (name, channels) -> {
                        channels.remove(channel);
                        return channels.isEmpty() ? null : channels;
                    });
        }
    }

    /** Removes the members whose last heartbeat is older than a monotonic time. */
    void removeUnseenSince(long timeNs) {
        for (String group : producers.keySet()) {
            removeProducers(group, member -> member.seenNs() - timeNs < 0);
        }
    }

    int groupCount() {
        return producers.size();
    }

    int sendingGroupCount() {
        return senders.size();
    }

    /**
     * Registers a connection as a sender of a producer group, because its first heartbeat may
     * arrive much later than its first send. Called on the connection's I/O thread.
     */
    public void registerSender(
            RemotingChannel channel, ClientSession session, String producerGroup) {
        if (session.producerGroup().equals(producerGroup)) {
            return;
        }
        Sessions.checkId("producer group", producerGroup);
        session.producerGroup(producerGroup);
        Set<RemotingChannel> known = senders.get(producerGroup);
        boolean isKnown = known != null && known.contains(channel);
        if (isKnown || (known == null && senders.size() >= Sessions.GROUPS_MAX)) {
            return;
        }
        senders.compute(
                producerGroup,
                (group, channels) -> {
                    Set<RemotingChannel> all =
                            channels == null ? ConcurrentHashMap.newKeySet() : channels;
                    all.add(channel);
                    return all;
                });
        watch.accept(channel);
    }

    /**
     * Registers a client that can receive replies. Its first request can arrive up to 30 s before
     * its first heartbeat. Called on the connection's I/O thread.
     */
    public void requester(String clientId, RemotingChannel channel) {
        Sessions.checkId("client id", clientId);
        if (!clientId.contains(USER_MARK)) {
            addRequester(clientId, channel);
            addRequester(replyAddress(clientId, channel), channel);
        }
    }

    private void addRequester(String address, RemotingChannel channel) {
        if (requesters.get(address) != channel && requesters.size() < 2 * Sessions.GROUPS_MAX) {
            requesters.put(address, channel);
            watch.accept(channel);
        }
    }

    /**
     * Returns the address under which only the connection's user gets replies. Anyone can claim a
     * client id, and a reply may reach another broker than its request. So the request carries its
     * user in {@code REPLY_TO_CLIENT}, which the responder copies to the reply.
     */
    public static String replyAddress(String clientId, RemotingChannel channel) {
        String user = ChannelUser.of(channel).name();
        return user.isEmpty() || clientId.contains(USER_MARK)
                ? clientId
                : clientId + USER_MARK + user;
    }

    /** Returns the connection that gets the replies to an address, or null if there is none. */
    public @Nullable RemotingChannel requester(String address) {
        int mark = address.indexOf(USER_MARK);
        if (mark < 0) {
            return requesters.get(address);
        }
        // Access control may have been switched since the client registered, or its key revoked.
        String clientId = address.substring(0, mark);
        RemotingChannel channel = requesters.getOrDefault(address, requesters.get(clientId));
        return channel != null
                        && ChannelUser.of(channel)
                                .mayActAs(address.substring(mark + USER_MARK.length()))
                ? channel
                : null;
    }

    /** Returns the producer groups that have members. */
    public Set<String> producerGroups() {
        return Set.copyOf(producers.keySet());
    }

    public Collection<Member> producers(String group) {
        return List.copyOf(producers.getOrDefault(group, Map.of()).values());
    }

    /**
     * Returns the connection of a producer group's member that may send to a topic, chosen round
     * robin, or null if none is connected.
     */
    public @Nullable RemotingChannel producer(String group, String topic) {
        Predicate<RemotingChannel> mayCheck =
                each ->
                        each.isOpen()
                                && ChannelUser.of(each).denial(Permission.PUB, topic).isEmpty();
        List<RemotingChannel> open =
                producers(group).stream().map(Member::channel).filter(mayCheck).toList();
        if (open.isEmpty()) {
            // No member is connected, so fall back to connections that have only sent messages.
            // They are the second choice because RocketMQ's proxy ignores transaction checks on
            // them.
            open = senders.getOrDefault(group, Set.of()).stream().filter(mayCheck).toList();
        }
        return open.isEmpty()
                ? null
                : open.get(Math.floorMod(roundRobin.getAndIncrement(), open.size()));
    }

    private void removeProducers(String group, Predicate<Member> condition) {
        producers.computeIfPresent(
                group,
                (name, members) -> {
                    members.values().removeIf(condition);
                    return members.isEmpty() ? null : members;
                });
    }
}
