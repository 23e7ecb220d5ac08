package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.BrokerMemberGroup;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.jms.JmsProtocol;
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

/**
 * Builds the JSON response bodies for route, topic and cluster queries. Thread-safe; does not
 * block.
 */
final class RouteResponses {
    private static final int READ_WRITE = QueueData.PERM_READ | QueueData.PERM_WRITE;

    /** The mask of the topic permission bits that are sent to clients. */
    private static final int CLIENT_PERMISSIONS = READ_WRITE | QueueData.PERM_INHERIT;

    private final RouteTable table;
    private final KvConfig config;
    private final Listener listener;
    private final boolean listsNodes;

    RouteResponses(RouteTable table, KvConfig config, Listener listener) {
        this(table, config, listener, false);
    }

    private RouteResponses(
            RouteTable table, KvConfig config, Listener listener, boolean listsNodes) {
        this.listsNodes = listsNodes;
        this.listener = listener;
        this.table = table;
        this.config = config;
    }

    /** Returns responses that list a master under its own address, beside its load balancer's. */
    RouteResponses withNodeAddresses() {
        return new RouteResponses(table, config, listener, true);
    }

    /**
     * Returns a topic's route as an encoded {@code TopicRouteData}. If the topic is local-first (it
     * prefers the client's zone) and a broker group in that zone is writable, the groups in other
     * zones are reported as read-only.
     *
     * @param zone the client's {@linkplain ClientZones#canonical canonical} zone
     * @throws WireException ({@code TOPIC_NOT_EXIST}) if no reachable broker has the topic
     */
    byte[] route(String topic, String zone) {
        return route(topic, zone, table.groups());
    }

