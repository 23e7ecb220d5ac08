package io.waystation.management.lifecycle.balancer;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * What a TCP load balancer in front of the cluster needs. Immutable.
 *
 * @param notes what else the operator has to do or to check
 * @param haproxy the same as a complete configuration file for HAProxy
 */
public record BalancerPlan(List<Listener> listeners, List<Text> notes, String haproxy) {

    /** What a listener leads to. The names are part of the HTTP API. */
    public enum Kind {
        BROKER_GROUP,
        NAME_SERVERS,
        EXTERNAL_NAME_SERVERS,
        /** The port of a protocol plugin, such as gRPC. */
        PROTOCOL
    }

    /**
     * One service of the balancer.
     *
     * @param name unique among the listeners
     * @param otherPorts further ports that lead to the same targets: that of the external address,
     *     and those of RocketMQ's VIP channel
     * @param healthCheck the path of an HTTP check on each target's own port; empty for a TCP check
     * @param targets the {@code host:port} of each node
     */
    public record Listener(
            Kind kind,
            String name,
            int port,
            List<Integer> otherPorts,
            String healthCheck,
            List<String> targets) {}
}
