package io.waystation.management.messaging.onboarding;

import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What one kind of client connects to.
 *
 * @param address in the client's own syntax, with the nodes that listen; empty if none does
 * @param internalAddress the same inside the nodes' network; empty unless that differs
 * @param problems the nodes that should listen and do not
 */
public record ClientAddress(
        Client client,
        State state,
        String address,
        String internalAddress,
        boolean usesTls,
        List<Problem> problems) {

    /** The kinds of clients whose addresses differ. */
    public enum Client {
        ROCKETMQ(""),
        GRPC("grpc"),
        JMS(""),
        OPENWIRE("openwire"),
        AMQP("amqp"),
        AMQP_WS("amqp"),
        STOMP("stomp"),
        STOMP_WS("stomp"),
        HTTP("http");

        /** The protocol of the port; empty for the name server's own. */
        final String protocol;

        Client(String protocol) {
            this.protocol = protocol;
        }

        /** Returns the plugin that must be installed for this client, if any. */
        public Optional<OptionalPlugin> plugin() {
            return OptionalPlugin.named("protocol-" + protocol);
        }

        /** Returns whether a set-up offers this client, because its plugin is named after it. */
        public boolean isChoice() {
            return plugin().isPresent() && name().toLowerCase(Locale.ROOT).equals(protocol);
        }
    }

    /** Whether such a client can connect. */
    public enum State {
        READY,
        /** Only some of the ports are open. */
        PARTIAL,
        /** No port is open. */
        UNAVAILABLE,
        NOT_INSTALLED
    }

    /**
     * A node whose port is not open.
     *
     * @param state {@code NONE} if its plugin is starting, stopped or has failed
     * @param address the address that it would listen on, or empty if that is unknown
     */
    public record Problem(String node, NodePort.State state, String address) {}
}
