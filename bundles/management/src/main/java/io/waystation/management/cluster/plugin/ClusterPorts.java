package io.waystation.management.cluster.plugin;

import io.waystation.internal.access.ClientPort;
import io.waystation.internal.access.ClientPorts;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Reads the ports of protocol plugins from all nodes, and serves those of this node to the others.
 * Runs on every node. Thread-safe.
 */
@Component(service = ClusterPorts.class, immediate = true)
public final class ClusterPorts {
    private static final NodeCall<String, Response> CALL =
            new NodeCall<>(
                            "node.protocolPorts",
                            String.class,
                            Response.class,
                            Duration.ofSeconds(3))
                    .readOnly();

    record Response(List<ClientPort> ports) {}

    private final NodeCalls calls;

    /** Empty on a node without the name server role. */
    private final List<ClientPorts> sources = new CopyOnWriteArrayList<>();

    @Activate
    public ClusterPorts(@Reference NodeCalls calls) {
        this.calls = calls;
        calls.serve(
                CALL,
                _ ->
                        new Response(
                                sources.stream().flatMap(each -> each.ports().stream()).toList()));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addSource(ClientPorts source) {
        sources.add(source);
    }

    public void removeSource(ClientPorts source) {
        sources.remove(source);
    }

    /** Returns the protocols whose port this node has failed to open. */
    public List<String> failed() {
        return sources.stream()
                .flatMap(source -> source.ports().stream())
                .filter(port -> port.state() == ClientPort.State.FAILED)
                .map(ClientPort::protocol)
                .distinct()
                .toList();
    }

    /** Returns the ports of each node, ordered by node. Blocks for a few seconds at most. */
    List<NodePort> read() {
        return calls.callAll(CALL, "").map(ClusterPorts::rows, (node, _) -> unknown(node)).stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<NodePort> rows(String node, Response response) {
        return response.ports().isEmpty()
                ? List.of(new NodePort(node, "", NodePort.State.NONE, "", 0))
                : response.ports().stream().map(port -> NodePort.of(node, port)).toList();
    }

    private static List<NodePort> unknown(String node) {
        return List.of(new NodePort(node, "", NodePort.State.UNKNOWN, "", -1));
    }
}
