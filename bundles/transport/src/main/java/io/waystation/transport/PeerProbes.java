package io.waystation.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.waystation.spi.NodeId;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Asks the peers of a starting node whether they would admit it. */
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerProbes {
    /**
     * The maximum time that a starting node waits for its peers to confirm that its node id is not
     * in use.
     */
    private static final long PROBE_TIMEOUT_MS = 5_000;

    /**
     * How long a starting node waits for responses from the remaining peers, after the first peer
     * has confirmed that its node id is not in use.
     */
    private static final long PROBE_GRACE_MS = 250;

    private final ClusterNodes nodes;
    private final Admission admission;
    private final EventLoop loop;

    /**
     * Prepares a probe connection, which completes the given future if the peer admits this node.
     */
    private final BiFunction<NodeId, CompletableFuture<Void>, Bootstrap> bootstraps;

    PeerProbes(
            ClusterNodes nodes,
            Admission admission,
            EventLoop loop,
            BiFunction<NodeId, CompletableFuture<Void>, Bootstrap> bootstraps) {
        this.nodes = nodes;
        this.admission = admission;
        this.loop = loop;
        this.bootstraps = bootstraps;
    }

    /**
     * Checks with every reachable peer that no other process runs under this node's id. A refusal
     * completes {@link Admission#duplicate}, even after this method has returned. Blocks for at
     * most {@link #PROBE_TIMEOUT_MS}.
     */
    void run() {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        CompletableFuture<?>[] probes =
                nodes.all().stream()
                        .filter(peer -> !peer.equals(nodes.self()))
                        .map(peer -> probe(peer, admitted))
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.anyOf(
                        CompletableFuture.allOf(probes),
                        admission.duplicate(),
                        admitted.thenRunAsync(
                                () -> {},
                                CompletableFuture.delayedExecutor(
                                        PROBE_GRACE_MS, TimeUnit.MILLISECONDS)))
                .completeOnTimeout("", PROBE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * Opens a probe connection, which checks whether a peer would admit this node. The returned
     * future completes when the probe has finished, successfully or not.
     */
    private CompletableFuture<Void> probe(NodeId peer, CompletableFuture<Void> admitted) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        InetSocketAddress known = nodes.candidates(peer).getFirst();
        Runnable call =
                () -> {
                    InetSocketAddress resolved =
                            new InetSocketAddress(known.getHostString(), known.getPort());
                    if (resolved.isUnresolved() || loop.isShuttingDown()) {
                        ended.complete(null);
                    } else {
                        bootstraps
                                .apply(peer, admitted)
                                .connect(resolved)
                                .channel()
                                .closeFuture()
                                .addListener(closed -> ended.complete(null));
                    }
                };
        Thread.ofVirtual().name("transport-probe-" + peer).start(call);
        return ended;
    }
}
