package io.waystation.nameserver;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.ClientZones;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What is known of one group; immutable.
 *
 * @param term the newest that was heard of. Stays when the last replica is gone, so that a late
 *     call of an old master cannot bring it back
 * @param replicas by node
 */
record GroupRoute(GroupName group, Term term, NavigableMap<NodeId, BrokerRoute> replicas) {
    static final long MASTER_ID = 0;

    GroupRoute {
        replicas = Collections.unmodifiableNavigableMap(replicas);
    }

    static GroupRoute unknown(GroupName group) {
        return new GroupRoute(group, Term.NONE, nodes(Map.of()));
    }

    GroupRoute with(BrokerRoute route) {
        NavigableMap<NodeId, BrokerRoute> next = nodes(replicas);
        next.put(route.node(), route);
        return new GroupRoute(group, route.term(), next);
    }

    GroupRoute without(NodeId node, Term newest) {
        NavigableMap<NodeId, BrokerRoute> next = nodes(replicas);
        next.remove(node);
        return new GroupRoute(group, newest, next);
    }

    GroupRoute at(Term newest) {
        return new GroupRoute(group, newest, replicas);
    }

    /**
     * The addresses that clients may use, by broker id. A master of an older term is not among
     * them: it has lost its place and has not said yet what it is now. Of two replicas with one id
     * the newer term wins, then the node's name, so that the answer is always the same.
     */
    NavigableMap<Long, String> addresses() {
        NavigableMap<Long, BrokerRoute> chosen = new TreeMap<>();
        for (BrokerRoute route : reachable()) {
            chosen.merge(idForClients(route.brokerId()), route, GroupRoute::newer);
        }
        NavigableMap<Long, String> addresses = new TreeMap<>();
        chosen.forEach((id, route) -> addresses.put(id, route.address()));
        return addresses;
    }

    /** The C++ client reads broker ids as signed 32-bit numbers. */
    private static long idForClients(long brokerId) {
        return brokerId == MASTER_ID ? MASTER_ID : 1 + (brokerId - 1) % Integer.MAX_VALUE;
    }

    boolean hasMaster() {
        return reachable().stream().anyMatch(route -> route.brokerId() == MASTER_ID);
    }

    /** Whether clients can be sent there at all. */
    boolean isLive() {
        return !reachable().isEmpty();
    }

    /** All but masters of an older term. */
    List<BrokerRoute> reachable() {
        return replicas.values().stream().filter(route -> !isDeposed(route)).toList();
    }

    /** The replica whose word counts for what all of them share; only of a live group. */
    BrokerRoute spokesman() {
        return replicas.values().stream().reduce(GroupRoute::newer).orElseThrow();
    }

    /** Where its master stands; without one, where its spokesman does. Only of a live group. */
    String zone() {
        return replicas.values().stream()
                .filter(route -> route.brokerId() == MASTER_ID && !isDeposed(route))
                .findFirst()
                .orElseGet(this::spokesman)
                .zone();
    }

    /**
     * @param zone {@linkplain ClientZones#canonical canonical}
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
