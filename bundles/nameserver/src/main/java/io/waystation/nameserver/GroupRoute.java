package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The routing state of one broker group. Immutable.
 *
 * @param term the highest term seen. It is kept after the last replica has been withdrawn, so that
 *     a late registration from an old master is rejected
 * @param replicas the registered replicas by node
 * @param external their addresses for external clients, which may be empty
 * @param published the load balancer through which each has reached the master
 */
record GroupRoute(
        GroupName group,
        Term term,
        NavigableMap<NodeId, BrokerRoute> replicas,
        Map<NodeId, String> external,
        Map<NodeId, PublishedAddress> published) {
    static final long MASTER_ID = 0;

    GroupRoute {
        replicas = Collections.unmodifiableNavigableMap(replicas);
    }

    static GroupRoute unknown(GroupName group) {
        return new GroupRoute(group, Term.NONE, nodes(Map.of()), Map.of(), Map.of());
    }

    GroupRoute with(BrokerRoute route, String externalAddress) {
        NavigableMap<NodeId, BrokerRoute> next = nodes(replicas);
        next.put(route.node(), route);
        Map<NodeId, String> addresses = new HashMap<>(external);
        addresses.put(route.node(), externalAddress);
        return new GroupRoute(group, route.term(), next, Map.copyOf(addresses), published);
    }

    GroupRoute withPublished(NodeId node, PublishedAddress address) {
        Map<NodeId, PublishedAddress> next = new HashMap<>(published);
        next.put(node, address);
        return new GroupRoute(group, term, replicas, external, Map.copyOf(next));
    }

    /**
     * Returns the load balancer that any replica publishes, preferably the master. It thus outlasts
     * an election, and works where a node cannot reach itself through the balancer.
     */
    PublishedAddress publishedAddress() {
        return Stream.concat(master().stream(), replicas.values().stream())
                .map(route -> published.getOrDefault(route.node(), PublishedAddress.NONE))
                .filter(address -> !address.equals(PublishedAddress.NONE))
                .findFirst()
                .orElse(PublishedAddress.NONE);
    }

    /** Returns a replica's address for external clients, or an empty string. */
    String externalAddress(BrokerRoute route) {
        return external.getOrDefault(route.node(), "");
    }

    GroupRoute without(NodeId node, Term newest) {
        NavigableMap<NodeId, BrokerRoute> next = nodes(replicas);
        next.remove(node);
        return new GroupRoute(group, newest, next, external, published);
    }

    /**
     * Returns this group with a slave in the place of its missing master, whose zone it takes. It
     * prefers another node, because the former master may be stopping.
     */
    GroupRoute withStandInFor(BrokerRoute former) {
        return reachable().stream()
                .max(
                        Comparator.comparing(BrokerRoute::term)
                                .thenComparing(slave -> !slave.node().equals(former.node())))
                .map(slave ->
                        with(
                                new BrokerRoute(
                                        slave.cluster(),
                                        group,
                                        slave.node(),
                                        former.zone(),
                                        MASTER_ID,
                                        slave.address(),
                                        term),
                                externalAddress(slave)))
                .orElse(this);
    }

    GroupRoute withTerm(Term newest) {
        return new GroupRoute(group, newest, replicas, external, published);
    }

    /**
     * Returns the addresses that clients may use, by broker id. A master of an older term is
     * omitted, because it has been replaced and has not yet published its new role. If two replicas
     * have the same id, the one with the higher term is used. The node name breaks ties, so that
     * the result is deterministic.
     */
    NavigableMap<Long, String> addresses(Listener listener) {
        NavigableMap<Long, BrokerRoute> chosen = new TreeMap<>();
        for (BrokerRoute route : reachable()) {
            chosen.merge(idForClients(route.brokerId()), route, GroupRoute::newer);
        }
        NavigableMap<Long, String> addresses = new TreeMap<>();
        chosen.forEach((id, route) ->
                addresses.put(id, listener.choose(route.address(), externalAddress(route))));
        return addresses;
    }

    /**
     * Maps a broker id to the range of a signed 32-bit integer, which is how the C++ client reads
     * it.
     */
    private static long idForClients(long brokerId) {
        return brokerId == MASTER_ID ? MASTER_ID : 1 + (brokerId - 1) % Integer.MAX_VALUE;
    }

    boolean hasMaster() {
        return master().isPresent();
    }

    Optional<BrokerRoute> master() {
        return reachable().stream().filter(route -> route.brokerId() == MASTER_ID).findFirst();
    }

    /** Returns whether the group has a replica that clients can use. */
    boolean isLive() {
        return !reachable().isEmpty();
    }

    /** Returns all replicas except masters of an older term. */
    List<BrokerRoute> reachable() {
        return replicas.values().stream().filter(route -> !isDeposed(route)).toList();
    }

    /**
     * Returns the replica with the highest term. Attributes of the whole broker group, such as its
     * cluster name, are read from this replica. Call it only if {@link #isLive} is true.
     */
    BrokerRoute representative() {
        return replicas.values().stream().reduce(GroupRoute::newer).orElseThrow();
    }

    /**
     * Returns the zone of the master, or that of {@link #representative} if the group has no
     * master. Call it only if {@link #isLive} is true.
     */
    String zone() {
        return master().orElseGet(this::representative).zone();
    }

    /**
     * Returns whether the group is in the given zone.
     *
     * @param zone a {@linkplain ClientZones#canonical canonical} zone name
     */
    boolean isIn(String zone) {
        return ClientZones.canonical(zone()).equals(zone);
    }

    private boolean isDeposed(BrokerRoute route) {
        return route.brokerId() == MASTER_ID && route.term().compareTo(term) < 0;
    }

    private static BrokerRoute newer(BrokerRoute first, BrokerRoute second) {
        return second.term().compareTo(first.term()) > 0 ? second : first;
    }

    private static NavigableMap<NodeId, BrokerRoute> nodes(Map<NodeId, BrokerRoute> routes) {
        NavigableMap<NodeId, BrokerRoute> nodes =
                new TreeMap<>(Comparator.comparing(NodeId::value));
        nodes.putAll(routes);
        return nodes;
    }
}
