package io.waystation.transport.tls;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.ServerCertificates;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The files in {@code data/tls}, which only the node's user can read. Only {@link #problem} is
 * thread-safe.
 */
final class TlsDirectory {
    /** The file with the certificates that applications should trust. */
    static final String AUTHORITIES = "ca.pem";

    /**
     * The file with the certificates that the local command line trusts. It exists only while TLS
     * is enabled.
     */
    static final String LOCAL_TRUST = "local-trust.pem";

    /**
     * The file with the certificates of all ports of this node, which the command line uses to
     * recognize the node's API.
     */
    static final String PRESENTED = "presented.pem";

    private static final Logger LOG = LoggerFactory.getLogger(TlsDirectory.class);
    private static final String STATE = "cluster.properties";
    private static final String STATE_COPY = "cluster.properties.copy";
    private static final String IDENTITY = "node.pem";
    private static final String LOCKED = "cluster.properties.locked-";
    private static final Set<String> PRIVATE = Set.of(STATE, STATE_COPY, IDENTITY);
    private static final int AUTHORITY_DAYS = 3_650;
    private static final Duration RENEW_BEFORE = Duration.ofDays(90);

    private final TlsSetup setup;
    private final Path directory;

    /** The newest certificate, which differs from the one in use if clients would refuse it. */
    private final EncryptedFiles encrypted;

    /** The names of the states that were set aside because this node lacked their key. */
    private final Set<String> locked = new HashSet<>();

    private Optional<String> keyIdInUse = Optional.empty();
    private @Nullable TlsIdentity issued;

    private @Nullable TlsIdentity presented;
    private volatile Text problem = Text.EMPTY;

    TlsDirectory(TlsSetup setup) {
        this(setup, setup.directory(), new EncryptedFiles(new KeyRing(setup.data())));
    }

    /** Returns the same node's files in another directory. */
    TlsDirectory in(Path other) {
        return new TlsDirectory(setup, other, encrypted);
    }

    private TlsDirectory(TlsSetup setup, Path directory, EncryptedFiles encrypted) {
        this.encrypted = encrypted;
        this.setup = setup;
        this.directory = directory;
    }

