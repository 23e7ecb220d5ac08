package io.waystation.management.security.secrets;

import io.waystation.controller.DocumentType;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.internal.transport.ClusterSecret.Step;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretFile;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * One attempt to give all participants a new cluster secret. After every step of every node, each
 * accepts what the others prove. An attempt can therefore be abandoned at any point, and the next
 * needs to know nothing about it. Confined to the job's thread.
 */
final class SecretRollout {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final NodeCall<String, String> PUBLIC_KEY =
            new NodeCall<>("clusterSecret.publicKey", String.class, String.class, TIMEOUT);
    private static final NodeCall<Order, Boolean> ADVANCE =
            new NodeCall<>("clusterSecret.advance", Order.class, Boolean.class, TIMEOUT);
    private static final NodeCall<String, Peers> LAGGING =
            new NodeCall<>("clusterSecret.lagging", String.class, Peers.class, TIMEOUT);

    /** The secret is sealed, because the previous one decrypts a recording of the connection. */
    record Order(Step step, TokenCipher.Sealed secret) {}

    record Peers(List<String> names) {}

    private final Participants nodes;
    private final KeyValueCache store;
    private final String secret = SecretFile.random() + "-" + SecretFile.random();
    private boolean isSuperseded;

    SecretRollout(Participants nodes, KeyValueCache store) {
        this.nodes = nodes;
        this.store = store;
    }

    /** Lets this node take part in rotations. */
    static void serve(NodeCalls calls, ClusterSecret own) {
        // Created on first use, which keeps the key generation out of the node's start.
        AtomicReference<TokenCipher> created = new AtomicReference<>();
        Supplier<TokenCipher> cipher =
                () -> created.updateAndGet(now -> now == null ? new TokenCipher() : now);
        calls.serve(PUBLIC_KEY, _ -> cipher.get().publicKey());
        calls.serve(
                LAGGING,
                _ -> new Peers(own.peersWithOtherSecret().stream().map(NodeId::value).toList()));
        calls.serve(
                ADVANCE,
                order -> {
                    try {
                        return own.advance(order.step(), cipher.get().open(order.secret()));
                    } catch (WaystationException e) {
                        throw new ManagementException(Reason.FAILED, Text.of(e), e);
                    }
                });
    }

    /** Returns false if a node has joined late, or has received a step of another attempt. */
    boolean run() throws InterruptedException {
        if (!take(Step.ACCEPT) || !take(Step.USE)) {
            return false;
        }
        // The keys of these tokens were derived from the previous secret.
        nodes.await(() -> store.change(_ -> Map.of(DocumentType.JOIN_TOKENS.key(), "")));
        nodes.awaitEach(this::requireProofs);
        return !isSuperseded && take(Step.RETIRE);
    }

    private boolean take(Step step) throws InterruptedException {
        // This proves that the previous step ended before any later attempt began.
        nodes.execution().confirm();
        nodes.awaitEach(node -> advance(node, step));
        return !isSuperseded;
    }

    private void advance(String node, Step step) {
        if (!isSuperseded) {
            String publicKey = nodes.calls().call(node, PUBLIC_KEY, "");
            isSuperseded =
                    !nodes.calls()
                            .call(
                                    node,
                                    ADVANCE,
                                    new Order(step, TokenCipher.seal(secret, publicKey)));
        }
    }

    /** Fails while retiring the previous secret would close a connection between participants. */
    private void requireProofs(String node) {
        for (String peer : nodes.calls().call(node, LAGGING, "").names()) {
            if (!isSuperseded && nodes.names().contains(peer)) {
                // Either may have restarted with an older file.
                advance(node, Step.USE);
                advance(peer, Step.USE);
                throw Reason.FAILED.because(
                        "ROTATION_AWAITS_PROOF",
                        "Its connection to {0} still uses the previous secret",
                        peer);
            }
        }
    }
}
