package io.waystation.broker.remoting.session;

import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides which members of a consumer group this broker serves. It serves all of them, unless the
 * group subscribes to a local-first topic. In that case the members of each zone divide all queues
 * of all brokers among themselves, and each broker serves exactly one zone. Each queue therefore
 * has one consumer, without coordination between brokers. Thread-safe.
 */
public final class ZoneRule {
    private final String own;
    private final ClientZones clients;
    private final RouteRegistry routes;
    private final BooleanSupplier isMaster;

    /**
     * A snapshot of the data that determines which zone's consumers this broker serves.
     *
     * @param localFirst the topics that are configured for local-first consumption
     * @param preferred the zone that is served if it has members. It is empty on slaves, so that
     *     all of them choose the same zone
     * @param networks the mapping of client networks to zones
     */
    record Inputs(Set<String> localFirst, String preferred, ZoneNetworks networks) {

        /**
         * Chooses the zone to serve.
         *
         * @param zones the zones of the members
         * @param topics the topics to which the members subscribe
         * @return the zone, or null if all members are served
         */
        @Nullable String served(Collection<String> zones, Collection<String> topics) {
            if (zones.isEmpty() || Collections.disjoint(localFirst, topics)) {
                return null;
            }
            return zones.contains(preferred) ? preferred : Collections.min(zones);
        }
    }

    /**
     * Creates the rule of one broker.
     *
     * @param own this node's zone
     * @param clients resolves client zones. All brokers treat the clients whose zone is unknown as
     *     one additional zone
     */
    public ZoneRule(
            String own, ClientZones clients, RouteRegistry routes, BooleanSupplier isMaster) {
        this.own = ClientZones.canonical(own);
        this.clients = clients;
        this.routes = routes;
        this.isMaster = isMaster;
    }

    Inputs now() {
        return new Inputs(
                routes.localFirstTopics(), isMaster.getAsBoolean() ? own : "", clients.networks());
    }

    /** Returns the zone of the client that sent a request. */
    public String zoneOf(RemotingChannel channel, RemotingCommand request) {
        return zoneSupplier(channel, request).get();
    }

    /** Returns a supplier of a client's zone that follows later changes of the network mapping. */
    Supplier<String> zoneSupplier(RemotingChannel channel, RemotingCommand request) {
        String declared = request.optionalText(RouteRequestHeader.ZONE_NAME);
        InetAddress address = channel.remoteAddress().getAddress();
        return () -> clients.of(declared, address);
    }
}
