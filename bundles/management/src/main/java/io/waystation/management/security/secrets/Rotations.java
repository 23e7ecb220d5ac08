package io.waystation.management.security.secrets;

import io.waystation.internal.secret.SecretsKey;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.operation.Claim;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretCipher;

import java.util.List;
import java.util.Optional;

/**
 * Starts rotations on behalf of one operator. A request replaces the unfinished rotation of its
 * kind, so a node that is excluded later never has the final secret. Thread-safe.
 */
public final class Rotations {
    // The node's operating-system user can read both secrets anyway.
    public static final Action ROTATE_CLUSTER_SECRET =
            Action.of("ROTATE_CLUSTER_SECRET", Role.ADMINISTRATOR).allowedForLocalUser();
    public static final Action ROTATE_SECRETS_KEY =
            Action.of("ROTATE_SECRETS_KEY", Role.ADMINISTRATOR).allowedForLocalUser();

    static final List<OperationType> TYPES =
            List.of(OperationType.CLUSTER_SECRET_ROTATION, OperationType.SECRETS_KEY_ROTATION);

    private final ActionContext context;
    private final OperationRunner runner;
    private final NodeTransport transport;
    private final NodeCalls calls;
    private final NodeSecrets secrets;
    private final KeyValueCache store;

    public Rotations(
            ActionContext context,
            OperationRunner runner,
            NodeTransport transport,
            NodeCalls calls,
            NodeSecrets secrets,
            KeyValueCache store) {
        this.context = context;
        this.runner = runner;
        this.transport = transport;
        this.calls = calls;
        this.secrets = secrets;
        this.store = store;
    }

    /** Returns the latest rotation of each kind. */
    public List<Operation> latest() {
        return context.read(
                Secrets.SEE_SECRETS,
                () ->
                        TYPES.stream()
                                .flatMap(type -> runner.ledger().latest(type, "").stream())
                                .toList());
    }

    /**
     * Starts to replace the cluster secret, which ends all join tokens.
     *
     * @param exclude the unreachable nodes not to wait for; they will need a new join token
     */
    @Endpoint(
            route = "POST /secrets/rotate-cluster-secret",
            action = "ROTATE_CLUSTER_SECRET",
            summary =
                    "Starts an operation that replaces the cluster secret and ends all join tokens")
    public Operation rotateClusterSecret(@Default("") List<String> exclude) {
        return context.apply(
                ROTATE_CLUSTER_SECRET,
                change("cluster secret", exclude),
                () -> {
                    RotationInput input = new RotationInput(exclude, "", "");
                    check(input);
                    return start(OperationType.CLUSTER_SECRET_ROTATION, input);
                });
    }

    /**
     * Starts to replace the key of the stored secrets.
     *
     * @param passphrase the recovery passphrase, if one is set; it will recover the new key
     * @param exclude as for {@link #rotateClusterSecret}, which an exclusion includes
     */
    @Endpoint(
            route = "POST /secrets/rotate-key",
            action = "ROTATE_SECRETS_KEY",
            summary =
                    "Starts an operation that encrypts the stored secrets with a new key. Excluding"
                            + " a node also replaces the cluster secret")
    public Operation rotateKey(@Default("") String passphrase, @Default("") List<String> exclude) {
        return context.apply(
                ROTATE_SECRETS_KEY,
                change("secrets key", exclude),
                () -> {
                    store.refresh();
                    if (store.view().isLocked()) {
                        throw new ManagementException(Reason.FAILED, SecretCipher.LOCKED);
                    }
                    SecretsKey key = SecretsKey.generate();
                    RotationInput input =
                            new RotationInput(exclude, key.id(), recovery(key, passphrase));
                    check(input);
                    secrets.exchange().distribute(key);
                    return start(OperationType.SECRETS_KEY_ROTATION, input);
                });
    }

    private static Change change(String subject, List<String> exclude) {
        return new Change(
                subject, "", exclude.isEmpty() ? "" : "excluded: " + String.join(", ", exclude));
    }

    private String recovery(SecretsKey key, String passphrase) {
        Optional<RecoveryEntry> stored = RecoveryEntry.in(store.view());
        if (passphrase.isEmpty()) {
            if (stored.isPresent()) {
                throw Reason.INVALID
                        .because(
                                "ROTATION_NEEDS_PASSPHRASE",
                                "Give the recovery passphrase, so that it also recovers the new"
                                        + " key. If it is lost, set a new one first")
                        .at("passphrase");
            }
            return "";
        }
        Secrets.checkLength(passphrase, 1);
        RecoveryEntry entry = stored.orElseThrow(Rejection.NO_PASSPHRASE::exception);
        if (entry.open(passphrase).isEmpty()) {
            throw Rejection.WRONG_PASSPHRASE.exception();
        }
        return RecoveryEntry.of(key, passphrase, entry.setMs()).encode();
    }

    private void check(RotationInput input) {
        for (String node : input.excluded()) {
            if (transport.nodes().stream().noneMatch(known -> known.value().equals(node))) {
                throw Rejection.NO_NODE.exception(node);
            }
            if (calls.isReachable(node)) {
                throw Reason.CONFLICT
                        .because(
                                "EXCLUDED_NODE_RUNNING",
                                "Node {0} is running: stop or disconnect it before you exclude it",
                                node)
                        .at("exclude");
            }
        }
        if (input.replacesClusterSecret()
                && (transport.secret().isEmpty() || transport.acceptedSecrets().contains(""))) {
            throw Reason.INVALID.because(
                    "NO_CLUSTER_SECRET",
                    "There is no cluster secret to rotate: this node is standalone, or"
                            + " cluster.secret is empty");
        }
    }

    private Operation start(OperationType type, RotationInput input) {
        runner.ledger().markCancelled(type, "", context.user());
        try (Claim claim = runner.claim(type, "", context.user(), input.encode())) {
            return claim.proceed();
        }
    }
}
