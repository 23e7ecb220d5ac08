package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.route.TopicRoute;
import io.waystation.nameserver.SharedEntry.Replica;
import io.waystation.nameserver.SharedEntry.Topics;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The routes that this node's brokers have published. This node owns these entries and sends them
 * to the other name servers. Thread-safe; does not block.
 */
final class LocalRoutes {
    private final NodeId node;
    private final Map<GroupName, LocalGroup> groups = new HashMap<>();
    private long sequence;

    /**
     * The replica registration and the topics that this node has last published for one broker
     * group.
     */
    private static final class LocalGroup {
        private final NavigableMap<String, TopicRoute> topics = new TreeMap<>();
        private final Map<Integer, Long> bucketSequences = new HashMap<>();
        private Term topicsTerm = Term.NONE;
        private @Nullable SharedEntry replica;
    }

    /**
     * Creates an empty set of routes.
     *
     * @param firstSequence a number higher than any sequence number that an earlier run of this
     *     node has used
     */
    LocalRoutes(NodeId node, long firstSequence) {
        this.node = node;
        this.sequence = firstSequence;
    }

    /**
     * Records the route of a broker replica on this node, as {@link RouteRegistry#publish}
     * specifies.
     */
    synchronized void publish(
            BrokerRoute route, String externalAddress, PublishedAddress published) {
        put(new Replica(route, externalAddress, published, true));
    }

    synchronized void withdraw(GroupName group, NodeId from, Term term) {
        SharedEntry current = group(group).replica;
        if (current != null
                && from.equals(node)
                && current.content() instanceof Replica replica
                && current.term().compareTo(term) <= 0) {
            put(new Replica(atTerm(replica.route(), term), "", PublishedAddress.NONE, false));
        }
    }

    synchronized void publishTopics(GroupName name, Term term, Collection<TopicRoute> changed) {
        LocalGroup group = group(name);
        if (acceptTerm(group, term)) {
            for (TopicRoute topic : changed) {
                group.topics.put(topic.topic(), topic);
                touch(group, topic.topic());
            }
        }
    }

    synchronized void withdrawTopics(GroupName name, Term term, Collection<String> removed) {
        LocalGroup group = group(name);
        if (acceptTerm(group, term)) {
            for (String topic : removed) {
                group.topics.remove(topic);
                touch(group, topic);
            }
        }
    }

    /**
     * Gives the entry of each running replica a new sequence number, so that the entry is sent
     * again and serves as a heartbeat.
     */
    synchronized void heartbeat() {
        for (LocalGroup group : groups.values()) {
            if (group.replica != null
                    && group.replica.content() instanceof Replica replica
                    && replica.isPresent()) {
                put(replica);
            }
        }
    }

    /**
     * Returns the current value of each entry that changed after the given sequence number. A
     * group's topic entries come before its replica entry, so that a receiver has the topics before
     * it sees the replica.
     */
    synchronized List<SharedEntry> changedSince(long number) {
        List<SharedEntry> changed = new ArrayList<>();
        groups.forEach((name, group) -> {
            changed.addAll(topicsSince(name, group, number));
            if (group.replica != null && group.replica.sequence() > number) {
                changed.add(group.replica);
            }
        });
        return changed;
    }

    /** Returns the sequence number of the last change. */
    synchronized long sequence() {
        return sequence;
    }

    /**
     * Returns whether the term is higher than that of the group's recorded topics. If so, the
     * caller is a new master, and its first update contains all topics of the group.
     */
    synchronized boolean isNewTerm(GroupName name, Term term) {
        return term.compareTo(group(name).topicsTerm) > 0;
    }

    /** Returns whether this node has published itself as the group's master. */
    synchronized boolean isMasterOf(GroupName name) {
        LocalGroup group = groups.get(name);
        return group != null
                && group.replica != null
                && group.replica.content() instanceof Replica replica
                && replica.isPresent()
                && replica.route().brokerId() == GroupRoute.MASTER_ID;
    }

    private LocalGroup group(GroupName name) {
        return groups.computeIfAbsent(name, n -> new LocalGroup());
    }

    private void put(Replica replica) {
        BrokerRoute route = replica.route();
        group(route.group()).replica = new SharedEntry(route.term(), ++sequence, node, replica);
    }

    /**
     * Advances the broker group's term if the given term is higher, and returns false if the given
     * term is stale. Advancing the term clears the group's topics, so that topics deleted by
     * another master do not reappear. The new master publishes all topics again.
     */
    private boolean acceptTerm(LocalGroup group, Term term) {
        if (term.compareTo(group.topicsTerm) > 0) {
            group.topicsTerm = term;
            group.topics.clear();
            for (int bucket = 0; bucket < SharedEntry.BUCKETS; bucket++) {
                group.bucketSequences.put(bucket, ++sequence);
            }
        }
        return term.equals(group.topicsTerm);
    }

    private void touch(LocalGroup group, String topic) {
        group.bucketSequences.put(SharedEntry.bucketOf(topic), ++sequence);
    }

    private List<SharedEntry> topicsSince(GroupName name, LocalGroup group, long number) {
        Map<Integer, List<TopicRoute>> buckets = new HashMap<>();
        group.bucketSequences.forEach((bucket, changed) -> {
            if (changed > number) {
                buckets.put(bucket, new ArrayList<>());
            }
        });
        if (buckets.isEmpty()) {
            return List.of();
        }
        for (TopicRoute topic : group.topics.values()) {
            List<TopicRoute> bucket = buckets.get(SharedEntry.bucketOf(topic.topic()));
            if (bucket != null) {
                bucket.add(topic);
            }
        }
        List<SharedEntry> entries = new ArrayList<>();
        buckets.forEach((bucket, topics) ->
                entries.add(
                        new SharedEntry(
                                group.topicsTerm,
                                Objects.requireNonNull(group.bucketSequences.get(bucket)),
                                node,
                                new Topics(name, bucket, topics))));
        return entries;
    }

    private static BrokerRoute atTerm(BrokerRoute route, Term term) {
        return new BrokerRoute(
                route.cluster(),
                route.group(),
                route.node(),
                route.zone(),
                route.brokerId(),
                route.address(),
                term);
    }
}
