package io.waystation.drill.cluster;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.TlsIdentity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * A TLS key with a self-signed certificate, which all nodes of two local sites use for their
 * disaster recovery link.
 */
public record SharedLinkKey(Path keyStore, Path passwordFile) {
    private static final int PASSWORD_BYTES = 24;
    private static final int VALID_DAYS = 3_650;
    private static final String NAME = "dr-link";

    static SharedLinkKey in(Path directory) {
        return new SharedLinkKey(
                directory.resolve("dr-link.p12"), directory.resolve("dr-link.password"));
    }

    /**
     * Creates the key, replacing an earlier one.
     *
     * @throws ClusterException if that fails
     */
    public static SharedLinkKey create(Path directory) {
        SharedLinkKey key = in(directory);
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        TlsIdentity identity =
                new CertificateIssuer(directory).selfSigned(NAME, List.of(), VALID_DAYS);
        try {
            DurableFiles.replace(
                    key.passwordFile,
                    password + "\n",
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            Files.write(key.keyStore, identity.pkcs12(NAME, password));
            return key;
        } catch (IOException e) {
            throw new ClusterException("Cannot create " + key.keyStore + ": " + e.getMessage(), e);
        }
    }
}
