package io.waystation.internal.tls;

import io.waystation.spi.Check;
import io.waystation.spi.text.Text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * A private key and its certificate chain. Immutable. Invalid input throws {@code
 * WaystationException} ({@code ERROR}).
 *
 * @param chain the key's certificate, followed by its issuers
 */
public record TlsIdentity(PrivateKey key, List<X509Certificate> chain) {
    public TlsIdentity {
        chain = List.copyOf(chain);
    }

    /**
     * Creates an identity from a private key. Its chain is built by finding the key's certificate
     * and its issuers among the given certificates, which may be in any order.
     */
    public static TlsIdentity of(PrivateKey key, List<X509Certificate> certificates) {
        // Prefer the certificate that expires last, because the list may contain both a renewed
        // certificate and its predecessor.
        List<X509Certificate> unused = new ArrayList<>(new LinkedHashSet<>(certificates));
        unused.sort(Comparator.comparing(X509Certificate::getNotAfter).reversed());
        Optional<X509Certificate> next =
                unused.stream().filter(each -> isPair(key, each.getPublicKey())).findFirst();
        Check.input(
                next.isPresent(),
                Text.of(
                                "PRIVATE_KEY_MISMATCH",
                                "the private key does not match the certificate: use the key that"
                                        + " the certificate was requested with")
                        .at("pem"));
        List<X509Certificate> chain = new ArrayList<>();
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            unused.removeIf(each -> each.getPublicKey().equals(last.getPublicKey()));
            next = unused.stream().filter(each -> isSignedBy(last, each)).findFirst();
        }
        return new TlsIdentity(key, chain);
    }

    /** Parses PEM text with an unencrypted key and its certificates, such as {@link #pem}. */
    public static TlsIdentity parse(String pem) {
        return parse(pem, "");
    }

    /**
     * Parses PEM text with a key and its certificates.
     *
     * @param passphrase decrypts the key; ignored if the key is not encrypted
     */
    public static TlsIdentity parse(String pem, String passphrase) {
        List<X509Certificate> certificates = Pem.certificates(pem);
        return of(PrivateKeys.fromPem(pem, passphrase, certificates), certificates);
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey) {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
                    default -> key.getAlgorithm();
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException otherAlgorithm) {
            return false;
        }
    }

    /** Returns the key's own certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /**
     * Checks that every certificate of the chain is valid at the given time. The error message
     * refers to the chain as {@code source}.
     */
    public void requireValid(String source, Instant now) {
        for (X509Certificate each : chain) {
            Instant from = each.getNotBefore().toInstant();
            Instant until = each.getNotAfter().toInstant();
            Check.input(
                    !now.isAfter(until),
                    Text.of(
                                    "IDENTITY_EXPIRED",
                                    "{0}: the certificate {1} expired at {2}: renew it",
                                    source,
                                    each.getSubjectX500Principal(),
                                    until)
                            .at("pem"));
            Check.input(
                    !now.isBefore(from),
                    Text.of(
                                    "IDENTITY_NOT_YET_VALID",
                                    "{0}: the certificate {1} is not valid before {2}: wait, or"
                                            + " correct the clock",
                                    source,
                                    each.getSubjectX500Principal(),
                                    from)
                            .at("pem"));
        }
    }

    /** Returns the unencrypted key and the chain as PEM. Treat the text as a secret. */
    public String pem() {
        return Pem.block("PRIVATE KEY", key.getEncoded()) + Pem.of(chain);
    }

    /** Returns a PKCS #12 key store with this identity as its only entry. */
    public byte[] pkcs12(String alias, String password) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry(
                    alias, key, password.toCharArray(), chain.toArray(X509Certificate[]::new));
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            store.store(bytes, password.toCharArray());
            return bytes.toByteArray();
        } catch (IOException | GeneralSecurityException e) {
            throw TlsErrors.of("Cannot encode a key store: %s", e);
        }
    }

    @Override
    public String toString() {
        return "TlsIdentity[" + certificate().getSubjectX500Principal() + "]";
    }
}
