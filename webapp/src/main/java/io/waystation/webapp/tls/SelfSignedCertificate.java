package io.waystation.webapp.tls;

import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.tls.CertificateIssuer;
import io.waystation.spi.tls.Pem;
import io.waystation.spi.tls.TlsFiles;
import io.waystation.spi.tls.TlsIdentity;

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
 * The certificate that a node makes for itself, once: a folder that only the node's user can enter,
 * with the key store, its password, and the certificate alone for clients that are to trust it.
 *
 * <p>The JDK's {@code keytool} makes it, a part of every Java runtime (docs/decisions/0008).
 */
public final class SelfSignedCertificate {

    static final String CERTIFICATE = "certificate.pem";

    private static final String KEYSTORE = "keystore.p12";
    private static final String PASSWORD = "password";
    private static final int PASSWORD_BYTES = 24;
    private static final int VALID_DAYS = 3_650;

    private SelfSignedCertificate() {}

    /**
     * The one in the folder; makes folder and certificate if they are not there.
     *
     * @param name of the node
     * @param hosts names and addresses by which browsers reach it
     * @throws IllegalStateException with a message for the operator
     */
    public static TlsFiles in(Path folder, String name, Collection<String> hosts) {
        try {
            if (!Files.exists(folder)) {
                make(folder, name, hosts);
            }
            return new TlsFiles(folder.resolve(KEYSTORE), null, folder.resolve(PASSWORD));
        } catch (IOException e) {
            throw new IllegalStateException("Cannot create the console's certificate: " + e);
        }
    }

    /** All of it is on the disk before the folder has its name. */
    private static void make(Path folder, String name, Collection<String> hosts)
            throws IOException {
        Path draft = folder.resolveSibling(folder.getFileName() + ".new");
        removeLeftover(draft);
        Files.createDirectory(
                draft,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        TlsIdentity identity =
                new CertificateIssuer(folder.resolveSibling("."))
                        .selfSigned(name, hosts, VALID_DAYS);
        String password = random();
        write(draft.resolve(PASSWORD), password + "\n");
        force(Files.write(draft.resolve(KEYSTORE), identity.pkcs12("console", password)));
        write(draft.resolve(CERTIFICATE), Pem.of(identity.chain()));
        DurableFiles.fsync(draft);
        DurableFiles.move(draft, folder);
    }

    private static void removeLeftover(Path draft) throws IOException {
        for (String file : List.of(PASSWORD, KEYSTORE, CERTIFICATE)) {
            Files.deleteIfExists(draft.resolve(file));
        }
        Files.deleteIfExists(draft);
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        force(file);
    }

    private static void force(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        DurableFiles.fsync(file);
    }

    private static String random() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
