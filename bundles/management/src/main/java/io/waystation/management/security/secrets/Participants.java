package io.waystation.management.security.secrets;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.spi.NodeId;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The nodes that a rotation waits for: all that are known at each moment, except the excluded ones.
 * Confined to the job's thread.
 */
record Participants(
        Execution execution, NodeTransport transport, NodeCalls calls, List<String> excluded) {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    List<String> names() {
        return transport.nodes().stream()
                .map(NodeId::value)
                .filter(node -> !excluded.contains(node))
                .sorted()
                .toList();
    }

    /**
     * Repeats idempotent work until it throws no {@link ManagementException}, and shows why it
     * waits.
     */
    void await(Runnable work) throws InterruptedException {
        while (true) {
            try {
                work.run();
                return;
            } catch (ManagementException e) {
                execution.report(e.text());
                execution.pause(INTERVAL);
            }
        }
    }

    /** Like {@link #await}, until the work succeeds for every node in one pass. */
    void awaitEach(Consumer<String> work) throws InterruptedException {
        await(() -> {
            List<String> nodes = names();
            List<String> silent = nodes.stream().filter(node -> !calls.isReachable(node)).toList();
            if (!silent.isEmpty()) {
                throw Reason.FAILED.because(
                        "ROTATION_AWAITS_NODES",
                        "Waiting for unreachable nodes: {0}. Start them, or rotate again"
                                + " and exclude them. A node that was excluded before also"
                                + " needs a new join token",
                        String.join(", ", silent));
            }
            nodes.forEach(node -> run(work, node));
        });
    }

    private static void run(Consumer<String> work, String node) {
        try {
            work.accept(node);
        } catch (ManagementException e) {
            throw Reason.FAILED
                    .because("ROTATION_AWAITS_NODE", "Waiting for node {0}: {1}", node, e.text())
                    .causedBy(e);
        }
    }
}
