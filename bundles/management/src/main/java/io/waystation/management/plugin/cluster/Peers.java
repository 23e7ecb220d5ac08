package io.waystation.management.plugin.cluster;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.connect.Requests;
import io.waystation.management.rpc.NodeCall;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;
import io.waystation.spi.transport.NodeTransport;

import java.util.List;
import java.util.Optional;

/** The nodes of the cluster, by name. Thread-safe; only {@link #callAll} blocks. */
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
    <Q> void callAll(List<String> nodes, NodeCall<Q, String> call, Q request) {
        List<Text> problems =
                Requests.map(nodes, node -> problemOf(node, call, request)).stream()
                        .flatMap(Optional::stream)
                        .toList();
        if (!problems.isEmpty()) {
            throw new ManagementException(Reason.FAILED, Text.join("; ", problems));
        }
    }

    private <Q> Optional<Text> problemOf(String node, NodeCall<Q, String> call, Q request) {
        try {
            String unused = calls.call(node, call, request);
            return Optional.empty();
        } catch (ManagementException e) {
            return Optional.of(Text.concat(node, ": ", e.text()));
        }
    }
}
