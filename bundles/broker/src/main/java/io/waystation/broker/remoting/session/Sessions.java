package io.waystation.broker.remoting.session;

import io.waystation.broker.group.Completion;
import io.waystation.broker.group.ConsumerGroupSettings;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.Names;
import io.waystation.broker.group.Refusal;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Who is connected: members of producer and consumer groups, as their heartbeats say. Soft state,
 * gone when the node stops. Thread-safe.
 */
public final class Sessions {
    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(120);

    /** Groups in one heartbeat, and of one kind in all. */
    private static final int GROUPS_PER_CLIENT_MAX = 1_024;

    private static final int GROUPS_MAX = 100_000;
    private static final int ID_CHARS_MAX = 1_024;

    private final GroupEngine engine;
    private final NodeClock clock;
    private final Map<String, ConsumerSession> consumers = new ConcurrentHashMap<>();

    /** Producer group to client id to member. */
    private final Map<String, Map<String, Member>> producers = new ConcurrentHashMap<>();

    /**
     * Producer group to connections that sent for it, whether it has said that it is in it or not.
     */
    private final Map<String, Set<RemotingChannel>> senders = new ConcurrentHashMap<>();

    private final AtomicInteger turn = new AtomicInteger();

    /** Who may be sent a reply: connections by client id. */
    private final Map<String, RemotingChannel> requesters = new ConcurrentHashMap<>();

    private final PendingOffsetResets resets = new PendingOffsetResets();
    private final AddedQueues addedQueues;
    private final RedeliveryGuard redelivery;
    private final ReturningMembers returning = new ReturningMembers();
    private final ZoneRule zones;
    private volatile ZoneRule.Situation situation;

    /** Marks a connection whose end is waited for. */
    private record Watched() {}

    public Sessions(GroupEngine engine, NodeClock clock, ZoneRule zones) {
        this.engine = engine;
        this.clock = clock;
        this.zones = zones;
        situation = zones.now();
        addedQueues = new AddedQueues(engine, this, clock);
        redelivery = new RedeliveryGuard(engine, this, clock);
    }

    /** Takes a heartbeat; on the connection's I/O thread. */
    void heartbeat(RemotingChannel channel, RemotingCommand request, HeartbeatData heartbeat) {
        checkSize(heartbeat);
        Member member =
                new Member(
                        heartbeat.clientId(),
                        channel,
                        request.language(),
                        request.version(),
                        ClientCompatibility.isOwnClient(request),
                        clock.monotonicNs(),
                        zones.placeOf(channel, request));
        for (ConsumerData consumer : heartbeat.consumers()) {
            register(member, consumer, heartbeat.withoutSubscriptions());
        }
        for (String group : heartbeat.producerGroups()) {
            producers.compute(
                    group,
                    (name, members) -> {
                        Map<String, Member> all =
                                members == null ? new ConcurrentHashMap<>() : members;
                        all.put(member.clientId(), member);
                        return all;
                    });
        }
        if (!heartbeat.producerGroups().isEmpty()) {
            requester(heartbeat.clientId(), channel);
        }
        watch(channel);
    }

