package io.waystation.wire.keys;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Supplies an SSL context that presents the client certificate in a file, and reads that file again
 * when it has been replaced. Thread-safe.
 */
public final class KeyStoreFile implements Supplier<SSLContext> {
    private static final Logger LOG = LoggerFactory.getLogger(KeyStoreFile.class);
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ((?:[A-Z]+ )?)PRIVATE KEY-----([^-]*)");

    private final Path file;
    private final char[] password;
    private final TrustManager @Nullable [] trust;
    private volatile long modifiedMs;
    private volatile SSLContext context;

    /**
     * Reads the file.
     *
     * @param trust null for the JVM's default CAs
     * @throws IllegalArgumentException if the file is unusable
     */
    public KeyStoreFile(Path file, @Nullable String password, TrustManager @Nullable [] trust) {
        this.file = file;
        this.password = password == null ? new char[0] : password.toCharArray();
        this.trust = trust;
        modifiedMs = file.toFile().lastModified();
        context = load();
    }

    @Override
    public SSLContext get() {
        long current = file.toFile().lastModified();
        if (current != modifiedMs) {
            modifiedMs = current;
            try {
                context = load();
            } catch (IllegalArgumentException e) {
                LOG.warn("The previous client certificate stays in use. {}", e.getMessage());
            }
        }
        return context;
    }

    private SSLContext load() {
        try {
            byte[] bytes = TrustFile.read(file);
            String text = TrustFile.text(bytes);
            KeyManager key = text.contains("-----BEGIN") ? fromPem(text) : fromKeyStore(bytes);
            SSLContext loaded = SSLContext.getInstance("TLS");
            loaded.init(new KeyManager[] {key}, trust, null);
            return loaded;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Cannot read the client certificate from "
                            + file
                            + " ("
                            + (e.getMessage() == null ? "the file is incomplete" : e.getMessage())
                            + "): use a PKCS #12 or JKS key store with its password, or one PEM"
                            + " file with the certificate and its key",
                    e);
        }
    }

    private KeyManager fromKeyStore(byte[] bytes) throws IOException, GeneralSecurityException {
        // Since Java 8, the JKS key store type also reads PKCS #12 files.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(new ByteArrayInputStream(bytes), password);
        List<KeyManager> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Key key = store.isKeyEntry(alias) ? store.getKey(alias, password) : null;
            Certificate[] chain = store.getCertificateChain(alias);
            if (key instanceof PrivateKey && chain != null) {
                keys.add(new PresentedKey((PrivateKey) key, chain));
            }
        }
        if (keys.size() != 1) {
            throw new IOException("it has " + keys.size() + " private keys instead of one");
        }
        return keys.get(0);
    }

    private static KeyManager fromPem(String text) throws IOException, GeneralSecurityException {
        Matcher block = KEY.matcher(text);
        if (!block.find()) {
            throw new IOException("it has no private key");
        }
        if (!block.group(1).isEmpty()) {
            throw new IOException(
                    "the key is not unencrypted PKCS #8; 'openssl pkcs8 -topk8 -nocrypt' converts"
                            + " it");
        }
        PKCS8EncodedKeySpec encoded =
                new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(block.group(2)));
        if (block.find()) {
            throw new IOException("it has several private keys");
        }
        List<X509Certificate> certificates = TrustFile.pemCertificates(text);
        for (X509Certificate each : certificates) {
            PrivateKey key = keyOf(each, encoded);
            if (key != null) {
                return new PresentedKey(key, chain(each, certificates));
            }
        }
        throw new IOException("none of its certificates belongs to the private key");
    }

    /** Returns the decoded key if it belongs to the certificate, and otherwise null. */
    private static @Nullable PrivateKey keyOf(
            X509Certificate certificate, PKCS8EncodedKeySpec encoded) {
        String type = certificate.getPublicKey().getAlgorithm();
        try {
            PrivateKey key = KeyFactory.getInstance(type).generatePrivate(encoded);
            Signature signature =
                    Signature.getInstance(
                            type.equals("EC")
                                    ? "SHA256withECDSA"
                                    : type.startsWith("RSA") ? "SHA256withRSA" : type);
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update((byte) 0);
            return signature.verify(signed) ? key : null;
        } catch (GeneralSecurityException otherAlgorithm) {
            return null;
        }
    }

    private static Certificate[] chain(X509Certificate own, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>(Collections.singletonList(own));
        for (int i = 0; i < chain.size(); i++) {
            X509Certificate last = chain.get(i);
            all.stream()
                    .filter(each -> !chain.contains(each))
                    .filter(each ->
                            each.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .findFirst()
                    .ifPresent(chain::add);
        }
        return chain.toArray(new Certificate[0]);
    }
}
