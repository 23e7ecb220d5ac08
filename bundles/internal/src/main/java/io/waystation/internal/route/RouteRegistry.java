package io.waystation.internal.route;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * The registry of routes, which brokers publish and name servers serve to clients. Routes are soft
 * state: if one is lost, its broker can publish it again. Updates with an older term are ignored.
 * Thread-safe and non-blocking.
 */
@ProviderType
public interface RouteRegistry {

    /** Publishes the route of a replica that has no other address than its own. */
    default void publish(BrokerRoute route) {
        publish(route, "", PublishedAddress.NONE);
    }

    /**
     * Publishes the route of a new or changed replica of a broker group.
     *
     * @param externalAddress its {@code host:port} for external clients, which may be empty
     * @param published a load balancer through which this replica has reached the master.
     *     Applications get the balancer's address as long as any replica publishes it
     */
    void publish(BrokerRoute route, String externalAddress, PublishedAddress published);

    /** Returns the address that applications get for a group in place of its master's. */
    PublishedAddress publishedAddress(GroupName group);

    /**
     * Publishes created or changed topics of a group.
     *
     * @param term the publishing master's term
     */
    void publishTopics(GroupName group, Term term, Collection<TopicRoute> topics);

    /** Withdraws deleted topics of a group. */
    void withdrawTopics(GroupName group, Term term, Collection<String> topics);

    /** Withdraws the route of a replica that is stopping. */
    void withdraw(GroupName group, NodeId node, Term term);

    /**
     * Returns a group's reachable replicas, as known to this node. A superseded master is omitted
     * until it publishes its new role.
     */
    Collection<BrokerRoute> replicas(GroupName group);

    /**
     * Returns a topic's queue configuration in each broker group that clients can reach, ordered by
     * group name.
     */
    Map<GroupName, TopicRoute> queues(String topic);

    /**
     * Like {@link #queues}, but includes the groups that have become unreachable since this node
     * started. The map must not be modified.
     */
    Map<GroupName, TopicRoute> lastKnownQueues(String topic);

    /**
     * Returns the topics that are {@linkplain TopicRoute#isLocalFirst local-first} in any group.
     * The set is immutable, and the same instance is returned until the topics change.
     */
    Set<String> localFirstTopics();

    /**
     * Returns the {@linkplain TopicRoute#isAutomatic auto-created} topics of all reachable broker
     * groups, by name. Each value is the topic's queue configuration in one of those groups. The
     * map is immutable, and the same instance is returned until the topics change.
     */
    Map<String, TopicRoute> automaticTopics();

    /**
     * Sets whether this node's site is isolated. While it is, the node's name server disconnects
     * clients that request a route, so that they try another name server.
     */
    void setIsolated(boolean isIsolated);

    /** Returns the value of the last {@link #setIsolated}. */
    boolean isIsolated();

    /** Returns what a migration adds to the routes. */
    RouteOverlay overlay();

    /**
     * Returns false if a group is being deleted, or an operator has removed its write permission.
     */
    boolean isOfferedToProducers(GroupName group);
}