    /**
     * A producer sends: a group is known by that, too, since its heartbeat may come much later. On
     * the connection's I/O thread.
     */
    public void sends(RemotingChannel channel, ClientSession session, String producerGroup) {
        if (session.producerGroup().equals(producerGroup)) {
            return;
        }
        checkId("producer group", producerGroup);
        session.producerGroup(producerGroup);
        Set<RemotingChannel> known = senders.get(producerGroup);
        boolean isKnown = known != null && known.contains(channel);
        if (isKnown || (known == null && senders.size() >= GROUPS_MAX)) {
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
        watch(channel);
    }

    private void watch(RemotingChannel channel) {
        if (channel.attribute(Watched.class) == null) {
            channel.attach(Watched.class, new Watched());
            channel.onClose(() -> disconnected(channel));
        }
    }

    /**
     * A client that may be sent a reply. Its first request comes up to half a minute before its
     * first heartbeat. On the connection's I/O thread.
     */
    public void requester(String clientId, RemotingChannel channel) {
        checkId("client id", clientId);
        if (requesters.get(clientId) != channel && requesters.size() < GROUPS_MAX) {
            requesters.put(clientId, channel);
            watch(channel);
        }
    }

    /** The connection of a client that has sent a request; null when there is none. */
    public @Nullable RemotingChannel requester(String clientId) {
        return requesters.get(clientId);
    }

    private static void checkId(String what, String id) {
        if (id.length() > ID_CHARS_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the " + what + " has more than " + ID_CHARS_MAX + " characters");
        }
    }

    private void checkSize(HeartbeatData heartbeat) {
        int groups = heartbeat.consumers().size() + heartbeat.producerGroups().size();
        if (groups > GROUPS_PER_CLIENT_MAX || consumers.size() + producers.size() > GROUPS_MAX) {
            throw new WireException(ResponseCode.SYSTEM_BUSY, "too many groups");
        }
        checkId("client id", heartbeat.clientId());
        heartbeat.producerGroups().forEach(group -> checkId("producer group", group));
        for (ConsumerData consumer : heartbeat.consumers()) {
            if (!Names.isLegalGroup(consumer.groupName())) {
                throw new WireException(
                        ResponseCode.INVALID_PARAMETER,
                        Names.illegalGroup(Names.printable(consumer.groupName())));
            }
        }
    }

    private void register(Member member, ConsumerData consumer, boolean keepsSubscriptions) {
        String group = consumer.groupName();
        boolean isKnown =
                engine.view().group(group) != null
                        && engine.view().topic(Names.retryTopic(group)) != null;
        if (!isKnown) {
            engine.ensureGroup(group, new GroupMade(group));
        }
        boolean[] isChanged = new boolean[1];
        consumers.compute(
                group,
                (name, session) -> {
                    ConsumerSession known =
                            session == null ? new ConsumerSession(consumer) : session;
                    isChanged[0] = known.register(member, consumer, keepsSubscriptions);
                    isChanged[0] |= known.decide(zones.now());
                    return known;
                });
        returning.settled(group, member.clientId());
        if (isChanged[0]) {
            tellMembers(group);
        }
    }

    /** Who is in a consumer group by a connection; null: nobody. */
    @Nullable Member member(RemotingChannel channel, String group) {
        ConsumerSession session = consumers.get(group);
        return session == null
                ? null
                : session.members().stream()
                        .filter(member -> member.channel() == channel)
                        .findAny()
                        .orElse(null);
    }

    /** A member of a consumer group has told what it subscribes to. */
    void subscribes(Member member, String group, List<SubscriptionData> subscriptions) {
        ConsumerSession session = consumers.get(group);
        if (session != null) {
            ConsumerData known = session.data();
            register(
                    member,
                    new ConsumerData(
                            group,
                            known.consumeType(),
                            known.messageModel(),
                            known.consumeFromWhere(),
                            subscriptions),
                    false);
        }
    }

    /** This node has been elected master; on the group's executor. */
    public void elected() {
        Map<String, Set<String>> known = new HashMap<>();
        engine.view().groups().forEach(group -> known.put(group.name(), Set.of()));
        consumers.forEach(
                (group, session) ->
                        known.computeIfPresent(
                                group,
                                (name, nobody) ->
                                        session.members().stream()
                                                .map(Member::clientId)
                                                .collect(Collectors.toSet())));
        returning.elected(clock.monotonicNs(), known);
    }

    /**
     * Whether the members of a consumer group may not all be known here, since an election was just
     * now.
     */
    public boolean mayLackMembers(String group) {
        return returning.isWaitingFor(group, clock.monotonicNs());
    }

    /** A client leaves groups; null: none of that kind. */
    void unregister(String clientId, @Nullable String producer, @Nullable String consumer) {
        if (producer != null) {
            removeProducers(producer, member -> member.clientId().equals(clientId));
        }
        if (consumer != null) {
            returning.settled(consumer, clientId);
            ConsumerSession session = consumers.get(consumer);
            if (session != null && session.remove(clientId)) {
                changed(consumer);
            }
        }
    }

    private void disconnected(RemotingChannel channel) {
        requesters.values().removeIf(each -> each == channel);
        consumers.forEach(
                (group, session) -> {
                    if (session.remove(channel)) {
                        changed(group);
                    }
                });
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

    /** Forgets who has not been heard of for two minutes. */
    public void expire() {
        long since = clock.monotonicNs() - EXPIRY_NS;
        consumers.forEach(
                (group, session) -> {
                    List<Member> expired = session.removeUnseenSince(since);
                    if (!expired.isEmpty()) {
                        expired.forEach(member -> member.channel().close());
                        changed(group);
                    }
                });
        resets.expire(consumers::containsKey);
        for (String group : producers.keySet()) {
            removeProducers(group, member -> member.seenNs() - since < 0);
        }
    }

    private void removeProducers(String group, Predicate<Member> which) {
        producers.computeIfPresent(
                group,
                (name, members) -> {
                    members.values().removeIf(which);
                    return members.isEmpty() ? null : members;
                });
    }

    private void changed(String group) {
        consumers.computeIfPresent(
                group,
                (name, session) -> {
                    session.decide(zones.now());
                    return session.isEmpty() ? null : session;
                });
        tellMembers(group);
    }

    /**
     * Looks whether topics have become local first, or this replica master, or no longer, and
     * whether networks of clients are in other zones.
     */
    public void lookAtZones() {
        ZoneRule.Situation now = zones.now();
        if (!now.equals(situation)) {
            boolean haveMoved = !now.networks().equals(situation.networks());
            situation = now;
            consumers.forEach(
                    (group, session) -> {
                        if (session.decide(now) || haveMoved) {
                            tellMembers(group);
                        }
                    });
        }
    }

    /** Whether a client may consume here for a group now, since no other zone is served. */
    public boolean serves(RemotingChannel channel, RemotingCommand request, String group) {
        ConsumerSession session = consumers.get(group);
        String served = session == null ? null : session.servedZone();
        return served == null || served.equals(zones.zoneOf(channel, request));
    }

    /** Whether an offset counts that a client commits. */
    public boolean mayCommit(
            RemotingChannel channel,
            RemotingCommand request,
            String group,
            long queue,
            long offset) {
        ConsumerSession session = consumers.get(group);
        PendingReset reset = resets.find(group, queue);
        return (reset == null || !reset.isStale(channel, offset))
                && !redelivery.skipsMessages(group, queue, offset)
                && (session == null
                        || (serves(channel, request, group)
                                && session.keptOut().mayCommit(channel, queue, offset)));
    }

    /**
     * Those with whom a client shares out the queues, in the order of their ids: all members of the
     * group, or those of its zone.
     */
    public List<Member> sharers(RemotingChannel channel, RemotingCommand request, String group) {
        ConsumerSession session = consumers.get(group);
        if (session == null) {
            return List.of();
        }
        if (session.servedZone() == null) {
            return session.members();
        }
        String zone = zones.zoneOf(channel, request);
        return session.members().stream().filter(member -> member.zone().equals(zone)).toList();
    }

    private void tellMembers(String group) {
        ConsumerGroupSettings settings = engine.view().group(group);
        ConsumerSession session = consumers.get(group);
        if (session == null || (settings != null && !settings.notifiesChanges())) {
            return;
        }
        for (Member member : session.members()) {
            member.channel()
                    .sendOneWay(
                            RemotingCommand.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)
                                    .asOneWay()
                                    .add("consumerGroup", group));
        }
    }

    public PendingOffsetResets resets() {
        return resets;
    }

    public RedeliveryGuard redelivery() {
        return redelivery;
    }

    public AddedQueues addedQueues() {
        return addedQueues;
    }

    /** The consumer group; null when nobody is in it. */
    public @Nullable ConsumerSession consumers(String group) {
        return consumers.get(group);
    }

    /** Consumer groups that have members and subscribe to a topic. */
    public List<String> subscribers(String topic) {
        return consumers.entrySet().stream()
                .filter(each -> each.getValue().subscription(topic) != null)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Producer groups that have members. */
    public Set<String> producerGroups() {
        return Set.copyOf(producers.keySet());
    }

    public Collection<Member> producers(String group) {
        return List.copyOf(producers.getOrDefault(group, Map.of()).values());
    }

    /** A connection of some member of a producer group, in turn; null when none is there. */
    public @Nullable RemotingChannel producer(String group) {
        List<RemotingChannel> open =
                producers(group).stream()
                        .map(Member::channel)
                        .filter(RemotingChannel::isOpen)
                        .toList();
        if (open.isEmpty()) {
            // Second choice: RocketMQ's proxy ignores checks on the connections that it sends on.
            open =
                    senders.getOrDefault(group, Set.of()).stream()
                            .filter(RemotingChannel::isOpen)
                            .toList();
        }
        return open.isEmpty() ? null : open.get(Math.floorMod(turn.getAndIncrement(), open.size()));
    }

    /** Nobody waits for a group to be made: the next heartbeat tries again. */
    private record GroupMade(String group) implements Completion {
        @Override
        public void committed() {
            LOG.info("Created consumer group {} for its first member", group);
        }

        @Override
        public void refused(Refusal refusal) {
            LOG.debug("Failed to create consumer group {}: {}", group, refusal.text());
        }
    }
}
