package io.waystation.management.service;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Propagates a change of accounts, tokens, client users or quotas to all connected nodes. They
 * apply and fsync the change before it is confirmed to the user. A node that misses the
 * notification receives the change when it next polls the controller. Thread-safe.
 */
record SecurityBroadcast(NodeTransport transport, NodeCalls calls, List<String> keyPrefixes) {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityBroadcast.class);

    /**
     * The refresh call. It carries no values and only makes the receiver poll the controller early,
     * so it needs no cluster secret.
     */
    private static final NodeCall<Refresh, Refresh> REFRESH =
            new NodeCall<>("security.refresh", Refresh.class, Refresh.class, Duration.ofSeconds(5))
                    .readOnly();

    /** The payload of both the request and the response. */
    public record Refresh(String sender) {}

    /**
     * Registers the handler that reloads this node's cached accounts, tokens and client users from
     * the controller.
     */
    void serve(Runnable refresh) {
        calls.serve(
                REFRESH,
                request -> {
                    refresh.run();
                    return request;
                });
    }

    /**
     * Notifies the other nodes if a changed key belongs to an account, token or client user. Waits
     * until they have reloaded their caches or the call times out.
     */
    void announce(Set<String> changedKeys) {
        if (changedKeys.stream().noneMatch(key -> keyPrefixes.stream().anyMatch(key::startsWith))) {
            return;
        }
        calls.callAll(calls.reachablePeers(), REFRESH, new Refresh(transport.self().value()))
                .failures()
                .forEach(SecurityBroadcast::warn);
    }

    private static void warn(String node, ManagementException cause) {
        LOG.warn(
                "Node {} did not confirm a change of users or tokens, and applies it at its next"
                        + " poll: {}",
                node,
                cause.getMessage());
    }
}
