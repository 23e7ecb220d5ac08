package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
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
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The in-memory routes of this node's name server. They are not persisted, because brokers publish
 * them again.
 *
 * <p>Writes are serialized, and the I/O threads read without a lock. Each group and each topic is
 * an immutable value that is replaced atomically, so adding a topic does not copy the other topics.
 * A reader may see the change of one topic before that of another.
 *
 * <p>All maps are sorted by name, so that equal routes produce identical responses. Clients compare
 * entire responses and rebalance if they differ.
 */
final class RouteTable implements RouteRegistry {
    private static final NavigableMap<GroupName, TopicRoute> NO_QUEUES =
            Collections.unmodifiableNavigableMap(groupMap());

    private final NavigableMap<String, NavigableMap<GroupName, TopicRoute>> topics =
            new ConcurrentSkipListMap<>();
    private volatile NavigableMap<GroupName, GroupRoute> groups = groupMap();
    private final RouteWatchers watchers = new RouteWatchers();
    private final WritePermissions writePermissions = new WritePermissions();
    private final Vacancies vacancies;
    private volatile boolean isIsolated;
    private volatile RouteOverlay overlay = RouteOverlay.NONE;
    private volatile Set<String> localFirst = Set.of();
    private volatile Predicate<GroupName> withheld = _ -> false;
    private volatile Supplier<Set<GroupName>> expected = Set::of;

    /** The cached result of {@link #automaticTopics}, or null if it must be recomputed. */
    private volatile @Nullable Map<String, TopicRoute> automatic;

    RouteTable() {
        this(System::nanoTime);
    }

    RouteTable(LongSupplier clockNs) {
        vacancies = new Vacancies(clockNs);
    }

    @Override
    public PublishedAddress publishedAddress(GroupName group) {
        return group(group).publishedAddress();
    }

    @Override
    public synchronized void publish(
            BrokerRoute route, String externalAddress, PublishedAddress published) {
        GroupRoute known = group(route.group());
        if (!isStale(known, route.term())) {
            put(known.with(route, externalAddress).withPublished(route.node(), published));
        }
    }

    @Override
    public synchronized void publishTopics(
            GroupName group, Term term, Collection<TopicRoute> changed) {
        if (acceptTerm(group, term)) {
            for (TopicRoute topic : changed) {
                NavigableMap<GroupName, TopicRoute> queues = copyOfQueues(topic.topic());
                queues.put(group, topic);
                put(topic.topic(), queues);
            }
        }
    }

    @Override
    public synchronized void withdrawTopics(
            GroupName group, Term term, Collection<String> removed) {
        if (acceptTerm(group, term)) {
            for (String topic : removed) {
                NavigableMap<GroupName, TopicRoute> queues = copyOfQueues(topic);
                queues.remove(group);
                put(topic, queues);
            }
        }
    }

    /**
     * Replaces a subset of a broker group's topics. Topics in the subset that are missing from
     * {@code all} are removed.
     *
     * @param scope selects the topic names that belong to the subset
     */
    synchronized void replaceTopics(
            GroupName group, Term term, Collection<TopicRoute> all, Predicate<String> scope) {
        Set<String> removed = new HashSet<>();
        topics.forEach((topic, queues) -> {
            if (scope.test(topic) && queues.containsKey(group)) {
                removed.add(topic);
            }
        });
        all.forEach(topic -> removed.remove(topic.topic()));
        withdrawTopics(group, term, removed);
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
                .forEach((group, queues) -> {
                    if (group(group).isLive()) {
                        live.put(group, queues);
                    }
                });
        return live;
    }

    @Override
    public Map<GroupName, TopicRoute> lastKnownQueues(String topic) {
        return allQueues(topic);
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
        topics.forEach((topic, queues) ->
                queues.forEach((group, route) -> {
                    if (route.isAutomatic() && group(group).isLive()) {
                        found.putIfAbsent(topic, route);
                    }
                }));
        Map<String, TopicRoute> all = Collections.unmodifiableMap(found);
        automatic = all;
        return all;
    }

    /** Returns an immutable map of all groups that were ever published, sorted by name. */
    NavigableMap<GroupName, GroupRoute> groups() {
        return groups;
    }

    /** Returns the groups as RocketMQ's clients are to see them; see {@link Vacancies}. */
    NavigableMap<GroupName, GroupRoute> groupsWithStandIns() {
        NavigableMap<GroupName, GroupRoute> filled = new TreeMap<>(groups);
        filled.replaceAll((_, group) -> vacancies.fill(group));
        return filled;
    }

    /**
     * Returns the topic's queues by group, including groups that are no longer live. The map is
     * empty if no group has the topic, and must not be modified.
     */
    NavigableMap<GroupName, TopicRoute> allQueues(String topic) {
        return topics.getOrDefault(topic, NO_QUEUES);
    }

    /**
     * Returns a copy of all topics with their queues, sorted by name. The values must not be
     * modified.
     */
    NavigableMap<String, NavigableMap<GroupName, TopicRoute>> topics() {
        NavigableMap<String, NavigableMap<GroupName, TopicRoute>> listed = new TreeMap<>(topics);
        // Hide the topic through which JMS clients find their broker. It exists only as a route, so
        // tools that query every listed topic would not find it on the broker.
        listed.remove(JmsProtocol.HOME_TOPIC);
        return listed;
    }

    void withhold(Predicate<GroupName> groups) {
        withheld = groups;
    }

    void expect(Supplier<Set<GroupName>> groups) {
        expected = groups;
    }

    /**
     * Returns for how long each live or expected group has been without a master.
     *
     * @param known a result of {@link #groups}
     */
    Map<String, Long> withoutMasterMs(Map<GroupName, GroupRoute> known) {
        Set<GroupName> vacant = new HashSet<>(expected.get());
        for (GroupRoute group : known.values()) {
            if (group.hasMaster()) {
                vacant.remove(group.group());
            } else if (group.isLive()) {
                vacant.add(group.group());
            }
        }
        return vacant.stream().collect(Collectors.toMap(GroupName::value, vacancies::durationMs));
    }

    void setOverlay(RouteOverlay next) {
        overlay = next;
    }

    @Override
    public RouteOverlay overlay() {
        return overlay;
    }

    WritePermissions writePermissions() {
        return writePermissions;
    }

    @Override
    public boolean isOfferedToProducers(GroupName group) {
        return !withheld.test(group) && !writePermissions.isWiped(group.value());
    }

    /** Returns the clients to notify when a route changes. */
    RouteWatchers watchers() {
        return watchers;
    }

    private void put(String topic, NavigableMap<GroupName, TopicRoute> queues) {
        boolean isChanged = !queues.equals(allQueues(topic));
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
        if (isChanged) {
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
        vacancies.observe(group(group.group()), group);
        if (group.isLive() != group(group.group()).isLive()) {
            automatic = null;
        }
        NavigableMap<GroupName, GroupRoute> next = groupMap();
        next.putAll(groups);
        boolean isChanged = !group.equals(next.put(group.group(), group));
        groups = next;
        if (isChanged) {
            watchers.changed(topic ->
                    TopicNames.isRetry(topic) || allQueues(topic).containsKey(group.group()));
        }
    }

    /**
     * Returns whether the given leadership term is at least the highest one seen for the broker
     * group. A higher term is recorded.
     */
    private boolean acceptTerm(GroupName group, Term term) {
        GroupRoute known = group(group);
        if (isStale(known, term)) {
            return false;
        }
        if (!known.term().equals(term)) {
            put(known.withTerm(term));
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

    @Override
    public boolean isIsolated() {
        return isIsolated;
    }
}
