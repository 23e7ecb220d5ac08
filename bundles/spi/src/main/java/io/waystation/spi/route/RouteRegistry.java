package io.waystation.spi.route;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * The routes that brokers publish and name servers serve. This is soft state, which its owner can
 * republish. Updates with an older term are ignored. Thread-safe and non-blocking.
 */
@ProviderType
public interface RouteRegistry {

    /** Publishes a replica of a group, or that something about it changed. */
    void publish(BrokerRoute route);

    /**
     * Publishes created or changed topics of a group.
     *
     * @param term the publishing master's term
     */
    void publishTopics(GroupName group, Term term, Collection<TopicRoute> topics);

    /** Withdraws deleted topics of a group. */
    void withdrawTopics(GroupName group, Term term, Collection<String> topics);

    /** Publishes that a replica stops. */
    void withdraw(GroupName group, NodeId node, Term term);

    /**
     * Returns a group's reachable replicas, as known to this node. A superseded master is omitted
     * until it publishes its new role.
     */
    Collection<BrokerRoute> replicas(GroupName group);

    /** A topic's queues in each group that clients can reach, in the order of the groups' names. */
    Map<GroupName, TopicRoute> queues(String topic);

    /**
     * The topics that are {@linkplain TopicRoute#isLocalFirst local first} in any group of the
     * cluster; immutable, and the same object until that changes.
     */
    Set<String> localFirstTopics();

    /**
     * The topics that are {@linkplain TopicRoute#isAutomatic automatic} in a group that clients can
     * reach, by name, with their queues in one such group; immutable, and the same object until
     * that changes.
     */
    Map<String, TopicRoute> automaticTopics();

    /**
     * Reports whether this node's site is isolated. Its name server then disconnects clients that
     * ask for a route, so that they try another.
     */
    default void setIsolated(boolean isIsolated) {}
}