    private byte[] route(String topic, String zone, NavigableMap<GroupName, GroupRoute> groups) {
        List<BrokerData> brokers = new ArrayList<>();
        List<QueueData> queues = new ArrayList<>();
        Map<GroupName, TopicRoute> known = queuesOf(topic, groups);
        boolean isLocalOnly =
                known.values().stream().anyMatch(TopicRoute::isLocalFirst)
                        && known.entrySet().stream()
                                .anyMatch(each ->
                                        isWritableIn(
                                                zone, groups.get(each.getKey()), each.getValue()));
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
     * Returns a route like {@link #route}, but fills {@link Vacancies}, and also accepts the name
     * of a cluster or broker group. The route for such a name lists its brokers and has no readable
     * queues. RocketMQ clients use it in {@code createTopic} to find the brokers.
     */
    byte[] routeOfTopicOrBrokers(String name, String zone) {
        if (name.equals(Names.AUTO_CREATE_TOPIC)) {
            checkTemplateIsWritable();
        }
        if (!table.allQueues(name).isEmpty()) {
            // JMS requests are not forwarded.
            return route(
                    name,
                    zone,
                    name.equals(JmsProtocol.HOME_TOPIC)
                            ? table.groups()
                            : table.groupsWithStandIns());
        }
        List<GroupRoute> named =
                liveGroups().stream()
                        .filter(group ->
                                group.group().value().equals(name)
                                        || group.representative().cluster().equals(name))
                        .toList();
        if (named.isEmpty()) {
            return route(name, zone);
        }
        // If automatic topic creation is enabled, make the route writable, so that a send can still
        // create a topic with this name.
        boolean isWritable = !table.allQueues(Names.AUTO_CREATE_TOPIC).isEmpty();
        TopicRoute route =
                new TopicRoute(name, 1, 1, QueueData.PERM_INHERIT | QueueData.PERM_WRITE, 0);
        return new TopicRouteData(
                        named.stream().map(this::broker).toList(),
                        named.stream().map(group -> queues(group, route, isWritable)).toList(),
                        null)
                .encode();
    }

    /**
     * Throws if the template topic for auto-creation has no writable queue. A RocketMQ producer
     * requests the template's route once for each new topic. It would cache a route without
     * writable queues and never create the topic, whereas an error makes it retry.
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
     * Removes or restores the write permission of a group's queues in all routes.
     *
     * @return the number of topics in the group
     * @throws WireException if there is no such group
     */
    int setWritable(String groupName, boolean isWritable) {
        GroupName group =
                table.groups().keySet().stream()
                        .filter(each -> each.value().equals(groupName))
                        .findFirst()
                        .orElseThrow(() ->
                                new WireException(
                                        ResponseCode.SYSTEM_ERROR,
                                        "no broker group '" + groupName + "' is known"));
        if (isWritable) {
            table.writePermissions().add(groupName);
        } else {
            table.writePermissions().wipe(groupName);
        }
        return (int)
                table.topics().values().stream()
                        .filter(queues -> queues.containsKey(group))
                        .count();
    }

    /** Returns an encoded {@code ClusterInfo} of the live groups. */
    byte[] clusters() {
        Map<GroupName, GroupRoute> groups = table.groups();
        return new ClusterInfo(
                        groups.values().stream()
                                .filter(GroupRoute::isLive)
                                .map(this::broker)
                                .toList(),
                        listsNodes ? table.withoutMasterMs(groups) : Map.of())
                .encode();
    }

    /** Returns an encoded {@code TopicList} of all topics. */
    byte[] topics() {
        return NameList.topics(table.topics().keySet());
    }

    /**
     * Returns an encoded {@code TopicList} of the topics that exist in any group of the cluster.
     */
    byte[] topicsOfCluster(String cluster) {
        Predicate<GroupRoute> inCluster = group -> group.representative().cluster().equals(cluster);
        List<GroupName> members =
                liveGroups().stream().filter(inCluster).map(GroupRoute::group).toList();
        List<String> topics = new ArrayList<>();
        table.topics()
                .forEach((topic, queues) -> {
                    if (members.stream().anyMatch(queues::containsKey)) {
                        topics.add(topic);
                    }
                });
        return NameList.topics(topics);
    }

    /**
     * Returns an encoded {@code TopicList} of the reserved names: clusters, groups and system
     * topics.
     */
    byte[] systemTopics() {
        NavigableSet<String> names = new TreeSet<>();
        for (GroupRoute group : liveGroups()) {
            names.add(group.representative().cluster());
            names.add(group.group().value());
        }
        table.topics().keySet().stream().filter(TopicNames::isSystem).forEach(names::add);
        return NameList.topics(names);
    }

    /**
     * Returns an encoded {@code GetBrokerMemberGroupResponseBody}, which has no addresses if the
     * group does not exist.
     */
    byte[] members(String cluster, String groupName) {
        Map<Long, String> addresses = Map.of();
        for (GroupRoute group : liveGroups()) {
            if (group.group().value().equals(groupName)
                    && group.representative().cluster().equals(cluster)) {
                addresses = group.addresses(listener);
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
                && topic.writeQueues() > 0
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
        String reason =
                table.allQueues(topic).isEmpty()
                        ? "is not known to this name server: not created yet, or no broker that"
                                + " has it has registered"
                        : "is known, but no broker that has it is running and accepts clients."
                                + " 'waystation cluster check' shows the cause";
        return new WireException(
                ResponseCode.TOPIC_NOT_EXIST, "No route: topic '" + topic + "' " + reason);
    }

    RouteOverlay overlay() {
        return table.overlay();
    }

    private List<GroupRoute> liveGroups() {
        return table.groups().values().stream().filter(GroupRoute::isLive).toList();
    }

    private BrokerData broker(GroupRoute group) {
        BrokerRoute representative = group.representative();
        BrokerData nodes =
                new BrokerData(
                        representative.cluster(),
                        group.group().value(),
                        group.addresses(listener),
                        group.zone());
        String published = listener.choose(group.publishedAddress());
        if (published.isEmpty()) {
            return nodes;
        }
        return listsNodes ? nodes.withPublishedAddress(published) : nodes.withMasterAt(published);
    }

    private QueueData queues(GroupRoute group, TopicRoute topic, boolean isOffered) {
        int all = permissions(group, topic);
        return new QueueData(
                group.group().value(),
                topic.readQueues(),
                topic.writeQueues(),
                isOffered ? all : all & ~QueueData.PERM_WRITE,
                topic.systemFlag(),
                topic.hasDuplicateWindow());
    }

    private int permissions(GroupRoute group, TopicRoute topic) {
        int all = topic.permissions() & CLIENT_PERMISSIONS;
        return table.isOfferedToProducers(group.group()) ? all : all & ~QueueData.PERM_WRITE;
    }

    /**
     * Returns whether this node's site is cut off from the other sites. If so, another site may
     * have taken over, and this name server's routes may be stale.
     */
    boolean isIsolated() {
        return table.isIsolated();
    }
}
