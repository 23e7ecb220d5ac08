package io.waystation.nameserver;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.route.TopicRoute;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * The routes of this node's name server, in memory; gone when it stops, since brokers publish
 * again. Brokers write one at a time; the I/O threads read without a lock: each group and each
 * topic is an immutable value that is replaced as a whole, so a new topic costs the same however
 * many there are. A reader may see a change of one topic before that of another.
 *
 * <p>Everything is in the order of names, so that the same routes always make the same answer:
 * clients compare whole answers and rebalance when they differ.
 */
final class RouteTable implements RouteRegistry {
    private static final NavigableMap<GroupName, TopicRoute> NOWHERE =
            Collections.unmodifiableNavigableMap(groupMap());

    private final NavigableMap<String, NavigableMap<GroupName, TopicRoute>> topics =
            new ConcurrentSkipListMap<>();
    private volatile NavigableMap<GroupName, GroupRoute> groups = groupMap();
    private final RouteWatchers watchers = new RouteWatchers();
    private volatile boolean isIsolated;
    private volatile Set<String> localFirst = Set.of();
    private volatile Predicate<GroupName> withheld = _ -> false;

    /** Null: to be put together anew. */
    private volatile @Nullable Map<String, TopicRoute> automatic;

    @Override
    public synchronized void publish(BrokerRoute route) {
        GroupRoute known = group(route.group());
        if (!isStale(known, route.term())) {
            put(known.with(route));
        }
    }

    @Override
    public synchronized void publishTopics(
            GroupName group, Term term, Collection<TopicRoute> changed) {
        if (isNews(group, term)) {
            for (TopicRoute topic : changed) {
                NavigableMap<GroupName, TopicRoute> queues = copyOfQueues(topic.topic());
                queues.put(group, topic);
                put(topic.topic(), queues);
            }
        }
    }

    @Override
    public synchronized void withdrawTopics(GroupName group, Term term, Collection<String> gone) {
        if (isNews(group, term)) {
            for (String topic : gone) {
                NavigableMap<GroupName, TopicRoute> queues = copyOfQueues(topic);
                queues.remove(group);
                put(topic, queues);
            }
        }
    }

    /**
     * A group has these topics and no others of a part of all names.
     *
     * @param part which names are meant
     */
    synchronized void replaceTopics(
            GroupName group, Term term, Collection<TopicRoute> all, Predicate<String> part) {
        Set<String> gone = new HashSet<>();
        topics.forEach(
                (topic, queues) -> {
                    if (part.test(topic) && queues.containsKey(group)) {
                        gone.add(topic);
                    }
                });
        all.forEach(topic -> gone.remove(topic.topic()));
        withdrawTopics(group, term, gone);
        publishTopics(group, term, all);
    }

    @Override
    public synchronized void withdraw(GroupName group, NodeId node, Term term) {
        GroupRoute known = group(group);
        if (!isStale(known, term)) {
            put(known.without(node, term));
        }
    }

    @Override
    public Collection<BrokerRoute> replicas(GroupName group) {
        return group(group).reachable();
    }

    @Override
    public NavigableMap<GroupName, TopicRoute> queues(String topic) {
        NavigableMap<GroupName, TopicRoute> live = groupMap();
        allQueues(topic)
                .forEach(
                        (group, queues) -> {
                            if (group(group).isLive()) {
                                live.put(group, queues);
                            }
                        });
        return live;
    }

    @Override
    public Set<String> localFirstTopics() {
        return localFirst;
    }

    @Override
    public Map<String, TopicRoute> automaticTopics() {
        Map<String, TopicRoute> known = automatic;
        return known == null ? findAutomaticTopics() : known;
    }

    private synchronized Map<String, TopicRoute> findAutomaticTopics() {
        Map<String, TopicRoute> found = new HashMap<>();
        topics.forEach(
                (topic, queues) ->
                        queues.forEach(
                                (group, route) -> {
                                    if (route.isAutomatic() && group(group).isLive()) {
                                        found.putIfAbsent(topic, route);
                                    }
                                }));
        Map<String, TopicRoute> all = Collections.unmodifiableMap(found);
        automatic = all;
        return all;
    }

