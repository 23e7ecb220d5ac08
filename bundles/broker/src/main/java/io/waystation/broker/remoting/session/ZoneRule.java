package io.waystation.broker.remoting.session;

import io.waystation.spi.route.ClientZones;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.route.ZoneNetworks;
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
 * Which members of a consumer group a broker serves: all, unless the group subscribes to a topic
 * that is local first. Then the members of each zone share out all queues of all brokers among
 * themselves, and each broker serves one zone: a queue has one consumer, whatever the brokers know
 * of each other. Thread-safe.
 */
public final class ZoneRule {
    private final String own;
    private final ClientZones clients;
    private final RouteRegistry routes;
    private final BooleanSupplier isMaster;

    /**
     * What the rule goes by.
     *
     * @param localFirst topics
     * @param preferred the zone that is served when it has members; empty: none. Slaves have none,
     *     so that all of them choose the same
     * @param networks by which members are in their zones
     */
    record Situation(Set<String> localFirst, String preferred, ZoneNetworks networks) {

        /**
         * @param zones of the members
         * @param topics to which they subscribe
         * @return null: everybody is served
         */
        @Nullable String served(Collection<String> zones, Collection<String> topics) {
            if (zones.isEmpty() || Collections.disjoint(localFirst, topics)) {
                return null;
            }
            return zones.contains(preferred) ? preferred : Collections.min(zones);
        }
    }

    /**
     * @param own zone of this node
     * @param clients who tells nothing is in a zone of its own kind, the same at every broker
     */
    public ZoneRule(
            String own, ClientZones clients, RouteRegistry routes, BooleanSupplier isMaster) {
        this.own = ClientZones.canonical(own);
        this.clients = clients;
        this.routes = routes;
        this.isMaster = isMaster;
    }

    Situation now() {
        return new Situation(
                routes.localFirstTopics(), isMaster.getAsBoolean() ? own : "", clients.networks());
    }

    /** The zone of a client that sends a request. */
    public String zoneOf(RemotingChannel channel, RemotingCommand request) {
        return placeOf(channel, request).get();
    }

    /** Tells the same also later, when networks have changed. */
    Supplier<String> placeOf(RemotingChannel channel, RemotingCommand request) {
        String declared = request.optionalText(RouteRequestHeader.ZONE_NAME);
        InetAddress address = channel.remoteAddress().getAddress();
        return () -> clients.of(declared, address);
    }
}
