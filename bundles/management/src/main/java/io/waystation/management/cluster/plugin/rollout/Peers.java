package io.waystation.management.cluster.plugin.rollout;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import java.util.List;

/** The nodes of the cluster, by name. Thread-safe; only {@link #requireAll} blocks. */
record Peers(NodeTransport transport, NodeCalls calls) {

    String self() {
        return transport.self().value();
    }

    /** Returns all nodes, including this one, sorted by name. */
    List<String> all() {
        return transport.nodes().stream().map(NodeId::value).sorted().toList();
    }

    List<String> others() {
        return all().stream().filter(node -> !node.equals(self())).toList();
    }

    boolean isReachable(String node) {
        return calls.isReachable(node);
    }

    List<String> reachable() {
        return all().stream().filter(this::isReachable).toList();
    }

    /** Calls all the nodes, and then throws if any has failed. */
    <Q> void requireAll(List<String> nodes, NodeCall<Q, String> call, Q request) {
        List<Text> problems =
                calls.callAll(nodes, call, request).failures().entrySet().stream()
                        .map(failure ->
                                Text.concat(failure.getKey(), ": ", failure.getValue().text()))
                        .toList();
        if (!problems.isEmpty()) {
            throw new ManagementException(Reason.FAILED, Text.join("; ", problems));
        }
    }
}
