package io.waystation.management.security.secrets;

import io.waystation.internal.secret.SecretsKey;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.Status;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretView;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Rotates the cluster secret, the secrets key, or both (docs/design/security.md#rotation). */
record RotationJob(
        NodeTransport transport, NodeCalls calls, NodeSecrets secrets, KeyValueCache store)
        implements Job {
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);

    @Override
    public Status run(Execution execution) throws InterruptedException {
        RotationInput input = RotationInput.decode(execution.input());
        if (input.excluded().contains(transport.self().value())) {
            return Status.failed(
                    Text.of(
                            "ROTATION_OWNER_EXCLUDED",
                            "The excluded node {0} has returned. Start the rotation again",
                            transport.self()));
        }
        Participants nodes = new Participants(execution, transport, calls, input.excluded());
        while (input.replacesClusterSecret() && !new SecretRollout(nodes, store).run()) {
            execution.pause(BETWEEN_ATTEMPTS);
        }
        if (!input.keyId().isEmpty()) {
            rotateKey(nodes, input);
        }
        return result(input);
    }

    private static Status result(RotationInput input) {
        List<Text> tasks = new ArrayList<>();
        if (!input.excluded().isEmpty()) {
            tasks.add(
                    Text.of(
                            "ROTATION_EXCLUDED",
                            "These nodes were excluded, and need a new join token: {0}",
                            String.join(", ", input.excluded())));
        }
        if (input.replacesClusterSecret()
                && System.getenv().keySet().stream()
                        .anyMatch(name -> name.startsWith("WAYSTATION_CLUSTER_SECRET"))) {
            tasks.add(
                    Text.of(
                            "ROTATION_VARIABLE",
                            "Give the containers the new secret, or one with a new volume cannot"
                                + " rejoin. It is the line ''current'' in etc/cluster.secrets; see"
                                + " ''The cluster secret'' in the manual"));
        }
        return tasks.isEmpty() ? Status.DONE : Status.done(Text.join(". ", tasks));
    }

    private void rotateKey(Participants nodes, RotationInput input) throws InterruptedException {
        // A node that saw the key's id before the key would refuse its clients until it has fetched
        // it.
        nodes.awaitEach(node -> {
            if (!secrets.exchange().storeOn(node, key(input.keyId()))) {
                throw Reason.FAILED.because(
                        "ROTATION_KEY_NOT_STORED", "It cannot write its key file");
            }
        });
        nodes.await(() ->
                store.changeStored(view -> {
                    nodes.execution().check();
                    return switchKey(view, input);
                }));
        if (!store.view().keyId().equals(input.keyId())) {
            throw Reason.CONFLICT.because(
                    "ROTATION_PASSPHRASE_CHANGED",
                    "The recovery passphrase has changed, so the key was not replaced. Start the"
                            + " rotation again");
        }
        // Each node encrypts again whatever is not under the cluster's key.
        nodes.awaitEach(node -> {
            String file = calls.call(node, KeyUse.OUTDATED_FILE, input.keyId());
            if (!file.isEmpty()) {
                throw Reason.FAILED.because(
                        "ROTATION_AWAITS_FILE",
                        "It has not encrypted data/{0} with the new key yet",
                        file);
            }
        });
    }

    /** Changes the key and its recovery together, so that the passphrase works at all times. */
    private Map<String, String> switchKey(SecretView view, RotationInput input) {
        if (view.keyId().equals(input.keyId()) || !input.matchesPassphrase(view)) {
            return Map.of();
        }
        return Map.of(
                SecretEntries.KEY_ID,
                input.keyId(),
                SecretEntries.RECOVERY,
                input.recovery(),
                SecretEntries.PREVIOUS_KEYS,
                PreviousKeys.after(view, secrets.cipher().keyOf(view, false), key(input.keyId())));
    }

    private SecretsKey key(String id) {
        return secrets.exchange()
                .find(id)
                .orElseThrow(() ->
                        Reason.FAILED.because(
                                "ROTATION_KEY_LOST",
                                "No node has the new key. Start the rotation again"));
    }
}
