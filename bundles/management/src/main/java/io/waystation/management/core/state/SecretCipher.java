package io.waystation.management.core.state;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.controller.conversion.DocumentParts;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Encrypts the {@link SecretEntries} on their way into the key-value store, and decrypts them for
 * its readers on this node. The controller and all files hold only the encrypted values.
 * Thread-safe.
 */
public final class SecretCipher {
    /** Explains why a node does not use its secrets, and what to do. */
    public static final Text LOCKED =
            Text.of(
                    "SECRETS_LOCKED",
                    "This node cannot decrypt the stored secrets, because it lacks their key. It"
                        + " gets the key from any node that has it. Otherwise put etc/secrets.keys"
                        + " back, or enter the recovery passphrase under Security > Secrets in the"
                        + " console or with 'waystation secrets unlock'");

    private static final int MIGRATION_ENTRIES_MAX = 200;

    private final @Nullable KeyRing ring;
    private final BooleanSupplier isEnabled;
    private final Peers peers;
    private final List<Reader> readers = new CopyOnWriteArrayList<>();

    /** The exchange of keys with the other nodes. */
    public interface Peers {
        /** Starts looking for the {@link #missingKeys}. Must not block. */
        void findMissing();

        /**
         * Stores a key on a majority of the voters, so that it is as durable as what it encrypts.
         *
         * @throws ManagementException FAILED if too few confirm it
         */
        void distribute(SecretsKey key);
    }

    /**
     * Creates the cipher of a node.
     *
     * @param isEnabled whether this node may create the key, which it may not before it has joined
     *     its cluster
     */
    public SecretCipher(@Nullable KeyRing ring, BooleanSupplier isEnabled, Peers peers) {
        this.ring = ring;
        this.isEnabled = isEnabled;
        this.peers = peers;
    }

    /** Returns a cipher without keys, which stores plaintext. */
    public static SecretCipher disabled() {
        return new SecretCipher(
                null,
                () -> false,
                new Peers() {
                    @Override
                    public void findMissing() {}

                    @Override
                    public void distribute(SecretsKey key) {}
                });
    }

    /**
     * Creates a reader, which must be closed.
     *
     * @param onKeyFound called on any thread when a key that the reader lacked has arrived
     */
    public Reader reader(Runnable onKeyFound) {
        Reader reader = new Reader(onKeyFound);
        readers.add(reader);
        return reader;
    }

    /** Decrypts successive versions of one copy of the store. Thread-safe. */
    public final class Reader implements AutoCloseable {
        private final Runnable onKeyFound;

        /** The latest version, decrypted entry by entry. */
        private volatile SecretView last = SecretView.EMPTY;

        /** The same version with whole documents. Guarded by this. */
        private SecretView whole = SecretView.EMPTY;

        private Reader(Runnable onKeyFound) {
            this.onKeyFound = onKeyFound;
        }

        /** Returns the view of the given entries. Only changed values are decrypted again. */
        public synchronized SecretView open(KeyValues stored) {
            if (!stored.equals(last.stored()) || hasFoundKey()) {
                last = decrypt(stored, last);
                whole = last.withWholeDocuments();
                if (!last.missingKeys().isEmpty()) {
                    peers.findMissing();
                }
            }
            return whole;
        }

        private boolean hasFoundKey() {
            return last.missingKeys().stream().anyMatch(id -> find(id).isPresent());
        }

        @Override
        public void close() {
            readers.remove(this);
        }
    }

    private Optional<SecretsKey> find(String id) {
        return ring == null ? Optional.empty() : ring.find(id);
    }

    private SecretView decrypt(KeyValues stored, SecretView previous) {
        // A locked view has no secrets to reuse.
        SecretView base = previous.isLocked() ? SecretView.EMPTY : previous;
        Map<String, String> changes = stored.changesSince(base.stored());
        Map<String, String> plain = base.plain().valuesAfter(changes);
        Set<String> unreadable = new HashSet<>();
        Set<String> missing = new TreeSet<>();
        plain.remove(SecretEntries.RECOVERY);
        plain.remove(SecretEntries.PREVIOUS_KEYS);
        plain.remove(SecretEntries.KEY_ID);
        String keyId = stored.values().get(SecretEntries.KEY_ID);
        if (keyId != null && load(keyId, missing).isEmpty()) {
            unreadable.add(SecretEntries.KEY_ID);
        }
        for (Map.Entry<String, String> entry : changes.entrySet()) {
            String name = entry.getKey();
            String value = entry.getValue();
            if (SecretsKey.isEncrypted(value) && SecretEntries.isSecret(name)) {
                SecretsKey.idIn(value)
                        .flatMap(id -> load(id, missing))
                        .flatMap(key -> key.decrypt(name, value))
                        .ifPresentOrElse(text -> plain.put(name, text), () -> unreadable.add(name));
            }
        }
        if (!unreadable.isEmpty()) {
            plain.keySet()
                    .removeIf(name ->
                            SecretEntries.holdsSecret(
                                    name, stored.values().getOrDefault(name, "")));
            plain.put(SecretEntries.OMITTED, "true");
        }
        KeyValues readable =
                plain.equals(stored.values())
                        ? stored
                        : new KeyValues(stored.revision(), plain, stored.recentRequestIds());
        return new SecretView(stored, readable, unreadable, missing);
    }

