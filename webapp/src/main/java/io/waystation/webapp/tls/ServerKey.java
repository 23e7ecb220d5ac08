package io.waystation.webapp.tls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HexFormat;

/**
 * The key with which the console proves to browsers that it is this node.
 *
 * @param store holds the key and its certificates
 * @param alias of the key in the store
 * @param password of the store and of the key
 * @param certificate what browsers are shown
 */
public record ServerKey(
        KeyStore store, String alias, String password, X509Certificate certificate) {

    static final String KEYSTORE = "console.tls.keystore";
    static final String PASSWORD_FILE = "console.tls.passwordFile";

    private static final Logger LOG = LoggerFactory.getLogger(ServerKey.class);

    /**
     * Reads a key store, PKCS #12 or JKS: the first key in it that has a certificate.
     *
     * @param passwordFile its first line is the password of the store and of the key
     * @throws IllegalStateException with a message for the operator, which names the setting
     */
    public static ServerKey read(Path file, Path passwordFile) {
        String password = firstLine(passwordFile);
        try {
            KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
            for (String alias : Collections.list(store.aliases())) {
                if (store.getCertificate(alias) instanceof X509Certificate certificate
                        && store.getKey(alias, password.toCharArray()) instanceof PrivateKey) {
                    return new ServerKey(store, alias, password, certificate).told(file);
                }
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    KEYSTORE
                            + " "
                            + file
                            + " cannot be opened with the password in "
                            + passwordFile
                            + " ("
                            + PASSWORD_FILE
                            + "): "
                            + e.getMessage());
        }
        throw new IllegalStateException(KEYSTORE + " " + file + " holds no key with a certificate");
    }

    /** No cause goes with it: the launcher tells the last cause of a start that fails. */
    private static String firstLine(Path passwordFile) {
        try (var lines = Files.lines(passwordFile)) {
            return lines.findFirst().orElse("").strip();
        } catch (IOException e) {
            throw new IllegalStateException(
                    PASSWORD_FILE + " " + passwordFile + " cannot be read: " + e);
        }
    }

    private ServerKey told(Path file) {
        try {
            certificate.checkValidity();
        } catch (CertificateException e) {
            LOG.warn("Browsers will not trust the certificate in {}: {}", file, e.getMessage());
        }
        return this;
    }

    /** SHA-256 of the certificate, as browsers show it: {@code 3A:0F:…}. */
    public String fingerprint() {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return HexFormat.ofDelimiter(":").withUpperCase().formatHex(hash);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return "ServerKey " + fingerprint();
    }
}
