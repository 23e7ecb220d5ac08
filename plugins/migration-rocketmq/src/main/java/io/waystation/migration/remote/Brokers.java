package io.waystation.migration.remote;

import static io.waystation.wire.RemotingCommand.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.access.SystemGroups;
import io.waystation.management.ManagementException.Reason;
import io.waystation.migration.state.Side;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClientConnection;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.body.TopicStatsTable;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The masters of one side. Methods block, and throw FAILED unless every master responds. An
 * instance remembers the consumers that it has read, so it serves one check. Thread-safe.
 */
public final class Brokers {
    /** Every client registers this group, whether or not it produces. */
    private static final String INNER_PRODUCER = "CLIENT_INNER_PRODUCER";

    /** A group that every RocketMQ broker has. Its pulls commit no offset. */
    private static final String READER = "TOOLS_CONSUMER";

    private static final int PULL_WITH_SUBSCRIPTION = 0x4;

    private final Side side;
    private final Link link;
    private final Map<String, String> masters;
    private final Memo<String, List<Member>> members = new Memo<>();
    private final Memo<String, Set<String>> subscribers = new Memo<>();
    private final Memo<String, Map<String, String>> settings = new Memo<>();

    private Brokers(Side side, Link link, Map<String, String> masters) {
        this.side = side;
        this.link = link;
        this.masters = Collections.unmodifiableMap(masters);
    }

