package io.waystation.gateway.session;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.TopicQueues;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.StableChoice;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * Finds masters and chooses queues for one client, from this node's name server. Not thread-safe.
 */
final class Routes {
    static final long MASTER_ID = 0;
    private static final int ANY_QUEUE = -1;

    private final NodeView node;
    private final RouteRegistry registry;
    private final InetAddress client;
    private int turn = ThreadLocalRandom.current().nextInt();

    /**
     * Where a message is sent.
     *
     * @param queueId the queue, or -1 to let the master choose
     * @param queues the topic's number of write queues in that group, which a send may create
     */
    record Target(GroupName group, int queueId, int queues) {}

    Routes(NodeView node, InetAddress client) {
        this.node = node;
        this.client = client;
        registry = node.routes();
    }

    /** Returns the route of a group's master, or null during an election. */
    @Nullable BrokerRoute master(GroupName group) {
        for (BrokerRoute replica : registry.replicas(group)) {
            if (replica.brokerId() == MASTER_ID) {
                return replica;
            }
        }
        return null;
    }

    /** Returns the client's zone; empty if its address belongs to none. */
    String zone() {
        return node.zones().of(null, client);
    }

    /** Returns whether the first send would create a topic in a group that lacks it now. */
    boolean isAwaitingCreation(String topic, GroupName group) {
        return !registry.queues(topic).containsKey(group) && known(topic).containsKey(group);
    }

    /**
     * Returns a topic's queues by group. An automatic topic appears in the groups one by one, so
     * those that will get it are included. Otherwise a message group would change its queue
     * meanwhile.
     */
    Map<GroupName, TopicRoute> known(String topic) {
        Map<GroupName, TopicRoute> existing = registry.queues(topic);
        if (!existing.isEmpty() && existing.values().stream().noneMatch(TopicRoute::isAutomatic)) {
            return existing;
        }
        Map<GroupName, TopicRoute> all = new TreeMap<>(existing);
        registry.queues(Names.AUTO_CREATE_TOPIC)
                .forEach((group, template) ->
                        all.putIfAbsent(
                                group, existing.values().stream().findFirst().orElse(template)));
        return all;
    }

    private Map<GroupName, TopicRoute> require(String topic) {
        Map<GroupName, TopicRoute> all = known(topic);
        if (!all.isEmpty()) {
            return all;
        }
        Failures.checkTopic(topic);
        // Every master publishes the trace topic, so without it nothing is known about any topic.
        throw registry.queues(Names.TRACE_TOPIC).isEmpty()
                ? new ProtocolException(Reason.UNAVAILABLE, "no broker group has a master")
                : new ProtocolException(
                        Reason.TOPIC_UNKNOWN,
                        "topic " + topic + " does not exist, or no broker that has it is running");
    }

    List<TopicQueues> describe(String topic) {
        Failures.checkTopic(topic);
        List<TopicQueues> all = new ArrayList<>();
        require(topic)
                .forEach((group, route) ->
                        all.add(
                                new TopicQueues(
                                        group.value(),
                                        (route.permissions() & QueueData.PERM_READ) == 0
                                                ? 0
                                                : route.readQueues(),
                                        isWritable(group, route) ? route.writeQueues() : 0)));
        return all;
    }

    /** Returns the groups that have a master from which a topic can be read. */
    List<GroupName> readableGroups(String topic) {
        return registry.queues(topic).entrySet().stream()
                .filter(each -> (each.getValue().permissions() & QueueData.PERM_READ) != 0)
                .map(Map.Entry::getKey)
                .filter(group -> master(group) != null)
                .toList();
    }

    /** Returns a group that has the topic and, if possible, a master. */
    GroupName anyGroup(String topic) {
        List<GroupName> groups = List.copyOf(require(topic).keySet());
        return groups.stream()
                .filter(group -> master(group) != null)
                .findFirst()
                .orElse(groups.getFirst());
    }

    private boolean isWritable(GroupName group, TopicRoute route) {
        return (route.permissions() & QueueData.PERM_WRITE) != 0
                && route.writeQueues() > 0
                && registry.isOfferedToProducers(group);
    }

    /**
     * Chooses where to send a message.
     *
     * @param messageGroup the key of ordered messages; empty for others
     * @param key the deduplication key by which a broker would recognize a repeat, or null
     * @param failed the group that failed the previous attempt, which is avoided unless order
     *     forbids it
     */
    Target target(
            String topic, String messageGroup, @Nullable String key, @Nullable GroupName failed) {
        Map<GroupName, TopicRoute> all = require(topic);
        List<Map.Entry<GroupName, TopicRoute>> groups =
                all.entrySet().stream()
                        .filter(each -> isWritable(each.getKey(), each.getValue()))
                        .toList();
        if (groups.isEmpty()) {
            String cause =
                    all.values().stream().allMatch(route -> route.writeQueues() == 0)
                            ? " is drained; it accepts sends once it has write queues again"
                            : " may not be written";
            throw new ProtocolException(Reason.FORBIDDEN, "topic " + topic + cause);
        }
        if (!messageGroup.isEmpty()) {
            Map.Entry<GroupName, TopicRoute> chosen = groupOf(messageGroup, groups);
            int queues = chosen.getValue().writeQueues();
            return new Target(chosen.getKey(), StableChoice.queue(messageGroup, queues), queues);
        }
        if (groups.size() > 1) {
            groups = prefer(groups, group -> master(group) != null);
            groups = prefer(groups, group -> !group.equals(failed));
            if (groups.getFirst().getValue().isLocalFirst()) {
                groups = prefer(groups, this::isInClientsZone);
            }
            if (key != null) {
                groups = List.of(groupOf(key, groups));
            }
        }
        Map.Entry<GroupName, TopicRoute> next = groups.get(Math.floorMod(turn++, groups.size()));
        return new Target(next.getKey(), ANY_QUEUE, next.getValue().writeQueues());
    }

    private static Map.Entry<GroupName, TopicRoute> groupOf(
            String key, List<Map.Entry<GroupName, TopicRoute>> groups) {
        return Collections.max(
                groups,
                Comparator.comparingLong(each -> StableChoice.weight(key, each.getKey().value())));
    }

    boolean hasDuplicateWindow(String topic) {
        return registry.queues(topic).values().stream().anyMatch(TopicRoute::hasDuplicateWindow);
    }

    private boolean isInClientsZone(GroupName group) {
        BrokerRoute master = master(group);
        String zone = zone().isEmpty() ? ClientZones.canonical(node.zone()) : zone();
        return master != null && ClientZones.canonical(master.zone()).equals(zone);
    }

    private static List<Map.Entry<GroupName, TopicRoute>> prefer(
            List<Map.Entry<GroupName, TopicRoute>> groups, Predicate<GroupName> isPreferred) {
        List<Map.Entry<GroupName, TopicRoute>> preferred =
                groups.stream().filter(each -> isPreferred.test(each.getKey())).toList();
        return preferred.isEmpty() ? groups : preferred;
    }
}
