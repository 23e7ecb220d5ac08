package io.waystation.client;

import io.waystation.wire.RemotingCommand;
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
import java.util.SortedMap;
import java.util.TreeMap;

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
     * Lists what can be undeleted, as {@link WaystationRequestCode#LIST_DELETED} describes.
     * Waystation only.
     */
    public Map<String, String> deleted() {
        return admin.invoke(
                master,
                Admin.request(WaystationRequestCode.LIST_DELETED),
                response -> TextTable.decode(response.bodyBytes()));
    }

    /**
     * Starts to undo a deletion, which {@link #deleted} lists until that is done. Idempotent.
     * Waystation only.
     */
    public void undelete(long position) {
        admin.update(
                master, Admin.request(WaystationRequestCode.UNDELETE).add("position", position));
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

    /**
     * Counts the dead letters on this broker group. Waystation only.
     *
     * @param reader the consumer group whose offsets mark dead letters as processed
     * @return for each consumer group with a dead-letter topic, the total and the number of
     *     unprocessed messages, separated by a space
     */
    public Map<String, String> countDeadLetters(String reader) {
        return table(
                Admin.request(WaystationRequestCode.COUNT_DEAD_LETTERS)
                        .add("consumerGroup", reader));
    }

    /**
     * Redelivers the first dead letters of an offset range to their consumer group only. The dead
     * letters are kept. Waystation only.
     *
     * @param to the end of the range, exclusive
     * @param isPreview whether to compute the result without delivering anything
     * @return the offset at which to continue, under the key {@code next}; and numbers of messages,
     *     under keys that consist of the outcome, a space and the original topic
     */
    public Map<String, String> redeliver(
            String consumerGroup, int queueId, long from, long to, boolean isPreview) {
        return table(
                rangeRequest(
                                WaystationRequestCode.REDELIVER_DEAD_LETTERS,
                                consumerGroup,
                                queueId,
                                from,
                                to)
                        .add("preview", isPreview));
    }

    /**
     * Like {@link #redeliver}, but marks each dead letter atomically with its delivery. Fails with
     * the response code {@code NO_MESSAGE} if one is already marked.
     *
     * @param reader as in {@link #countDeadLetters}
     */
    public Map<String, String> redeliverOnce(
            String reader, String consumerGroup, int queueId, long from, long to) {
        return table(
                rangeRequest(
                                WaystationRequestCode.REDELIVER_DEAD_LETTERS,
                                consumerGroup,
                                queueId,
                                from,
                                to)
                        .add("reader", reader));
    }

    /**
     * Marks a range of dead letters as processed. Idempotent. Waystation only.
     *
     * @return whether the whole range now counts as processed
     */
    public boolean markDeadLetters(
            String reader, String consumerGroup, int queueId, long from, long to) {
        return admin.invoke(
                master,
                rangeRequest(
                                WaystationRequestCode.MARK_DEAD_LETTERS,
                                consumerGroup,
                                queueId,
                                from,
                                to)
                        .add("reader", reader),
                response -> response.requiredBoolean("marked"));
    }

    /**
     * Returns the exclusive end of each range of unmarked dead letters, by its first offset.
     * Waystation only.
     */
    public SortedMap<Long, Long> pendingDeadLetters(
            String reader, String consumerGroup, int queueId) {
        SortedMap<Long, Long> ranges = new TreeMap<>();
        table(
                        queueRequest(
                                        WaystationRequestCode.LIST_PENDING_DEAD_LETTERS,
                                        consumerGroup,
                                        queueId)
                                .add("reader", reader))
                .forEach((from, to) -> ranges.put(Long.valueOf(from), Long.valueOf(to)));
        return ranges;
    }

    private static RemotingCommand queueRequest(int code, String consumerGroup, int queueId) {
        return Admin.request(code).add("consumerGroup", consumerGroup).add("queueId", queueId);
    }

    private static RemotingCommand rangeRequest(
            int code, String consumerGroup, int queueId, long from, long to) {
        return queueRequest(code, consumerGroup, queueId).add("offset", from).add("endOffset", to);
    }

    private Map<String, String> table(RemotingCommand request) {
        return admin.invoke(master, request, response -> TextTable.decode(response.bodyBytes()));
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

    /** Returns the figures of a topic by name, or none if the broker does not have them. */
    public Map<String, String> summary(String topic) {
        try {
            return admin.controlRetention(
                    master, "summary", Collections.singletonMap("topic", topic));
        } catch (WaystationException e) {
            if (e.responseCode() != ResponseCode.INVALID_PARAMETER
                    && e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
            return Collections.emptyMap();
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
