package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClientConnection;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Administers topics, consumer groups and messages. Each method blocks until all of its requests
 * have been answered. An operation reads from all brokers at once, but changes them one after
 * another and stops at the first failure. If a request that changes something gets no response, it
 * fails with {@link Failure#UNCERTAIN} and is not retried. Thread-safe.
 *
 * <p>A change waits through an election. It is refused before it has any effect if a broker group
 * that it may concern is still {@linkplain GroupCalls unknown}; only a new topic is created in the
 * other groups. A read omits the groups that have no master. Use {@link #reportingTo} to learn
 * which those are, or {@link #requiringAllGroups} if a decision depends on the result.
 *
 * <p>A change that would delete, hide or skip {@linkplain UnreadMessages unread messages} fails
 * with {@link Failure#REFUSED} before it has any effect, unless it is made {@link #withConsent}.
 */
public final class Admin {

    private final ClientCore core;
    private final LossConsent consent;
    private final GroupCalls groups;
    private final TopicAdmin topics;
    private final ConsumerGroupAdmin consumerGroups;
    private final StoredMessages messages;

    Admin(ClientCore core) {
        this(core, LossConsent.of(false), false, null);
    }

    private Admin(
            ClientCore core,
            LossConsent consent,
            boolean requiresAll,
            @Nullable UnknownGroups report) {
        this.core = core;
        this.consent = consent;
        groups = new GroupCalls(this, core.options().groupExecutor(), requiresAll, report);
        topics = new TopicAdmin(this, core);
        consumerGroups = new ConsumerGroupAdmin(this, core);
        messages = new StoredMessages(this, core, topics);
    }

    /**
     * Returns a view whose reads return what is known, also if a master does not respond. It adds
     * every broker group that a result omits to {@code report}.
     */
    public Admin reportingTo(UnknownGroups report) {
        return new Admin(core, consent, false, report);
    }

    /**
     * Returns a view that omits no broker group. Its reads wait through an election, and then fail
     * with {@link Failure#UNAVAILABLE} if a group is unknown.
     */
    public Admin requiringAllGroups() {
        return new Admin(core, consent, true, null);
    }

    /** Returns a view whose changes may affect unread messages if the consent is given. */
    public Admin withConsent(LossConsent chosen) {
        return new Admin(core, chosen, groups.requiresAll, groups.report);
    }

    LossConsent consent() {
        return consent;
    }

    /** Returns the means to send a request to every broker group. */
    public GroupCalls brokerGroups() {
        return groups;
    }

    /** Returns the running broker groups and their addresses; {@link GroupCalls} has all. */
    public ClusterInfo cluster() {
        return await(core.nameServers().cluster());
    }

    /**
     * Returns a broker's runtime statistics as key-value pairs. The result has RocketMQ's keys, and
     * additional keys that start with {@code waystation.}.
     *
     * @param address the broker's address, as {@code host:port}
     */
    public Map<String, String> brokerRuntime(String address) {
        return runtime(address, request(RequestCode.GET_BROKER_RUNTIME_INFO));
    }

    /**
     * Sends one of the calls with which Waystation's management asks a replica. Their names and
     * encodings are internal; applications use the HTTP API.
     *
     * @param decoder throws an {@code IllegalArgumentException} for a response that it cannot read
     * @throws WaystationException ({@code UNAVAILABLE}) if the replica does not know the call, or
     *     the decoder cannot read the response
     */
    public <T> T call(String address, String name, byte[] body, Function<byte[], T> decoder) {
        RemotingCommand request =
                request(WaystationRequestCode.CALL)
                        .add(WaystationRequestCode.CALL_FIELD, name)
                        .withBody(body);
        byte[] response;
        try {
            response = invoke(address, request, RemotingCommand::bodyBytes);
        } catch (WaystationException e) {
            throw e.responseCode() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                    ? GroupCalls.ofAnotherRelease(address, e)
                    : e;
        }
        try {
            return decoder.apply(response);
        } catch (IllegalArgumentException e) {
            throw GroupCalls.ofAnotherRelease(address, e);
        }
    }

    private Map<String, String> runtime(String address, RemotingCommand request) {
        return invoke(address, request, response -> TextTable.decode(response.bodyBytes()));
    }

    /**
     * Returns a digest of a replica's topics, consumer groups, offsets, scheduled messages and half
     * messages. Replicas that have applied the same log return the same digest. The broker reads
     * all of this data to compute it. Waystation only.
     *
     * @param address the replica's address, as {@code host:port}
     * @return the digest, or an empty string while the replica's data is changing
     */
    public String stateDigest(String address) {
        RemotingCommand request =
                request(RequestCode.GET_BROKER_RUNTIME_INFO).add("stateDigest", true);
        return runtime(address, request).getOrDefault("waystation.stateDigest", "");
    }

    /**
     * Runs a JMS management command on the master of the broker group that stores the JMS data (the
     * JMS home group). Waystation only.
     */
    public JmsFields jms(JmsCommand command, JmsFields arguments) {
        RemotingCommand request =
                JmsOperation.MANAGE.request(arguments.with(JmsField.NAME, command.name()));
        return invoke(jmsMaster(), request, response -> JmsFields.decode(response.bodyBytes()));
    }

    /**
     * Returns the address of the JMS home group's master.
     *
     * @throws WaystationException if the name servers list none
     */
    public String jmsMaster() {
        Collection<String> masters =
                await(core.routes().refresh(JmsProtocol.HOME_TOPIC)).masters().values();
        if (masters.size() != 1) {
            throw new WaystationException(Failure.UNAVAILABLE, "The JMS home group has no master");
        }
        return masters.iterator().next();
    }

    /**
     * Returns whether the cluster stores JMS data. Unlike {@link #jms}, the query does not make a
     * group the permanent JMS home group.
     *
     * @throws WaystationException if no broker group offers JMS at present
     */
    public boolean isJmsInUse() {
        // The home group announces a write queue once it stores JMS data.
        return await(core.nameServers().route(JmsProtocol.HOME_TOPIC)).queues().stream()
                .anyMatch(queues -> queues.writeQueueNums() > 0);
    }

    /** Returns all topics, including system, retry and dead-letter topics. */
    public List<String> topics() {
        return await(
                core.nameServers()
                        .invoke(
                                () -> request(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER),
                                response -> NameList.topics(response.bodyBytes())));
    }

    /**
     * Returns the settings of all topics by name. If brokers disagree, the first broker's settings
     * are used.
     */
    public Map<String, TopicConfig> topicSettings() {
        return topicSettings(Settings.unknown()).all();
    }

    /**
     * Fetches the settings of all topics, reusing an earlier snapshot where possible. A broker
     * sends its topic settings only if they have changed since that snapshot.
     *
     * @return the new snapshot, or {@code known} if nothing has changed
     */
    public Settings<TopicConfig> topicSettings(Settings<TopicConfig> known) {
        return known.refresh(this, RequestCode.GET_ALL_TOPIC_CONFIG, TopicConfig::decodeTable);
    }

    /**
     * Creates or updates a topic on every broker group, but does not add it to a {@linkplain
     * GroupTopics#weakness weaker} one. Omitted attributes keep their values.
     *
     * @throws WaystationException ({@code UNAVAILABLE}) if only weaker groups have a master, or if
     *     the topic exists and a group is unknown
     */
    public void putTopic(TopicConfig topic) {
        putTopic(topic, Collections.emptySet());
    }

    /**
     * Creates or updates a topic on the named broker groups or, if there are none, like {@link
     * #putTopic(TopicConfig)}.
     *
     * @throws WaystationException ({@code UNAVAILABLE}) if a group is unknown or has no master;
     *     nothing is changed then
     */
    public void putTopic(TopicConfig topic, Set<String> brokerGroups) {
        topics.createOrChange(topic, brokerGroups, current -> topic);
    }

    /**
     * Changes a topic on the broker groups that have it.
     *
     * @throws WaystationException ({@code NOT_FOUND}) if none has it
     */
    public void changeTopic(TopicConfig topic) {
        if (topics.change(topic.topicName(), current -> topic).isEmpty()) {
            throw topics.absent(topic.topicName());
        }
    }

    /**
     * Changes a topic on the broker groups that have it. Each keeps the settings that the change
     * leaves alone, even where the groups differ.
     *
     * @param change returns a broker group's new settings for its current ones
     * @return the new settings of each of those groups; empty if none has the topic
     */
    public List<TopicConfig> changeTopic(String topic, UnaryOperator<TopicConfig> change) {
        return topics.change(topic, change);
    }

    /**
     * Changes a topic like {@link #changeTopic(String, UnaryOperator)}, and also creates it where
     * {@link #putTopic(TopicConfig, Set)} would. A broker group that lacks the topic starts with
     * the settings of one that has it.
     *
     * @param initial the settings to start with if no broker group has the topic
     * @param brokerGroups the only groups to change; empty for all except weaker ones that lack it
     * @param change returns a broker group's new settings for its current ones. Null changes no
     *     setting, and so does not need the groups that have no master
     */
    public List<TopicConfig> createOrChangeTopic(
            TopicConfig initial,
            Set<String> brokerGroups,
            @Nullable UnaryOperator<TopicConfig> change) {
        return topics.createOrChange(initial, brokerGroups, change);
    }

    /**
     * Returns an interface for administering the topics of one broker group.
     *
     * @throws WaystationException ({@code UNAVAILABLE}) if the broker group currently has no master
     */
    public GroupTopics topicsOf(String brokerGroup) {
        BrokerData group = groups.routes().get(brokerGroup);
        String master = group == null ? null : group.addresses().get(0L);
        if (master == null) {
            throw GroupCalls.noMaster(brokerGroup);
        }
        return new GroupTopics(this, brokerGroup, master);
    }

    /**
     * Returns an interface for looking up messages in one broker group.
     *
     * @param brokerGroup an entry of {@link #cluster}
     * @return empty if the broker group has no master
     */
    public Optional<GroupMessages> messagesOf(BrokerData brokerGroup) {
        return Optional.ofNullable(brokerGroup.addresses().get(0L))
                .map(master -> new GroupMessages(this, brokerGroup.brokerName(), master));
    }

    /** Deletes a topic with its messages, on every broker group. */
    public void deleteTopic(String topic) {
        topics.delete(topic);
    }

    /** Returns the offset range of each queue of a topic. */
    public Map<MessageQueue, TopicOffset> topicStats(String topic) {
        return topics.stats(topic);
    }

    /** Returns whether a topic has 0 write queues in every broker group that is running. */
    public boolean isDrained(String topic) {
        return TopicRoute.of(topic, await(core.nameServers().route(topic))).drained();
    }

    /** Returns a topic's message count and incoming rate. */
    public MessageCount topicCount(String topic) {
        return topics.count(topic);
    }

    /**
     * Returns the settings of all consumer groups by name. If brokers disagree, the first broker's
     * settings are used.
     */
    public Map<String, SubscriptionGroupConfig> groups() {
        return groups(Settings.unknown()).all();
    }

    /**
     * Fetches the settings of all consumer groups, reusing an earlier snapshot for the brokers
     * whose settings have not changed.
     */
    public Settings<SubscriptionGroupConfig> groups(Settings<SubscriptionGroupConfig> known) {
        return known.refresh(
                this,
                RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                SubscriptionGroupConfig::decodeTable);
    }

    /** Creates or updates a consumer group on every broker group. */
    public void putGroup(SubscriptionGroupConfig group) {
        consumerGroups.put(group);
    }

    /**
     * Changes a consumer group on every broker group. Each keeps the settings that the change
     * leaves alone. One that lacks the consumer group starts with the settings of one that has it.
     *
     * @param initial the settings to start with if no broker group has the consumer group
     * @param change returns a broker group's new settings for its current ones
     * @return the new settings of each broker group
     */
    public List<SubscriptionGroupConfig> createOrChangeGroup(
            SubscriptionGroupConfig initial, UnaryOperator<SubscriptionGroupConfig> change) {
        return consumerGroups.createOrChange(initial, change);
    }

    /** Returns whether a consumer group exists, or has offsets as a pull consumer's may. */
    public boolean hasGroup(String group) {
        return groups().containsKey(group) || !progress(group).isEmpty();
    }

    /** Deletes a consumer group with its offsets, on every broker group. */
    public void deleteGroup(String group) {
        consumerGroups.delete(group);
    }

    /**
     * Returns a consumer group's progress in each queue for which the group has committed an
     * offset.
     */
    public Map<MessageQueue, ConsumeOffset> progress(String group) {
        return consumerGroups.progress(group);
    }

    /** Returns a group's lag and consumption rate. */
    public MessageCount groupCount(String group) {
        return consumerGroups.count(group);
    }

    /** Returns the consumer groups that have an offset in a topic or subscribe to it. */
    public Set<String> consumerGroups(String topic) {
        return consumerGroups.ofTopic(topic);
    }

    /** Returns the currently connected members of a consumer group. */
    public Collection<ClientConnection> members(String group) {
        return consumerGroups.members(group);
    }

    /**
     * Resets a consumer group's offsets in all queues of a topic to the first message stored at or
     * after the given time.
     *
     * @param epochMs the time in epoch ms, or -1 for the end of each queue
     * @return the new offset of each queue
     * @throws WaystationException ({@code REFUSED}) if members of the group are connected, because
     *     they would overwrite the new offsets
     */
    public Map<MessageQueue, Long> resetOffsets(String group, String topic, long epochMs) {
        return consumerGroups.resetOffsets(group, topic, epochMs);
    }

    /**
     * Looks up a message by the id that the broker assigned.
     *
     * @throws WaystationException NOT_FOUND if it does not exist or has expired
     * @throws IllegalArgumentException if the id is malformed
     */
    public ReceivedMessage message(String brokerMessageId) {
        return messages.byBrokerId(brokerMessageId);
    }

    /** Returns the newest messages of a topic that have the given key, at most {@code max}. */
    public List<ReceivedMessage> messagesByKey(String topic, String key, int max) {
        return messages.byKey(topic, key, max);
    }

    /** Looks up a message by its producer-assigned id; a resent message can have several copies. */
    public List<ReceivedMessage> messagesById(String topic, String id) {
        return messagesById(topic, id, false);
    }

    /** Looks up a message by its id, if asked also among those of open transactions. */
    public List<ReceivedMessage> messagesById(String topic, String id, boolean withHalf) {
        return messages.byId(topic, id, withHalf);
    }

    /**
     * Returns whether the topic has a message with this producer-assigned id. Half messages
     * (uncommitted transactional messages) also count.
     */
    public boolean hasMessageOrHalf(String topic, String id) {
        return !messagesById(topic, id, true).isEmpty();
    }

    /**
     * Republishes a stored message as a new one on the current master, keeping its body, flag and
     * creation time. A message that is republished to its own retry or dead-letter topic also keeps
     * its number of delivery attempts.
     *
     * @param group the producer group
     * @param queue the target queue; a negative queue id selects any queue of that broker group
     * @param properties all properties of the new message, including {@code UNIQ_KEY}
     */
    public void sendAgain(
            String group,
            MessageQueue queue,
            StoredMessage message,
            Map<String, String> properties) {
        messages.sendAgain(group, queue, message, properties);
    }

    void update(String address, RemotingCommand request) {
        invoke(address, request, response -> true);
    }

    <T> T invoke(String address, RemotingCommand request, Function<RemotingCommand, T> decoder) {
        return await(
                core.brokers()
                        .invokeForSuccess(
                                address, request, core.options().callTimeoutMs(), decoder));
    }

    static <T> T orIfAbsent(Supplier<T> query, T ifAbsent) {
        try {
            return query.get();
        } catch (WaystationException e) {
            if (e.failure() == Failure.NOT_FOUND) {
                return ifAbsent;
            }
            throw e;
        }
    }

    <T> T await(CompletableFuture<T> future) {
        return Failures.await(future, core.options().awaitMs());
    }

    static RemotingCommand request(int code) {
        return RemotingCommand.request(code, Serialization.BINARY);
    }
}
