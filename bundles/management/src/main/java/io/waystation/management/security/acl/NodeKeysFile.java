package io.waystation.management.security.acl;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.management.core.state.SecretFile;
import io.waystation.wire.Credentials;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The file with the node's own credentials, which local commands use. It leaves the data directory
 * when the client users are encrypted. Not thread-safe.
 */
record NodeKeysFile(Path data) {
    private static final String NAME = "client-keys";

    /** Returns whether the client users are encrypted, given their stored form. */
    private static boolean isOutsideData(Map<String, String> stored) {
        return stored.values().stream().anyMatch(SecretsKey::isEncrypted);
    }

    /** Stores or deletes the credentials that apply until the cluster has stored any. */
    void writeProvisional(Optional<Credentials> keys) {
        Path file = KeyRing.outside(data, ClientAccess.PROVISIONAL_KEYS);
        if (keys.isPresent()) {
            SecretFile.write(file, keys.get().text());
        } else {
            boolean _ = file.toFile().delete();
        }
    }

    void write(Credentials keys, Map<String, String> stored) {
        if (isOutsideData(stored)) {
            SecretFile.write(KeyRing.outside(data, NAME), keys.text());
            boolean _ = new SecretFile(data, NAME).delete();
        } else {
            SecretFile.write(data.resolve(NAME), keys.text());
        }
    }
}