    /**
     * Reads the cluster-wide TLS state. It is stored in two files, and a damaged one is repaired
     * from the other.
     */
    @Nullable SharedState readState() {
        Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.startsWith(LOCKED) && !name.endsWith(".new"))
                .forEach(locked::add);
        if (Files.notExists(directory.resolve(STATE))
                && Files.notExists(directory.resolve(STATE_COPY))) {
            return null;
        }
        SharedState state;
        try {
            String stored = readStored(STATE);
            if (encrypted.lacksKey(stored) && encrypted.lacksKey(readStored(STATE_COPY))) {
                return standIn(stored);
            }
            state = SharedState.decode(read(STATE));
        } catch (IOException | RuntimeException e) {
            state = readCopy(String.valueOf(e.getMessage()));
        }
        try {
            writeState(state);
        } catch (WaystationException e) {
            // Only log the failure, because a full disk must not prevent the node from starting.
            LOG.warn("{}", e.getMessage());
        }
        return state;
    }

    /**
     * Keeps a state that cannot be decrypted, and returns one with the same mode and a temporary
     * CA. The node can then reach its peers, which send it the real CA.
     */
    private @Nullable SharedState standIn(String stored) {
        String lineage = EncryptedFiles.field(stored, "lineage");
        if (!SharedState.isTemporary(lineage, EncryptedFiles.field(stored, "revision"))) {
            String name = LOCKED + UUID.nameUUIDFromBytes(stored.getBytes(StandardCharsets.UTF_8));
            write(name, stored);
            locked.add(name);
        }
        LOG.warn("The cluster CA's key cannot be decrypted without {}", KeyRing.FILE);
        TlsPolicy mode = EncryptedFiles.mode(stored);
        if (mode.atLeast(setup.minimum()) == TlsPolicy.DISABLED) {
            writeState(null);
            return null;
        }
        return SharedState.temporary(mode, createAuthority());
    }

    /** Merges the states that were set aside into the current one, once their key has arrived. */
    @Nullable SharedState withUnlocked(@Nullable SharedState current) {
        SharedState merged = current;
        for (String name : List.copyOf(locked)) {
            try {
                Optional<String> text = encrypted.decode(readStored(name));
                if (text.isPresent()) {
                    merged = merge(SharedState.decode(text.get()), merged);
                    writeState(merged);
                    write(name, "");
                    locked.remove(name);
                }
            } catch (IOException e) {
                LOG.debug("Cannot read {}; will retry", name, e);
            }
        }
        return merged;
    }

    private static SharedState merge(SharedState unlocked, @Nullable SharedState current) {
        if (current == null) {
            return unlocked;
        }
        // A CA that an operator has activated in the meantime stays.
        return current.authority().revision() > 0
                        && !current.authority().lineage().equals(unlocked.authority().lineage())
                ? current
                : unlocked.merge(current);
    }

    /** Encrypts the private keys from now on, and again whenever the node's key has changed. */
    void encryptKeys() {
        encrypted.enable();
        if (Files.notExists(directory.resolve(STATE)) || encrypted.keyId().equals(keyIdInUse)) {
            return;
        }
        Optional<String> keyId = encrypted.keyId();
        try {
            for (String name : PRIVATE) {
                Optional<String> text = encrypted.decode(readStored(name));
                text.ifPresent(content -> write(name, content));
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
        keyIdInUse = keyId;
    }

    /**
     * Reads the backup copy of the TLS state, after the main file could not be read. If that fails
     * too, the node must not start, because it would accept plaintext connections.
     */
    private SharedState readCopy(String problem) {
        String error = "Cannot read %s (%s)".formatted(directory.resolve(STATE), problem);
        if (problem.contains(SharedState.NEWER_RELEASE)) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, error + ": run the release that wrote it");
        }
        try {
            SharedState copy = SharedState.decode(read(STATE_COPY));
            LOG.warn("{}; restoring it from {}. Check the disk", error, STATE_COPY);
            return copy;
        } catch (IOException | RuntimeException e) {
            throw new WaystationException(
                    WaystationException.Category.ERROR,
                    error
                            + " or its second copy. Check their permissions. If both are damaged,"
                            + " preview and run 'waystation node reset', which moves the node's"
                            + " messages to the quarantine",
                    e);
        }
    }

    void writeState(@Nullable SharedState state) {
        // Write the second copy first, so that it is never older than the main file.
        String text = state == null ? "" : state.encode();
        write(STATE_COPY, text);
        write(STATE, text);
    }

    TlsIdentity createAuthority() {
        // Give each CA a unique name, so that clients can distinguish the old and the new CA during
        // a rotation.
        return issuer().authority(
                        "Waystation cluster CA " + UUID.randomUUID().toString().substring(0, 8),
                        AUTHORITY_DAYS);
    }

    /**
     * Returns this node's certificate and key. A new certificate is issued if the CA or the host
     * names have changed, or if the current one expires soon. One that clients would refuse is
     * reported as the {@link #problem}, and used only if they would refuse the previous one too.
     */
    TlsIdentity identity(TlsIdentity authority, Instant now) {
        if (issued != null && presented != null && isCurrent(issued, authority, now)) {
            return presented;
        }
        NodeIssuer issuer = new NodeIssuer(authority);
        List<String> hosts = issuer.permitted(setup.hosts().get());
        Set<String> required = setup.requiredHosts();
        String header = "# " + setup.node() + " " + hosts + "\n";
        TlsIdentity stored = stored(header);
        TlsIdentity next =
                stored != null && isCurrent(stored, authority, now)
                        ? stored
                        : issuer.issue(issuer(), setup.node(), hosts);
        Optional<Text> rejection = issuer.rejection(next, required);
        TlsIdentity previous = presented == null ? stored("") : presented;
        if (rejection.isPresent()
                && previous != null
                && ServerCertificates.rejection(previous, required).isEmpty()) {
            presented = previous;
        } else {
            if (!next.equals(stored)) {
                write(IDENTITY, header + next.pem());
                LOG.info("Issued a TLS certificate for {}", hosts);
            }
            presented = next;
        }
        issued = next;
        problem = issuer.refusal(setup.node(), required).or(() -> rejection).orElse(Text.EMPTY);
        if (!problem.isEmpty()) {
            LOG.error("{}", problem);
        }
        return presented;
    }

    /** Returns why clients would refuse the newest certificate, or an empty text. */
    Text problem() {
        return problem;
    }

    /** Issues a certificate for this node with a CA that is not in use yet, and verifies it. */
    Optional<Text> tryOut(TlsIdentity authority) {
        NodeIssuer issuer = new NodeIssuer(authority);
        return issuer.rejection(
                issuer.issue(issuer(), setup.node(), setup.hosts().get()), setup.requiredHosts());
    }

    private static boolean isCurrent(TlsIdentity identity, TlsIdentity authority, Instant now) {
        X509Certificate certificate = identity.certificate();
        return identity.chain().contains(authority.certificate())
                && now.isAfter(certificate.getNotBefore().toInstant())
                && now.plus(RENEW_BEFORE).isBefore(certificate.getNotAfter().toInstant());
    }

    private @Nullable TlsIdentity stored(String header) {
        try {
            String text = read(IDENTITY);
            return !text.isEmpty() && text.startsWith(header) ? TlsIdentity.parse(text) : null;
        } catch (IOException | WaystationException e) {
            LOG.warn(
                    "Replacing the unreadable {}: {}", directory.resolve(IDENTITY), e.getMessage());
            return null;
        }
    }

    /**
     * Writes a file in the TLS directory, unless it already has the given text. An empty text
     * deletes the file.
     */
    void write(String name, String text) {
        try {
            if (text.isEmpty()) {
                DurableFiles.delete(directory.resolve(name));
            } else if (!isStored(name, text)) {
                DurableFiles.replace(
                        ensureDirectory().resolve(name),
                        PRIVATE.contains(name) ? encrypted.encode(text) : text,
                        permissions("rw-------"));
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private boolean isStored(String name, String text) throws IOException {
        String stored = readStored(name);
        return PRIVATE.contains(name)
                ? encrypted.decode(stored).equals(Optional.of(text))
                        && stored.equals(encrypted.encode(text))
                : stored.equals(text);
    }

    private String read(String name) throws IOException {
        return encrypted
                .decode(readStored(name))
                .orElseThrow(() -> new IOException("it cannot be decrypted"));
    }

    private String readStored(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                : "";
    }

    private CertificateIssuer issuer() {
        return new CertificateIssuer(ensureDirectory());
    }

    private Path ensureDirectory() {
        try {
            Files.createDirectories(directory, permissions("rwx------"));
            DurableFiles.fsync(directory.resolve(".."));
            return directory;
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private WaystationException unwritable(IOException e) {
        return new WaystationException(
                WaystationException.Category.ERROR,
                Text.of(
                        "TLS_DIRECTORY_UNWRITABLE",
                        "Cannot write to {0} ({1}): check its owner and the free space",
                        directory,
                        e));
    }

    private static FileAttribute<?> permissions(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }
}
