package io.waystation.client;

import static io.waystation.client.Admin.orIfAbsent;
import static io.waystation.client.Admin.request;

import io.waystation.wire.RequestCode;
import io.waystation.wire.body.ClientConnection;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.SubscriptionGroupConfig;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Changes and inspects consumer groups for {@link Admin}. Thread-safe. */
final class ConsumerGroupAdmin {
    private final Admin admin;
    private final ClientCore core;

    ConsumerGroupAdmin(Admin admin, ClientCore core) {
        this.admin = admin;
        this.core = core;
    }

    void put(SubscriptionGroupConfig group) {
        ProducerOptions.checkedGroup(group.groupName());
        admin.masters().forEach(address -> new GroupTopics(admin, address).put(group));
    }

    List<SubscriptionGroupConfig> createOrChange(
            SubscriptionGroupConfig initial, UnaryOperator<SubscriptionGroupConfig> change) {
        String name = ProducerOptions.checkedGroup(initial.groupName());
        // A request for one consumer group would create it, with the defaults.
        Settings<SubscriptionGroupConfig> current = admin.groups(Settings.unknown());
        SubscriptionGroupConfig model = current.all().getOrDefault(name, initial);
        List<SubscriptionGroupConfig> stored = new ArrayList<>();
        for (String address : current.masters()) {
            SubscriptionGroupConfig desired =
                    change.apply(current.at(address).getOrDefault(name, model));
            new GroupTopics(admin, address).put(desired);
            stored.add(desired);
        }
        return stored;
    }

    void delete(String group) {
        for (String address : admin.masters()) {
            admin.update(
                    address,
                    request(RequestCode.DELETE_SUBSCRIPTIONGROUP)
                            .add("groupName", group)
                            .add("cleanOffset", true));
        }
    }

    Map<MessageQueue, ConsumeOffset> progress(String group) {
        Map<MessageQueue, ConsumeOffset> queues = new LinkedHashMap<>();
        consumeStats(group).forEach(stats -> queues.putAll(stats.queues()));
        return queues;
    }

    MessageCount count(String group) {
        return MessageCount.ofGroup(consumeStats(group));
    }

    Set<String> ofTopic(String topic) {
        Set<String> groups = new TreeSet<>();
        for (String address : admin.masters()) {
            groups.addAll(
                    orIfAbsent(
                            () ->
                                    admin.invoke(
                                            address,
                                            request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                                                    .add("topic", topic),
                                            response -> NameList.groups(response.bodyBytes())),
                            new ArrayList<>()));
        }
        return groups;
    }

    Collection<ClientConnection> members(String group) {
        Map<String, ClientConnection> members = new LinkedHashMap<>();
        for (String address : admin.masters()) {
            List<ClientConnection> connections =
                    orIfAbsent(
                            () ->
                                    admin.invoke(
                                            address,
                                            request(RequestCode.GET_CONSUMER_CONNECTION_LIST)
                                                    .add("consumerGroup", group),
                                            response ->
                                                    ClientConnection.decode(response.bodyBytes())),
                            new ArrayList<>());
            connections.forEach(member -> members.putIfAbsent(member.clientId(), member));
        }
        return members.values();
    }

    Map<MessageQueue, Long> resetOffsets(String group, String topic, long epochMs) {
        if (!members(group).isEmpty()) {
            throw new WaystationException(
                    Failure.REFUSED, "members of " + group + " are connected: stop them first");
        }
        Puller puller = new Puller(core, ProducerOptions.checkedGroup(group));
        Map<MessageQueue, Long> offsets = new LinkedHashMap<>();
        for (MessageQueue queue : puller.queues(topic)) {
            long offset = epochMs < 0 ? puller.maxOffset(queue) : puller.offsetAt(queue, epochMs);
            puller.reset(queue, offset);
            offsets.put(queue, offset);
        }
        return offsets;
    }

    private List<ConsumeStats> consumeStats(String group) {
        ConsumeStats emptyStats = new ConsumeStats(0, 0, Collections.emptyMap());
        List<ConsumeStats> all = new ArrayList<>();
        for (String address : admin.masters()) {
            all.add(
                    orIfAbsent(
                            () ->
                                    admin.invoke(
                                            address,
                                            request(RequestCode.GET_CONSUME_STATS)
                                                    .add("consumerGroup", group),
                                            response -> ConsumeStats.decode(response.bodyBytes())),
                            emptyStats));
        }
        return all;
    }
}
