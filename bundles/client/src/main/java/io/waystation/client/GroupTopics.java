package io.waystation.client;

import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;
import io.waystation.wire.message.Names;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * Administers the topics and consumer groups of one broker group. All requests go to the broker
 * that was the master when this object was created. Failures are reported as in {@link Admin}.
 * Thread-safe.
 */
public final class GroupTopics {

    private final Admin admin;
    private final String name;
    private final String master;

    GroupTopics(Admin admin, String name, String master) {
        this.admin = admin;
        this.name = name;
        this.master = master;
    }

    /** Returns the name of the broker group. */
    public String name() {
        return name;
    }

    /** Returns the address of the master, as {@code host:port}. */
    public String master() {
        return master;
    }

    /** Checks with a small request that the master responds, and returns this object. */
    public GroupTopics responding() {
        try {
            Optional<TopicConfig> unused = find(Names.TRACE_TOPIC);
        } catch (WaystationException e) {
            // A refusal is a response too.
            if (e.failure() != Failure.REFUSED) {
                throw e;
            }
        }
        return this;
    }

    /** Returns the settings of all topics on this broker group, by name. */
    public Map<String, TopicConfig> all() {
        return admin.invoke(
                master,
                Admin.request(RequestCode.GET_ALL_TOPIC_CONFIG),
                response -> TopicConfig.decodeTable(response.bodyBytes()));
    }

    /** Returns the settings of a topic, or empty if this broker group does not have the topic. */
    public Optional<TopicConfig> find(String topic) {
        return Admin.orIfAbsent(
                () ->
                        admin.invoke(
                                master,
                                Admin.request(RequestCode.GET_TOPIC_CONFIG).add("topic", topic),
                                response -> Optional.of(TopicConfig.decode(response.bodyBytes()))),
                Optional.empty());
    }

    /** Creates or updates a topic on this broker group only, like {@link Admin#putTopic}. */
    public void put(TopicConfig topic) {
        admin.update(
                master,
                TopicAdmin.putRequest(topic, Collections.emptyMap())
                        .add(WaystationRequestCode.ACCEPT_LOSS_FIELD, admin.consent().isGiven()));
    }

    /**
     * Returns why this broker group is weaker than another, so that new topics leave it out by
     * default: {@code ONE_COPY} or {@code ASYNC}. Returns an empty string if it is not weaker, or
     * the broker does not report it.
     */
    public String weakness() {
        return admin.brokerRuntime(master).getOrDefault("waystation.weakness", "");
    }

    /**
     * Deletes a topic with its messages. Unread ones need {@linkplain Admin#withConsent consent}.
     */
    public void delete(String topic) {
        admin.consent()
                .require(() ->
                        UnreadMessages.ofTopic(
                                admin.requiringAllGroups(), topic, Collections.singleton(this)));
        deleteUnchecked(topic);
    }

    void deleteUnchecked(String topic) {
        try {
            admin.update(
                    master, Admin.request(RequestCode.DELETE_TOPIC_IN_BROKER).add("topic", topic));
        } catch (WaystationException e) {
            // The client closes its connection to a broker that has left all its routes, and the
            // new route can overtake the response. A repetition could delete a recreated topic.
            if (!e.mayHaveHappened() || !isConfirmedAbsent(topic)) {
                throw e;
            }
        }
    }

    private boolean isConfirmedAbsent(String topic) {
        try {
            return !find(topic).isPresent();
        } catch (WaystationException e) {
            return false;
        }
    }

    /**
     * Returns the settings of a consumer group, or empty if it does not exist on this broker group.
     */
    public Optional<SubscriptionGroupConfig> consumerGroup(String consumerGroup) {
        return Admin.orIfAbsent(
                () ->
                        admin.invoke(
                                master,
                                Admin.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG)
                                        .add("group", consumerGroup),
                                response ->
                                        Optional.of(
                                                SubscriptionGroupConfig.decode(
                                                        response.bodyBytes()))),
                Optional.empty());
    }

    /** Creates or updates a consumer group on this broker group only. */
    public void put(SubscriptionGroupConfig consumerGroup) {
        admin.update(
                master,
                Admin.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(consumerGroup.encode()));
    }

    /** Returns the number of messages of a topic on this broker group. */
    public long messages(String topic) {
        return queues(topic).values().stream().mapToLong(TopicOffset::messageCount).sum();
    }

    /** Returns a consumer group's lag in a topic, in messages. */
    public long backlog(String consumerGroup, String topic) {
        Map<MessageQueue, ConsumeOffset> progress =
                Admin.orIfAbsent(
                        () ->
                                admin.invoke(
                                        master,
                                        Admin.request(RequestCode.GET_CONSUME_STATS)
                                                .add("consumerGroup", consumerGroup)
                                                .add("topic", topic),
                                        response ->
                                                ConsumeStats.decode(response.bodyBytes()).queues()),
                        Collections.emptyMap());
        long total = 0;
        for (Map.Entry<MessageQueue, TopicOffset> queue : queues(topic).entrySet()) {
            ConsumeOffset consumed = progress.get(queue.getKey());
            long stored = queue.getValue().messageCount();
            long lag =
                    consumed == null ? stored : consumed.brokerOffset() - consumed.consumerOffset();
            total += Math.max(0, Math.min(stored, lag));
        }
        return total;
    }

    private Map<MessageQueue, TopicOffset> queues(String topic) {
        return Admin.orIfAbsent(
                () ->
                        admin.invoke(
                                master,
                                Admin.request(RequestCode.GET_TOPIC_STATS_INFO).add("topic", topic),
                                response -> TopicStatsTable.decode(response.bodyBytes()).queues()),
                Collections.emptyMap());
    }

    /** Returns the number of a topic's messages that a linked JMS destination has yet to copy. */
    long unimported(String topic) {
        try {
            return admin.invoke(
                    master,
                    Admin.request(WaystationRequestCode.COUNT_UNIMPORTED).add("topic", topic),
                    response -> response.requiredLong("messages"));
        } catch (WaystationException e) {
            // RocketMQ's brokers, and those of Waystation before 2.0, do not count them.
            if (e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
            return 0;
        }
    }

    /**
     * Returns the number of scheduled messages and half messages that this broker group holds for a
     * topic. Waystation only.
     *
     * @return the number of messages, or -1 if the broker group has too many to count
     */
    public long waiting(String topic) {
        return admin.invoke(
                master,
                Admin.request(RequestCode.GET_BROKER_RUNTIME_INFO).add("waitingFor", topic),
                response ->
                        Long.parseLong(
                                TextTable.decode(response.bodyBytes())
                                        .getOrDefault("waystation.waiting", "0")));
    }
}
