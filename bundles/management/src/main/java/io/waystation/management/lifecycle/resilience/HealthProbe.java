package io.waystation.management.lifecycle.resilience;

import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.time.Duration;
import java.util.List;

/**
 * Reports this node's zone, roles and voter state to the node that runs a resilience check. Runs on
 * every node. Thread-safe.
 */
@Component(
        service = {},
        immediate = true)
public final class HealthProbe {
    static final NodeCall<Request, Response> CALL =
            new NodeCall<>("node.health", Request.class, Response.class, Duration.ofSeconds(5))
                    .readOnly();

    /** A request for a node's zone, roles and controller voter state. */
    public record Request(String sender) {}

    /** A node's report of its zone, its roles and whether its controller voter is running. */
    public record Response(String zone, List<String> roles, boolean voting) {}

    @Activate
    public HealthProbe(
            BundleContext container,
            @Reference NodeCalls calls,
            @Reference ClusterTopology topology) {
        Controller controller = new Controller(container);
        calls.serve(
                CALL,
                _ ->
                        new Response(
                                topology.self().zone(),
                                topology.self().roles(),
                                controller.isVoting()));
    }
}