    /** Reads the masters from a name server. Each expected or listed broker must have one. */
    public static Brokers find(Side side, Link link, Collection<String> expected) {
        Reply reply =
                Link.await(link.askNameServer(() -> request(RequestCode.GET_BROKER_CLUSTER_INFO)));
        if (reply.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_NOT_A_NAME_SERVER",
                            "{0} is not a name server; it may be a broker or proxy. Specify the"
                                    + " applications' namesrvAddr, whose port is usually 9876",
                            reply.address())
                    .at("from");
        }
        Map<String, BrokerData> listed = reply.decode(ClusterInfo::decode).brokers();
        Map<String, String> masters = new TreeMap<>();
        for (String name : Stream.concat(expected.stream(), listed.keySet().stream()).toList()) {
            masters.put(
                    name,
                    Optional.ofNullable(listed.get(name))
                            .map(broker -> broker.addresses().get(0L))
                            .orElseThrow(() ->
                                    Reason.FAILED.because(
                                            "MIGRATION_NO_MASTER",
                                            "Broker {0} of {1} has no master. Start it; if"
                                                    + " it was removed for good, repeat"
                                                    + " 'waystation migrate start' with"
                                                    + " --force",
                                            name,
                                            side.product())));
        }
        if (masters.isEmpty()) {
            throw Reason.FAILED.because(
                    "MIGRATION_NO_BROKERS",
                    "The name server of {0} lists no brokers. Start them, or check the address",
                    side.product());
        }
        return new Brokers(side, link, masters);
    }

    /** Returns the masters' addresses by broker name. */
    public Map<String, String> masters() {
        return masters;
    }

    public Reply call(String address, RemotingCommand request) {
        return Link.await(link.send(address, request));
    }

    /** Sends a request about a queue to its master. */
    public Reply call(MessageQueue queue, RemotingCommand request) {
        return call(
                Objects.requireNonNull(masters.get(queue.brokerName())),
                request.add("topic", queue.topic()).add("queueId", queue.queueId()));
    }

    /** Sends a request to all masters at once. */
    public List<Reply> callAll(Supplier<RemotingCommand> request) {
        List<CompletableFuture<Reply>> pending =
                masters.values().stream().map(master -> link.send(master, request.get())).toList();
        return pending.stream().map(Link::await).toList();
    }

    /** Like {@link #callAll}, but omits the masters that lack the topic or group. */
    private List<Reply> callHolders(Supplier<RemotingCommand> request) {
        return callAll(request).stream()
                .filter(reply ->
                        reply.code() != ResponseCode.TOPIC_NOT_EXIST
                                && reply.code() != ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST
                                && reply.code() != ResponseCode.CONSUMER_NOT_ONLINE)
                .toList();
    }

    /** Returns the route that each name server gives to clients, if it gives one. */
    public Map<String, Optional<TopicRouteData>> servedRoutes(String topic) {
        Map<String, Optional<TopicRouteData>> routes = new TreeMap<>();
        link.askAllNameServers(
                        () -> request(RequestCode.GET_ROUTEINFO_BY_TOPIC).add("topic", topic))
                .forEach((address, reply) ->
                        routes.put(
                                address,
                                reply.filter(Reply::isSuccess)
                                        .map(each -> each.decode(TopicRouteData::decode))));
        return routes;
    }

    public Map<String, TopicConfig> topics() {
        Map<String, TopicConfig> topics = new TreeMap<>();
        callAll(() -> request(RequestCode.GET_ALL_TOPIC_CONFIG))
                .forEach(reply ->
                        topics.putAll(reply.decode("topicConfigTable", TopicConfig::decodeTable)));
        return topics;
    }

    /** Returns the names of the applications' consumer groups. */
    public Set<String> groups() {
        Set<String> groups = new TreeSet<>();
        callAll(() -> request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG))
                .forEach(reply ->
                        reply.table("subscriptionGroupTable")
                                .fieldNames()
                                .forEachRemaining(groups::add));
        groups.removeIf(SystemGroups::contains);
        return groups;
    }

    /** Returns the groups that subscribe to a topic or have offsets in it. */
    public Set<String> subscribers(String topic) {
        return subscribers.get(
                topic,
                _ -> {
                    Set<String> groups = new TreeSet<>();
                    callHolders(() ->
                                    request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                                            .add("topic", topic))
                            .forEach(reply ->
                                    groups.addAll(
                                            reply.<List<String>>decode(
                                                    "groupList", NameList::groups)));
                    groups.removeIf(SystemGroups::contains);
                    return groups;
                });
    }

    public List<Member> members(String group) {
        return members.get(group, this::readMembers);
    }

    private List<Member> readMembers(String group) {
        Map<String, Member> found = new TreeMap<>();
        for (Reply reply :
                callHolders(() ->
                        request(RequestCode.GET_CONSUMER_CONNECTION_LIST)
                                .add("consumerGroup", group))) {
            JsonNode body = reply.json();
            Map<String, String> subscriptions = new TreeMap<>();
            body.path("subscriptionTable")
                    .forEachEntry((topic, each) ->
                            subscriptions.put(topic, each.path("subString").asText("")));
            for (ClientConnection each : reply.decode("connectionSet", ClientConnection::decode)) {
                found.put(
                        each.clientId(),
                        new Member(
                                group,
                                each.clientId(),
                                each.clientAddress(),
                                side,
                                reply.address(),
                                subscriptions,
                                body.path("messageModel").asText().equals("BROADCASTING"),
                                body.path("consumeType").asText().equals("CONSUME_POP")));
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns the connected producers, or empty if a broker is too old to list them. */
    public Optional<List<Client>> producers() {
        Map<String, Client> found = new TreeMap<>();
        for (Reply reply : callAll(() -> request(RequestCode.GET_ALL_PRODUCER_INFO))) {
            if (reply.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                return Optional.empty();
            }
            for (Map.Entry<String, JsonNode> group : reply.table("data").properties()) {
                for (JsonNode each : group.getValue()) {
                    Client client =
                            new Client(
                                    true,
                                    group.getKey(),
                                    each.path("clientId").asText(),
                                    each.path("remoteIP").asText().replaceFirst("^/", ""));
                    found.put(client.key(), client);
                }
            }
        }
        return Optional.of(
                found.values().stream()
                        .filter(each ->
                                !each.group().equals(INNER_PRODUCER)
                                        && !SystemGroups.contains(each.group()))
                        .toList());
    }

    /** Returns the first and the next offset of each queue. */
    public Map<MessageQueue, TopicOffset> queues(String topic) {
        Map<MessageQueue, TopicOffset> queues = new LinkedHashMap<>();
        callHolders(() -> request(RequestCode.GET_TOPIC_STATS_INFO).add("topic", topic))
                .forEach(reply ->
                        queues.putAll(
                                reply.decode("offsetTable", TopicStatsTable::decode).queues()));
        return queues;
    }

    /** Reads messages without a filter, and commits nothing. The caller checks the reply. */
    public Reply pull(MessageQueue queue, long offset, int messages) {
        return call(
                queue,
                request(RequestCode.PULL_MESSAGE)
                        .add("consumerGroup", READER)
                        .add("queueOffset", offset)
                        .add("maxMsgNums", messages)
                        .add("sysFlag", PULL_WITH_SUBSCRIPTION)
                        .add("commitOffset", 0)
                        .add("suspendTimeoutMillis", 0)
                        .add("subscription", "*")
                        .add("subVersion", 0)
                        .add("expressionType", "TAG"));
    }

    /** Returns a broker's settings under RocketMQ's keys. Some of their values are secret. */
    public Map<String, String> settings(String broker) {
        return settings.get(broker, this::readSettings);
    }

    private Map<String, String> readSettings(String broker) {
        Reply reply =
                call(
                        Objects.requireNonNull(masters.get(broker)),
                        request(RequestCode.GET_BROKER_CONFIG));
        Map<String, String> values = new HashMap<>();
        new String(reply.checked().body(), UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> values.put(parts[0].strip(), parts[1].strip()));
        return values;
    }

    public long messages(String topic) {
        return queues(topic).values().stream().mapToLong(TopicOffset::messageCount).sum();
    }

    /** Returns a group's committed offsets. A queue without one is absent, or has 0. */
    Map<MessageQueue, Long> offsets(String group, String topic, Set<MessageQueue> queues) {
        Map<MessageQueue, Long> offsets = new HashMap<>();
        for (Reply reply :
                callHolders(() ->
                        request(RequestCode.GET_CONSUME_STATS)
                                .add("consumerGroup", group)
                                .add("topic", topic))) {
            reply.decode(ConsumeStats::decode)
                    .queues()
                    .forEach((queue, progress) -> offsets.put(queue, progress.consumerOffset()));
        }
        if (side == Side.ROCKETMQ) {
            // RocketMQ omits a topic from the statistics while the group's heartbeats name others.
            for (MessageQueue queue : queues) {
                offsets.computeIfAbsent(queue, _ -> offset(group, queue).orElse(0));
            }
        }
        return offsets;
    }

    /** Returns a group's committed offset in one queue, if it has one. */
    public OptionalLong offset(String group, MessageQueue queue) {
        Reply reply =
                call(
                        queue,
                        request(RequestCode.QUERY_CONSUMER_OFFSET)
                                .add("consumerGroup", group)
                                .add("setZeroIfNotFound", false));
        return reply.code() == ResponseCode.QUERY_NOT_FOUND
                        || reply.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST
                ? OptionalLong.empty()
                : OptionalLong.of(reply.number("offset"));
    }
}