    /** All groups ever heard of, by name; immutable. */
    NavigableMap<GroupName, GroupRoute> groups() {
        return groups;
    }

    /**
     * The topic's queues in each group, by name, also of groups that are gone; empty when no group
     * has it; not to be changed.
     */
    NavigableMap<GroupName, TopicRoute> allQueues(String topic) {
        return topics.getOrDefault(topic, NOWHERE);
    }

    /** Every topic with its queues, by name; a live view, to be read only. */
    NavigableMap<String, NavigableMap<GroupName, TopicRoute>> topics() {
        NavigableMap<String, NavigableMap<GroupName, TopicRoute>> listed = new TreeMap<>(topics);
        // Only a route: tools that visit every topic would not find it on the broker.
        listed.remove(JmsProtocol.HOME_TOPIC);
        return listed;
    }

    void withhold(Predicate<GroupName> groups) {
        withheld = groups;
    }

    /** Returns whether producers are not offered a group. */
    boolean isWithheld(GroupName group) {
        return withheld.test(group);
    }

    /** Who is told when what is known here changes. */
    RouteWatchers watchers() {
        return watchers;
    }

    private void put(String topic, NavigableMap<GroupName, TopicRoute> queues) {
        boolean isNew = !queues.equals(allQueues(topic));
        if (isAutomatic(allQueues(topic)) || isAutomatic(queues)) {
            automatic = null;
        }
        if (queues.isEmpty()) {
            topics.remove(topic);
        } else {
            topics.put(topic, queues);
        }
        boolean isLocalFirst = queues.values().stream().anyMatch(TopicRoute::isLocalFirst);
        if (isLocalFirst != localFirst.contains(topic)) {
            Set<String> next = new HashSet<>(localFirst);
            if (isLocalFirst) {
                next.add(topic);
            } else {
                next.remove(topic);
            }
            localFirst = Set.copyOf(next);
        }
        if (isNew) {
            watchers.changed(topic);
        }
    }

    private static boolean isAutomatic(Map<GroupName, TopicRoute> queues) {
        return queues.values().stream().anyMatch(TopicRoute::isAutomatic);
    }

    private GroupRoute group(GroupName name) {
        GroupRoute known = groups.get(name);
        return known == null ? GroupRoute.unknown(name) : known;
    }

    private void put(GroupRoute group) {
        if (group.isLive() != group(group.group()).isLive()) {
            automatic = null;
        }
        NavigableMap<GroupName, GroupRoute> next = groupMap();
        next.putAll(groups);
        boolean isNew = !group.equals(next.put(group.group(), group));
        groups = next;
        if (isNew) {
            watchers.changed(
                    topic ->
                            TopicNames.isRetry(topic)
                                    || allQueues(topic).containsKey(group.group()));
        }
    }

    /** Whether it is not from an old master; remembers the term if so. */
    private boolean isNews(GroupName group, Term term) {
        GroupRoute known = group(group);
        if (isStale(known, term)) {
            return false;
        }
        if (!known.term().equals(term)) {
            put(known.at(term));
        }
        return true;
    }

    private static boolean isStale(GroupRoute known, Term term) {
        return term.compareTo(known.term()) < 0;
    }

    private NavigableMap<GroupName, TopicRoute> copyOfQueues(String topic) {
        NavigableMap<GroupName, TopicRoute> copy = groupMap();
        copy.putAll(allQueues(topic));
        return copy;
    }

    private static <V> NavigableMap<GroupName, V> groupMap() {
        return new TreeMap<>(Comparator.comparing(GroupName::value));
    }

    @Override
    public void setIsolated(boolean isolated) {
        isIsolated = isolated;
    }

    boolean isIsolated() {
        return isIsolated;
    }
}