    /** Returns a key, or adds its id to the missing ones. Reads the file once for each id. */
    private Optional<SecretsKey> load(String id, Set<String> missing) {
        if (missing.contains(id)) {
            return Optional.empty();
        }
        if (ring != null && ring.find(id).isEmpty()) {
            ring.reload();
        }
        Optional<SecretsKey> key = find(id);
        if (key.isEmpty()) {
            missing.add(id);
        }
        return key;
    }

    /** Returns the ids of the keys that a reader lacked when it last read. Does not block. */
    public Set<String> missingKeys() {
        Set<String> ids = new TreeSet<>();
        readers.forEach(reader -> ids.addAll(reader.last.missingKeys()));
        return ids;
    }

    /** Returns whether any reader is without its secrets. Does not block. */
    public boolean isLocked() {
        return readers.stream().anyMatch(reader -> reader.last.isLocked());
    }

    /** Notifies the readers whose missing key has arrived, and waits for them. */
    public void announceFoundKeys() {
        readers.stream().filter(Reader::hasFoundKey).forEach(reader -> reader.onKeyFound.run());
    }

    /**
     * Returns the stored form of changes. With the first secret, they also name the cluster's key.
     * A new secret removes the {@linkplain SecretFeature#marker marker} of its feature.
     *
     * @param seen the view from which the changes were computed
     * @param isShared whether the changes go to the controller
     * @throws ManagementException FAILED if they affect a secret while the view is locked, or if a
     *     new key cannot be stored; INVALID if a secret is too long
     */
    public Map<String, String> encrypt(
            SecretView seen, Map<String, String> documents, boolean isShared) {
        Map<String, String> changes = DocumentParts.changes(seen.stored().values(), documents);
        List<String> secrets = changes.keySet().stream().filter(SecretEntries::isSecret).toList();
        if (!secrets.isEmpty() && seen.isLocked()) {
            throw new ManagementException(Reason.FAILED, LOCKED);
        }
        Map<String, String> stored = new TreeMap<>(changes);
        boolean isActive = !seen.keyId().isEmpty() || isEnabled.getAsBoolean();
        SecretsKey key = null;
        for (String name : secrets) {
            String text = changes.getOrDefault(name, "");
            int charsMax = DocumentType.of(name).charsMax();
            if (text.length() > charsMax) {
                throw Reason.INVALID.because(
                        "SECRET_LENGTH",
                        "A secret or URL must not exceed {0} characters",
                        charsMax);
            }
            if (!isActive && SecretsKey.isEncrypted(text)) {
                throw Reason.INVALID.because(
                        "SECRET_PREFIX", "A secret must not start with $enc1$; choose another one");
            }
            if (!text.isEmpty()) {
                SecretFeature.owning(name)
                        .map(SecretFeature::marker)
                        .filter(seen.stored().values()::containsKey)
                        .ifPresent(marker -> stored.put(marker, ""));
            }
            if (isActive && !text.isEmpty() && SecretEntries.holdsSecret(name, text)) {
                key = key == null ? keyOf(seen, isShared) : key;
                stored.put(name, key.encrypt(name, text));
            }
        }
        if (key != null && seen.keyId().isEmpty()) {
            stored.put(SecretEntries.KEY_ID, key.id());
        }
        return stored;
    }

    /**
     * Returns the cluster's key. If it has none, this node's is returned, and the caller must store
     * its id.
     *
     * @throws ManagementException FAILED if the view is locked, or a new key cannot be stored
     */
    public SecretsKey keyOf(SecretView seen, boolean isShared) {
        if (ring == null || seen.isLocked()) {
            throw new ManagementException(Reason.FAILED, LOCKED);
        }
        if (!seen.keyId().isEmpty()) {
            return ring.find(seen.keyId()).orElseThrow();
        }
        try {
            SecretsKey key = ring.current();
            if (isShared) {
                peers.distribute(key);
            }
            return key;
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, Text.of(e), e);
        }
    }

    /**
     * Returns the next secrets that are not yet stored under the cluster's key, in plaintext.
     * Writing them again encrypts them.
     */
    public Map<String, String> unprotected(SecretView seen) {
        Map<String, String> due = new TreeMap<>();
        if (seen.isLocked() || !isEnabled.getAsBoolean()) {
            return due;
        }
        Optional<String> keyId = Optional.of(seen.keyId());
        seen.stored().values().entrySet().stream()
                .filter(entry -> SecretEntries.holdsSecret(entry.getKey(), entry.getValue()))
                .filter(entry -> !SecretsKey.idIn(entry.getValue()).equals(keyId))
                .limit(MIGRATION_ENTRIES_MAX)
                .map(entry -> DocumentParts.documentOf(entry.getKey()))
                .forEach(name -> due.put(name, seen.plain().values().getOrDefault(name, "")));
        return due;
    }

    /** Returns the number of secret entries that are stored in plaintext. */
    public static long countPlaintext(KeyValues stored) {
        return stored.values().entrySet().stream()
                .filter(entry -> !SecretsKey.isEncrypted(entry.getValue()))
                .filter(entry -> SecretEntries.holdsSecret(entry.getKey(), entry.getValue()))
                .count();
    }
}
