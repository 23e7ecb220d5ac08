package io.waystation.nameserver;

import io.waystation.spi.GroupName;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.ClientZones;
import io.waystation.spi.route.TopicRoute;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.BrokerMemberGroup;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Builds the response bodies about routes as standard JSON. Thread-safe; does not block. */
final class RouteAnswers {
    private static final int READ_WRITE = QueueData.PERM_READ | QueueData.PERM_WRITE;

    /** What clients are told of a topic's permissions. */
    private static final int TOLD = READ_WRITE | QueueData.PERM_INHERIT;

    private final RouteTable table;
    private final KvConfig config;
    private final WritePermissions permissions = new WritePermissions();

    RouteAnswers(RouteTable table, KvConfig config) {
        this.table = table;
        this.config = config;
    }

    /**
     * A {@code TopicRouteData}. Of a topic that is local first, groups of other zones can only be
     * read as long as one of the client's zone can be written to.
     *
     * @param zone of the client, {@linkplain ClientZones#canonical canonical}
     * @throws WireException ({@code TOPIC_NOT_EXIST}) when no broker that clients can reach has it
     */
    byte[] route(String topic, String zone) {
        NavigableMap<GroupName, GroupRoute> groups = table.groups();
        List<BrokerData> brokers = new ArrayList<>();
        List<QueueData> queues = new ArrayList<>();
        Map<GroupName, TopicRoute> known = queuesOf(topic, groups);
        boolean isLocalOnly =
                known.values().stream().anyMatch(TopicRoute::isLocalFirst)
                        && known.entrySet().stream()
                                .anyMatch(
                                        each ->
                                                isWritableIn(
                                                        zone,
                                                        groups.get(each.getKey()),
                                                        each.getValue()));
        for (Map.Entry<GroupName, TopicRoute> entry : known.entrySet()) {
            GroupRoute group = groups.get(entry.getKey());
            if (group != null && group.isLive()) {
                brokers.add(broker(group));
                queues.add(queues(group, entry.getValue(), !isLocalOnly || group.isIn(zone)));
            }
        }
        if (brokers.isEmpty()) {
            throw noRoute(topic);
        }
        String order = config.get(KvConfig.ORDER_NAMESPACE, topic);
        return new TopicRouteData(brokers, queues, order).encode();
    }

    /**
     * Like {@link #route}, but the name of a cluster or broker group also has a route, without
     * readable queues: {@code createTopic} of RocketMQ's clients finds its brokers that way.
     */
    byte[] routeOfTopicOrBrokers(String name, String zone) {
        if (name.equals(Names.AUTO_CREATE_TOPIC)) {
            checkTemplateIsWritable();
        }
        if (!table.allQueues(name).isEmpty()) {
            return route(name, zone);
        }
        List<GroupRoute> named =
                liveGroups().stream()
                        .filter(
                                group ->
                                        group.group().value().equals(name)
                                                || group.spokesman().cluster().equals(name))
                        .toList();
        if (named.isEmpty()) {
            return route(name, zone);
        }
        // A first send can still create a topic of this name.
        boolean isWritable = !table.allQueues(Names.AUTO_CREATE_TOPIC).isEmpty();
        TopicRoute route =
                new TopicRoute(name, 1, 1, QueueData.PERM_INHERIT | QueueData.PERM_WRITE, 0);
        return new TopicRouteData(
                        named.stream().map(RouteAnswers::broker).toList(),
                        named.stream().map(group -> queues(group, route, isWritable)).toList(),
                        null)
                .encode();
    }

    /**
     * A RocketMQ producer requests the template route once for each new topic. If that route has no
     * writable queue, the producer keeps it and can never create the topic. After an error, it
     * requests the route again.
     */
    private void checkTemplateIsWritable() {
        NavigableMap<GroupName, GroupRoute> groups = table.groups();
        Map<GroupName, TopicRoute> templates = table.allQueues(Names.AUTO_CREATE_TOPIC);
        if (!templates.isEmpty()
                && templates.entrySet().stream()
                        .noneMatch(
                                each -> isWritable(groups.get(each.getKey()), each.getValue()))) {
            throw new WireException(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "No route: no broker group that creates topics has a writable master");
        }
    }

