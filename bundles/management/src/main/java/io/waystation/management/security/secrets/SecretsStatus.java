package io.waystation.management.security.secrets;

import io.waystation.management.core.state.SecretFeature;
import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The state of encryption at rest. Immutable.
 *
 * @param enabled false while the responding node has not joined its cluster
 * @param keyId the id of the cluster's key; empty until there is a secret or a passphrase
 * @param plaintextEntries the number of secret entries that are not encrypted yet
 * @param unreadableEntries the number of entries that the responding node cannot decrypt
 * @param passphraseSetMs when the recovery passphrase was set, in epoch milliseconds; 0 if there is
 *     none
 * @param discarded the features that stay off because their secrets were discarded
 */
public record SecretsStatus(
        boolean enabled,
        String keyId,
        long plaintextEntries,
        long unreadableEntries,
        long passphraseSetMs,
        List<SecretFeature> discarded,
        List<Node> nodes) {

    /**
     * Returns the names of the {@link #discarded} features, whose type other bundles cannot load.
     */
    public List<String> discardedNames() {
        return discarded.stream().map(SecretFeature::name).toList();
    }

    /** Whether a node has the cluster's key. */
    public enum State {
        /** The key is in the node's key file. */
        HAS_KEY,

        /** The cluster has no key yet. */
        NOT_NEEDED,

        /** The node cannot decrypt the secrets. */
        LOCKED,

        /** The node cannot write or read a key file. */
        NOT_STORED,

        /** The node did not respond. */
        UNKNOWN
    }

    /**
     * The state of one node.
     *
     * @param problem why a key file cannot be written or read; otherwise empty
     */
    public record Node(String node, State state, Text problem) {}
}
