package io.waystation.management.security.secrets;

import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.rpc.NodeOutcomes;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Exchanges keys with the other nodes, over the authenticated and encrypted channel of node calls.
 * It needs no controller, and has a thread only while a key is missing. Thread-safe.
 */
final class KeyExchange implements SecretCipher.Peers, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyExchange.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_MS = 1_000;

    // A cluster without a secret listens only on loopback and trusts every local process, which
    // could always read its secrets from the controller. So these calls are served there too.
    private static final NodeCall<Ids, Keys> FETCH =
            new NodeCall<>("secrets.fetch", Ids.class, Keys.class, TIMEOUT, false);
    private static final NodeCall<Keys, Ids> STORE =
            new NodeCall<>("secrets.store", Keys.class, Ids.class, TIMEOUT, false);
    private static final NodeCall<String, SecretsStatus.Node> STATE =
            new NodeCall<>("secrets.state", String.class, SecretsStatus.Node.class, TIMEOUT, false);

    record Ids(List<String> ids) {}

    record Keys(List<String> keys) {
        @Override
        public String toString() {
            return "Keys[hidden]";
        }
    }

    private final KeyRing ring;
    private final NodeTransport transport;
    private final NodeCalls calls;
    private final SecretCipher cipher;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile List<NodeId> voters = List.of();
    private volatile boolean hasSearchedInVain;

    /** Guarded by this. */
    private @Nullable Thread search;

    KeyExchange(KeyRing ring, NodeTransport transport, NodeCalls calls) {
        this.ring = ring;
        this.transport = transport;
        this.calls = calls;
        cipher = new SecretCipher(ring, () -> transport.features().clusterId().isPresent(), this);
    }

    SecretCipher cipher() {
        return cipher;
    }

    /**
     * Starts responding to the other nodes.
     *
     * @param state describes this node, given its id and the id of the cluster's key
     */
    void serve(BiFunction<String, String, SecretsStatus.Node> state) {
        calls.serve(STATE, keyId -> state.apply(transport.self().value(), keyId));
        calls.serve(
                FETCH,
                request -> {
                    ring.reload();
                    return new Keys(
                            request.ids().stream()
                                    .flatMap(id -> ring.find(id).stream())
                                    .map(SecretsKey::export)
                                    .toList());
                });
        calls.serve(
                STORE,
                request ->
                        new Ids(
                                request.keys().stream()
                                        .map(SecretsKey::parse)
                                        .filter(ring::add)
                                        .map(SecretsKey::id)
                                        .toList()));
    }

    void setVoters(Collection<NodeId> nodes) {
        voters = List.copyOf(nodes);
    }

    @Override
    public void distribute(SecretsKey key) {
        Map<String, Ids> responses =
                calls.callAll(STORE, new Keys(List.of(key.export()))).responses();
        Collection<NodeId> required = voters.isEmpty() ? transport.nodes() : voters;
        long stored =
                required.stream()
                        .map(node -> responses.get(node.value()))
                        .filter(response -> response != null && response.ids().contains(key.id()))
                        .count();
        if (2 * stored <= required.size()) {
            throw Reason.FAILED.because(
                    "SECRETS_KEY_NOT_STORED",
                    "Only {0} of {1} voters have stored the key that encrypts secrets. Check the"
                            + " alarms and try again",
                    stored,
                    required.size());
        }
    }

    /** Uses a recovered key on this node, and passes it on to the connected nodes. */
    void adopt(SecretsKey key, List<SecretsKey> previous) {
        previous.forEach(ring::add);
        // A locked node may have created a key of its own, which the passphrase cannot recover.
        ring.select(key);
        cipher.announceFoundKeys();
        NodeOutcomes<Ids> _ = calls.callAll(STORE, new Keys(List.of(key.export())));
    }

    /** Returns a key, which is fetched from the connected nodes if this one lacks it. */
    Optional<SecretsKey> find(String id) {
        if (ring.find(id).isEmpty()) {
            fetch(List.of(id));
        }
        return ring.find(id);
    }

    /** Gives a node a key, and returns whether it has fsynced it. */
    boolean storeOn(String node, SecretsKey key) {
        return calls.call(node, STORE, new Keys(List.of(key.export()))).ids().contains(key.id());
    }

    /** Returns the state of every node, in the order of their ids. */
    List<SecretsStatus.Node> states(String keyId) {
        return calls.callAll(STATE, keyId)
                .map(
                        (_, state) -> state,
                        (node, _) ->
                                new SecretsStatus.Node(
                                        node, SecretsStatus.State.UNKNOWN, Text.EMPTY));
    }

    /** Returns whether a key is missing that the connected nodes did not have either. */
    boolean hasSearchedInVain() {
        return hasSearchedInVain;
    }

    @Override
    public synchronized void findMissing() {
        if (search == null && closed.getCount() > 0) {
            search = Thread.ofVirtual().name("secrets-key").start(this::searchUntilFound);
        }
    }

    private void searchUntilFound() {
        try {
            do {
                try {
                    fetchMissing();
                } catch (RuntimeException e) {
                    LOG.warn("Failed to get the key of the stored secrets; will retry", e);
                }
            } while (!endSearch() && !closed.await(RETRY_MS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean endSearch() {
        Set<String> missing = cipher.missingKeys();
        if (missing.isEmpty()) {
            search = null;
        } else if (!hasSearchedInVain) {
            LOG.error("{} (key {})", SecretCipher.LOCKED, String.join(", ", missing));
        }
        hasSearchedInVain = !missing.isEmpty();
        return missing.isEmpty();
    }

    /** Looks for the missing keys once, in the key files of this and all connected nodes. */
    void fetchMissing() {
        fetch(List.copyOf(cipher.missingKeys()));
    }

    private void fetch(List<String> missing) {
        calls.callAll(FETCH, new Ids(missing))
                .responses()
                .forEach((node, response) -> {
                    for (String exported : response.keys()) {
                        SecretsKey key = SecretsKey.parse(exported);
                        if (missing.contains(key.id()) && ring.find(key.id()).isEmpty()) {
                            boolean unusedIfInMemory = ring.add(key);
                            LOG.info("Received the key {} from node {}", key.id(), node);
                        }
                    }
                });
        cipher.announceFoundKeys();
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