    /**
     * Lets producers no longer have a group's queues, or have them again.
     *
     * @return how many topics the group has
     * @throws WireException when there is no such group
     */
    int setWritable(String groupName, boolean isWritable) {
        GroupName group =
                table.groups().keySet().stream()
                        .filter(each -> each.value().equals(groupName))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new WireException(
                                                ResponseCode.SYSTEM_ERROR,
                                                "no broker group '" + groupName + "' is known"));
        if (isWritable) {
            permissions.add(groupName);
        } else {
            permissions.wipe(groupName);
        }
        return (int)
                table.topics().values().stream()
                        .filter(queues -> queues.containsKey(group))
                        .count();
    }

    /** A {@code ClusterInfo}. */
    byte[] clusters() {
        return new ClusterInfo(liveGroups().stream().map(RouteAnswers::broker).toList()).encode();
    }

    /** A {@code TopicList} of all topics. */
    byte[] topics() {
        return NameList.topics(table.topics().keySet());
    }

    /** A {@code TopicList} of the topics that some group of the cluster has. */
    byte[] topicsOfCluster(String cluster) {
        Predicate<GroupRoute> inCluster = group -> group.spokesman().cluster().equals(cluster);
        List<GroupName> members =
                liveGroups().stream().filter(inCluster).map(GroupRoute::group).toList();
        List<String> topics = new ArrayList<>();
        table.topics()
                .forEach(
                        (topic, queues) -> {
                            if (members.stream().anyMatch(queues::containsKey)) {
                                topics.add(topic);
                            }
                        });
        return NameList.topics(topics);
    }

    /** A {@code TopicList} of names that no user should take: clusters, groups, system topics. */
    byte[] systemTopics() {
        NavigableSet<String> names = new TreeSet<>();
        for (GroupRoute group : liveGroups()) {
            names.add(group.spokesman().cluster());
            names.add(group.group().value());
        }
        table.topics().keySet().stream().filter(TopicNames::isSystem).forEach(names::add);
        return NameList.topics(names);
    }

    /**
     * A {@code GetBrokerMemberGroupResponseBody}; without addresses when there is no such group.
     */
    byte[] members(String cluster, String groupName) {
        Map<Long, String> addresses = Map.of();
        for (GroupRoute group : liveGroups()) {
            if (group.group().value().equals(groupName)
                    && group.spokesman().cluster().equals(cluster)) {
                addresses = group.addresses();
            }
        }
        return BrokerMemberGroup.encode(cluster, groupName, addresses);
    }

    private NavigableMap<GroupName, TopicRoute> queuesOf(
            String topic, NavigableMap<GroupName, GroupRoute> groups) {
        NavigableMap<GroupName, TopicRoute> known = table.allQueues(topic);
        if (!TopicNames.isRetry(topic)) {
            return known;
        }
        NavigableMap<GroupName, TopicRoute> all = new TreeMap<>(groups.comparator());
        for (GroupRoute group : groups.values()) {
            if (group.hasMaster()) {
                all.put(group.group(), new TopicRoute(topic, 1, 1, READ_WRITE, 0));
            }
        }
        all.putAll(known);
        return all;
    }

    private boolean isWritableIn(String zone, @Nullable GroupRoute group, TopicRoute topic) {
        return group != null && isWritable(group, topic) && group.isIn(zone);
    }

    private boolean isWritable(@Nullable GroupRoute group, TopicRoute topic) {
        return group != null
                && group.hasMaster()
                && (permissions(group, topic) & QueueData.PERM_WRITE) != 0;
    }

    private WireException noRoute(String topic) {
        if (table.allQueues(topic).isEmpty()
                && table.groups().values().stream().noneMatch(GroupRoute::hasMaster)) {
            return new WireException(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "No route: no broker group has a master, so topic '"
                            + topic
                            + "' is not known to this name server. 'waystation cluster check'"
                            + " shows the cause");
        }
        String why =
                table.allQueues(topic).isEmpty()
                        ? "is not known to this name server: not created yet, or no broker that"
                                + " has it has registered"
                        : "is known, but no broker that has it is running";
        return new WireException(
                ResponseCode.TOPIC_NOT_EXIST, "No route: topic '" + topic + "' " + why);
    }

    private List<GroupRoute> liveGroups() {
        return table.groups().values().stream().filter(GroupRoute::isLive).toList();
    }

    private static BrokerData broker(GroupRoute group) {
        BrokerRoute spokesman = group.spokesman();
        return new BrokerData(
                spokesman.cluster(), group.group().value(), group.addresses(), group.zone());
    }

    private QueueData queues(GroupRoute group, TopicRoute topic, boolean isOffered) {
        int all = permissions(group, topic);
        return new QueueData(
                group.group().value(),
                topic.readQueues(),
                topic.writeQueues(),
                isOffered ? all : all & ~QueueData.PERM_WRITE,
                topic.systemFlag());
    }

    private int permissions(GroupRoute group, TopicRoute topic) {
        int all = topic.permissions() & TOLD;
        return permissions.isWiped(group.group().value()) || table.isWithheld(group.group())
                ? all & ~QueueData.PERM_WRITE
                : all;
    }

    /** Returns whether another site may have taken over without this name server knowing. */
    boolean isIsolated() {
        return table.isIsolated();
    }
}
