package io.waystation.broker.remoting.session;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopFilter;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.metadata.RedeliveryLog;
import io.waystation.broker.group.metadata.TopicCommands;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Tracks the connected members of consumer groups, based on their heartbeats, and passes those of
 * producers on. The state is kept in memory only. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class Sessions {
    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(120);

    /** The maximum number of producer and consumer groups in one heartbeat. */
    private static final int GROUPS_PER_CLIENT_MAX = 1_024;

    static final int GROUPS_MAX = 100_000;
    private static final SharedLimit GROUPS =
            new SharedLimit(
                    "connected producer and consumer groups",
                    GROUPS_MAX,
                    "Find the application that keeps creating groups.");
    private static final int ID_CHARS_MAX = 1_024;

    private final GroupView view;
    private final TopicCommands topicCommands;
    private final NodeClock clock;
    private final Map<String, ConsumerSession> consumers = new ConcurrentHashMap<>();

    private final ProducerSessions producers = new ProducerSessions(this::watch);
    private final PendingOffsetResets resets = new PendingOffsetResets();
    private final AddedQueues addedQueues;
    private final RedeliveryGuard redelivery;
    private final ReturningMembers returning = new ReturningMembers();
    private final LastSubscriptions departed = new LastSubscriptions();
    private final LostPulls lostPulls;
    private final ZoneRule zones;
    private volatile ZoneRule.Inputs situation;

    /** Marks a connection on which a close listener has been registered. */
    private record Watched() {}

    public Sessions(
            GroupView view,
            ReplicaView replica,
            TopicCommands topicCommands,
            RedeliveryLog redeliveries,
            NodeClock clock,
            ZoneRule zones,
            BooleanSupplier servesMovingAddress) {
        lostPulls = new LostPulls(view, clock, servesMovingAddress);
        this.view = view;
        this.topicCommands = topicCommands;
        this.clock = clock;
        this.zones = zones;
        situation = zones.now();
        addedQueues = new AddedQueues(view, replica, this, clock);
        redelivery = new RedeliveryGuard(view, redeliveries, this, clock);
        expectDisputingMembers();
    }

    private void expectDisputingMembers() {
        view.filters()
                .disputedGroups()
                .forEach(group -> returning.disconnected(group, clock.monotonicNs()));
    }

    /** Processes a heartbeat. Called on the connection's I/O thread. */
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
                        zones.zoneSupplier(channel, request));
        // A former master relays heartbeats, and may soon stop. The client's own connection lasts.
        boolean isRelayed = SendRequestHeader.FOR_MASTER.equals(request.remark());
        for (ConsumerData consumer : heartbeat.consumers()) {
            ConsumerSession session = isRelayed ? consumers.get(consumer.groupName()) : null;
            Member known = session == null ? null : session.member(member.clientId());
            register(member.unlessConnected(known), consumer, heartbeat.withoutSubscriptions());
            if (isRelayed) {
                lostPulls.forget(consumer.groupName());
            }
        }
        producers.heartbeat(member, heartbeat, isRelayed);
        watch(channel);
    }

    private void watch(RemotingChannel channel) {
        if (channel.attribute(Watched.class) == null) {
            channel.attach(Watched.class, new Watched());
            channel.onClose(() -> disconnected(channel));
        }
    }

    static void checkId(String kind, String id) {
        if (id.length() > ID_CHARS_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the " + kind + " has more than " + ID_CHARS_MAX + " characters");
        }
    }

    private void checkSize(HeartbeatData heartbeat) {
        int groups = heartbeat.consumers().size() + heartbeat.producerGroups().size();
        if (groups > GROUPS_PER_CLIENT_MAX
                || consumers.size() + producers.groupCount() > GROUPS_MAX) {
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
        boolean isKnown = view.group(group) != null && view.topic(Names.retryTopic(group)) != null;
        if (!isKnown) {
            topicCommands.ensureGroup(group, new GroupCreation(group));
        }
        boolean[] isChanged = new boolean[1];
        consumers.compute(
                group,
                (name, session) -> {
                    ConsumerSession known =
                            session == null ? new ConsumerSession(consumer) : session;
                    isChanged[0] = known.register(member, consumer, keepsSubscriptions);
                    isChanged[0] |= known.updateServedZone(zones.now());
                    return known;
                });
        returning.settled(group, member.clientId());
        if (isChanged[0]) {
            notifyMembers(group);
        }
    }

    /** Returns the member of a consumer group that uses a connection, or null. */
    @Nullable Member member(RemotingChannel channel, String group) {
        ConsumerSession session = consumers.get(group);
        return session == null
                ? null
                : session.members().stream()
                        .filter(member -> member.channel() == channel)
                        .findAny()
                        .orElse(null);
    }

    /**
     * Updates a consumer group with the subscriptions that a member has reported outside a
     * heartbeat.
     */
    void updateSubscriptions(Member member, String group, List<SubscriptionData> subscriptions) {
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

    /**
     * Starts waiting for known consumers to reconnect. Called on the group's executor when this
     * node becomes master.
     */
    public void elected() {
        Map<String, Set<String>> known = new HashMap<>();
        view.groups().forEach(group -> known.put(group.name(), Set.of()));
        consumers.forEach((group, session) ->
                known.computeIfPresent(
                        group,
                        (name, empty) ->
                                session.members().stream()
                                        .map(Member::clientId)
                                        .collect(Collectors.toSet())));
        returning.elected(clock.monotonicNs(), known);
        expectDisputingMembers();
        consumers.forEach((group, session) -> lostPulls.add(group, session, session.members()));
    }

    /**
     * Returns whether a consumer group's member list may be incomplete because of a recent
     * election.
     */
    public boolean mayLackMembers(String group) {
        return returning.isWaitingFor(group, clock.monotonicNs());
    }

    /**
     * Removes a client from a producer group and a consumer group. Either group name may be null.
     */
    void unregister(String clientId, @Nullable String producer, @Nullable String consumer) {
        if (producer != null) {
            producers.unregister(clientId, producer);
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
        consumers.forEach((group, session) -> {
            Member member = member(channel, group);
            if (member != null && session.hasDifferingFilters()) {
                returning.disconnected(group, clock.monotonicNs());
            }
            if (session.remove(channel)) {
                lostPulls.add(group, session, member == null ? List.of() : List.of(member));
                changed(group);
            }
        });
        producers.disconnected(channel);
    }

    /** Removes the members that have not sent a heartbeat for two minutes. */
    public void expire() {
        long since = clock.monotonicNs() - EXPIRY_NS;
        consumers.forEach((group, session) -> {
            List<Member> expired = session.removeUnseenSince(since);
            if (!expired.isEmpty()) {
                expired.forEach(member -> member.channel().close());
                changed(group);
            }
        });
        returning.expire(clock.monotonicNs());
        resets.expire(consumers::containsKey);
        producers.removeUnseenSince(since);
    }

    /** Raises an alarm for each limit that is nearly reached. */
    public void reportLimits(ReplicaAlarms alarms) {
        GROUPS.report(
                Math.max(consumers.size() + producers.groupCount(), producers.sendingGroupCount()),
                alarms);
        resets.reportLimits(alarms);
    }

    private void changed(String group) {
        consumers.computeIfPresent(
                group,
                (name, session) -> {
                    session.updateServedZone(zones.now());
                    if (!session.isEmpty()) {
                        return session;
                    }
                    departed.remember(session.data());
                    return null;
                });
        notifyMembers(group);
    }

    /** Returns whether any consumer group has a session. */
    public boolean hasConsumers() {
        return !consumers.isEmpty();
    }

    /**
     * Recomputes, for each consumer group, the zone whose members may consume from this broker.
     * Does nothing unless the set of local-first topics, this replica's role or the mapping of
     * networks to zones has changed.
     */
    public void refreshZones() {
        ZoneRule.Inputs now = zones.now();
        if (!now.equals(situation)) {
            boolean haveMoved = !now.networks().equals(situation.networks());
            situation = now;
            consumers.forEach((group, session) -> {
                if (session.updateServedZone(now) || haveMoved) {
                    notifyMembers(group);
                }
            });
        }
    }

    /**
     * Returns whether a client may currently consume from this broker. It may not while the broker
     * serves only the group's members in another zone.
     */
    public boolean serves(RemotingChannel channel, RemotingCommand request, String group) {
        ConsumerSession session = consumers.get(group);
        String served = session == null ? null : session.servedZone();
        return served == null || served.equals(zones.zoneOf(channel, request));
    }

    /** Returns whether a client's offset commit should be applied. */
    public boolean mayCommit(
            RemotingChannel channel,
            RemotingCommand request,
            String group,
            long queue,
            long offset) {
        ConsumerSession session = consumers.get(group);
        lostPulls.committed(channel, request, group);
        PendingReset reset = resets.find(group, queue);
        if (reset != null && session == null && ClientCompatibility.isPuller(request)) {
            // An explicit commit, such as the console's reset, supersedes an earlier reset.
            reset.cancel();
        }
        return (reset == null || !reset.isStale(channel, offset))
                && !redelivery.skipsMessages(group, queue, offset)
                && (session == null
                        || (serves(channel, request, group)
                                && session.standby().mayCommit(channel, queue, offset)));
    }

    /**
     * Returns the members with which a client shares the queues, sorted by id: the whole group or,
     * under local-first consumption, the members in its zone.
     */
    public List<Member> rebalanceMembers(
            RemotingChannel channel, RemotingCommand request, String group) {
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

    private void notifyMembers(String group) {
        ConsumerGroupSettings settings = view.group(group);
        ConsumerSession session = consumers.get(group);
        if (session == null || (settings != null && !settings.notifiesChanges())) {
            return;
        }
        session.members().forEach(member -> requestRebalance(member.channel(), group));
    }

    static void requestRebalance(RemotingChannel channel, String group) {
        channel.sendOneWay(
                RemotingCommand.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)
                        .asOneWay()
                        .add("consumerGroup", group));
    }

    LostPulls lostPulls() {
        return lostPulls;
    }

    /** Continues with the consumers that have lost their pulls. Call it a few times a second. */
    public void restartLostPulls() {
        lostPulls.remind();
    }

    public ProducerSessions producerSessions() {
        return producers;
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

    /** Returns the session of a consumer group, or null if it has no members. */
    public @Nullable ConsumerSession consumers(String group) {
        return consumers.get(group);
    }

    /** Returns a consumer group's latest heartbeat, even if it has no members now, or null. */
    public @Nullable ConsumerData lastAnnounced(String group) {
        ConsumerSession session = consumers.get(group);
        return session == null ? departed.of(group) : session.data();
    }

    /** Returns the filters that a read of a consumer group must respect. */
    public MemberFilters filters(String group, String topic) {
        ConsumerSession session = consumers.get(group);
        MemberFilters known = session == null ? MemberFilters.AGREED : session.filters(topic);
        // A member is marked as disconnected before its filter goes, so read them in reverse.
        return returning.mayHaveUnknownMember(group, clock.monotonicNs())
                        && wereDisputed(group, topic)
                ? MemberFilters.UNKNOWN
                : known;
    }

    private boolean wereDisputed(String group, String name) {
        TopicSettings topic = view.topic(name);
        PopFilter stored = topic == null ? null : view.filters().of(group, topic.number());
        return stored != null && stored.isDisputed();
    }

    /** Returns the consumer groups that have members and subscribe to a topic. */
    public List<String> subscribers(String topic) {
        return consumers.entrySet().stream()
                .filter(each -> each.getValue().subscription(topic) != null)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns the topics that have subscribers, all of which broadcast. */
    public Set<String> broadcastTopics() {
        Map<String, Boolean> onlyBroadcast = new HashMap<>();
        for (ConsumerSession session : consumers.values()) {
            boolean isBroadcasting = session.isBroadcasting();
            session.topics()
                    .forEach(topic ->
                            onlyBroadcast.merge(topic, isBroadcasting, Boolean::logicalAnd));
        }
        onlyBroadcast.values().removeIf(isOnlyBroadcast -> !isOnlyBroadcast);
        return onlyBroadcast.keySet();
    }

    /** Logs the result of creating a consumer group. The next heartbeat retries a failure. */
    private record GroupCreation(String group) implements Completion {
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
