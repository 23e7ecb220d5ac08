package io.waystation.client;

import static io.waystation.client.Admin.request;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Changes and measures topics for {@link Admin}. Thread-safe. */
final class TopicAdmin {
    private final Admin admin;
    private final ClientCore core;

    TopicAdmin(Admin admin, ClientCore core) {
        this.admin = admin;
        this.core = core;
    }

    void put(TopicConfig topic) {
        checkName(topic);
        boolean isStored = false;
        for (String address : admin.masters()) {
            isStored |= putUnlessWeaker(address, putRequest(topic));
        }
        if (!isStored) {
            throw onlyWeakerGroups();
        }
    }

    private boolean putUnlessWeaker(String address, RemotingCommand request) {
        return admin.invoke(
                address,
                request.add(WaystationRequestCode.UNLESS_WEAKER_FIELD, true),
                response -> !response.has(WaystationRequestCode.SKIPPED_FIELD));
    }

    private static WaystationException onlyWeakerGroups() {
        return new WaystationException(
                Failure.UNAVAILABLE,
                "only weaker broker groups have a master now; try again, or name the groups");
    }

    List<TopicConfig> change(String topic, UnaryOperator<TopicConfig> change) {
        List<TopicConfig> stored = new ArrayList<>();
        for (Map.Entry<String, TopicConfig> host : find(topic, admin.masters()).entrySet()) {
            TopicConfig desired = change.apply(host.getValue());
            admin.update(host.getKey(), putRequest(desired, host.getValue().attributes()));
            stored.add(desired);
        }
        return stored;
    }

    List<TopicConfig> createOrChange(
            TopicConfig initial, Set<String> brokerGroups, UnaryOperator<TopicConfig> change) {
        checkName(initial);
        Set<String> masters = admin.masters();
        List<String> targets = new ArrayList<>(brokerGroups.isEmpty() ? masters : new HashSet<>());
        brokerGroups.forEach(group -> targets.add(admin.topicsOf(group).master()));
        Map<String, TopicConfig> current = find(initial.topicName(), masters);
        // A broker group that the topic is leaving has it read-only, and is no model for another.
        TopicConfig model =
                current.values().stream()
                        .max(Comparator.comparing(each -> each.perm() & QueueData.PERM_WRITE))
                        .orElse(initial);
        List<TopicConfig> stored = new ArrayList<>();
        for (String address : targets) {
            TopicConfig before = current.get(address);
            TopicConfig desired = change.apply(before == null ? model : before);
            RemotingCommand request =
                    before == null ? putRequest(desired) : putRequest(desired, before.attributes());
            if (!brokerGroups.isEmpty()) {
                admin.update(address, request);
            } else if (!putUnlessWeaker(address, request)) {
                continue;
            }
            stored.add(desired);
        }
        if (stored.isEmpty()) {
            throw onlyWeakerGroups();
        }
        return stored;
    }

    /** Returns a topic's settings at those masters that have it, by address. */
    private Map<String, TopicConfig> find(String topic, Collection<String> masters) {
        Map<String, TopicConfig> found = new LinkedHashMap<>();
        for (String address : masters) {
            find(topic, new GroupTopics(admin, address)).ifPresent(it -> found.put(address, it));
        }
        return found;
    }

    private static Optional<TopicConfig> find(String topic, GroupTopics group) {
        try {
            return group.find(topic);
        } catch (WaystationException e) {
            // RocketMQ 4 can only list all topics.
            if (e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
            return Optional.ofNullable(group.all().get(topic));
        }
    }

    void putAt(TopicConfig topic, Collection<String> addresses) {
        checkName(topic);
        addresses.forEach(address -> admin.update(address, putRequest(topic)));
    }

    void delete(String topic) {
        for (String address : admin.masters()) {
            admin.update(address, request(RequestCode.DELETE_TOPIC_IN_BROKER).add("topic", topic));
        }
        core.routes().forget(topic);
        try {
            admin.await(
                    core.nameServers()
                            .invoke(
                                    () ->
                                            request(RequestCode.DELETE_TOPIC_IN_NAMESRV)
                                                    .add("topic", topic),
                                    response -> true));
        } catch (WaystationException e) {
            // Ignore a "not supported" response. A name server that does not support this request
            // learns of deleted topics from the brokers.
            if (e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
        }
    }

    Map<MessageQueue, TopicOffset> stats(String topic) {
        Map<MessageQueue, TopicOffset> queues = new LinkedHashMap<>();
        topicTables(topic).forEach(table -> queues.putAll(table.queues()));
        return queues;
    }

    MessageCount count(String topic) {
        return MessageCount.ofTopic(topicTables(topic));
    }

    private List<TopicStatsTable> topicTables(String topic) {
        List<TopicStatsTable> tables = new ArrayList<>();
        // Bypass the route cache. Otherwise every topic that a monitoring tool polls would be
        // cached and refreshed periodically.
        for (String address :
                TopicRoute.of(topic, admin.await(core.nameServers().route(topic)))
                        .masters()
                        .values()) {
            tables.add(
                    admin.invoke(
                            address,
                            request(RequestCode.GET_TOPIC_STATS_INFO).add("topic", topic),
                            response -> TopicStatsTable.decode(response.bodyBytes())));
        }
        return tables;
    }

    private static void checkName(TopicConfig topic) {
        String problem = Names.topicProblem(topic.topicName());
        if (problem != null) {
            throw new IllegalArgumentException(problem + ": '" + topic.topicName() + "'");
        }
    }

    private static RemotingCommand putRequest(TopicConfig topic) {
        return putRequest(topic, Collections.emptyMap());
    }

    /** Omits the attributes that are already stored, because RocketMQ refuses to set some again. */
    private static RemotingCommand putRequest(TopicConfig topic, Map<String, String> stored) {
        StringJoiner attributes = new StringJoiner(",");
        for (Map.Entry<String, String> attribute : topic.attributes().entrySet()) {
            if (!attribute.getValue().equals(stored.get(attribute.getKey()))) {
                attributes.add("+" + attribute.getKey() + "=" + attribute.getValue());
            }
        }

        RemotingCommand request =
                request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .add("topic", topic.topicName())
                        .add("defaultTopic", Names.AUTO_CREATE_TOPIC)
                        .add("readQueueNums", topic.readQueueNums())
                        .add("writeQueueNums", topic.writeQueueNums())
                        .add("perm", topic.perm())
                        .add("topicFilterType", "SINGLE_TAG")
                        .add("topicSysFlag", topic.topicSysFlag())
                        .add("order", topic.order());
        if (attributes.length() > 0) {
            request.add("attributes", attributes.toString());
        }
        return request;
    }
}
