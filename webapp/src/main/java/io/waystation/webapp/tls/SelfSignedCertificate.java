package io.waystation.webapp.tls;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

/**
 * Creates the console's self-signed certificate on first use. The key store, its password file and
 * a PEM copy of the certificate for clients are stored in an owner-only directory.
 */
public final class SelfSignedCertificate {

    static final String CERTIFICATE = "certificate.pem";

    private static final String KEYSTORE = "keystore.p12";
    private static final String PASSWORD = "password";
    private static final int PASSWORD_BYTES = 24;
    private static final int VALID_DAYS = 3_650;

    private SelfSignedCertificate() {}

    /**
     * Returns the certificate files in a directory, and creates them if the directory does not
     * exist.
     *
     * @param name the node's name
     * @param hosts the host names and addresses by which browsers reach the node
     * @throws IllegalStateException if the certificate cannot be created
     */
    public static TlsFiles loadOrCreate(Path directory, String name, Collection<String> hosts) {
        try {
            if (!Files.exists(directory)) {
                create(directory, name, hosts);
            }
            return new TlsFiles(directory.resolve(KEYSTORE), null, directory.resolve(PASSWORD));
        } catch (IOException e) {
            throw new IllegalStateException("Cannot create the console's certificate: " + e);
        }
    }

    /**
     * Writes and fsyncs all files in a temporary directory, then renames it, so that a crash never
     * leaves a partial certificate.
     */
    private static void create(Path directory, String name, Collection<String> hosts)
            throws IOException {
        Path draft = directory.resolveSibling(directory.getFileName() + ".new");
        removeLeftover(draft);
        Files.createDirectory(
                draft,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        TlsIdentity identity =
                new CertificateIssuer(directory.resolveSibling("."))
                        .selfSigned(name, hosts, VALID_DAYS);
        String password = randomPassword();
        write(draft.resolve(PASSWORD), password + "\n");
        restrictAndFsync(
                Files.write(draft.resolve(KEYSTORE), identity.pkcs12("console", password)));
        write(draft.resolve(CERTIFICATE), Pem.of(identity.chain()));
        DurableFiles.fsync(draft);
        DurableFiles.move(draft, directory);
    }

    private static void removeLeftover(Path draft) throws IOException {
        for (String file : List.of(PASSWORD, KEYSTORE, CERTIFICATE)) {
            Files.deleteIfExists(draft.resolve(file));
        }
        Files.deleteIfExists(draft);
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        restrictAndFsync(file);
    }

    private static void restrictAndFsync(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        DurableFiles.fsync(file);
    }

    private static String randomPassword() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
