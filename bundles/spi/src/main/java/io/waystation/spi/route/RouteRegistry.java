package io.waystation.spi.route;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * What brokers publish for name servers to answer from, and what they know of each other by it:
 * soft state that its owner can always publish again. What carries an older term than what is known
 * is ignored. Thread-safe; does not block.
 */
@ProviderType
public interface RouteRegistry {

    /** Publishes a replica of a group, or that something about it changed. */
    void publish(BrokerRoute route);

    /**
     * Publishes topics of a group that were made or changed.
     *
     * @param term of the group's master that says so
     */
    void publishTopics(GroupName group, Term term, Collection<TopicRoute> topics);

    /** Publishes that topics of a group are gone. */
    void withdrawTopics(GroupName group, Term term, Collection<String> topics);

    /** Publishes that a replica stops. */
    void withdraw(GroupName group, NodeId node, Term term);

    /**
     * The replicas of a group that clients can reach, as far as this node has been told. A master
     * that another has followed is not among them until it says what it is now.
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
