package io.waystation.management.service;

import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.state.SecretFile;

import java.nio.file.Path;

/** The secret files by which a user proves access to the node's data directory. Thread-safe. */
record LocalCredentials(Path data, Accounts accounts) {

    SecretFile setupCode() {
        return new SecretFile(data, SecretFile.SETUP_CODE);
    }

    SecretFile localKey() {
        return new SecretFile(data, SecretFile.LOCAL_KEY);
    }

    /** Replaces the local key, and creates the setup code if no account exists. */
    void create() {
        deleteLocalKey();
        localKey().createIfAbsent();
        if (accounts.isEmpty()) {
            setupCode().createIfAbsent();
        }
    }

    /** Deletes the single-use setup code once an account has been created on any node. */
    void endSetUp() {
        if (!accounts.isEmpty()) {
            boolean _ = setupCode().delete();
        }
    }

    void deleteLocalKey() {
        boolean _ = localKey().delete();
    }
}
